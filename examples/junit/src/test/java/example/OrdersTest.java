package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(60)
class OrdersTest {
  @RegisterExtension
  final SamsaExtension kafka =
      new SamsaExtension(Map.of("brokers", 3, "topics", Map.of("orders", 1), "timeoutMs", 30_000));

  @Test
  void recordsMakeARoundTrip() throws Exception {
    try (var producer = newProducer()) {
      producer.send(new ProducerRecord<>("orders", "from Java")).get();
    }
    kafka.call("produce", Map.of("topic", "orders", "messages", List.of("from Samsa")));

    assertEquals(List.of("from Java", "from Samsa"), consume(2));
    kafka.call("waitForNoLag", Map.of("groupId", "billing"));
  }

  @Test
  void acknowledgedRecordsSurviveTheLeadersDeath() throws Exception {
    int leader = findLeader();
    var acknowledged = new ArrayList<String>();
    try (var producer = newProducer()) {
      for (int n = 0; n < 100; n++) {
        var sent = producer.send(new ProducerRecord<>("orders", "order " + n));
        if (n == 50) kafka.call("kill", Map.of("node", leader));
        sent.get();
        acknowledged.add("order " + n);
      }
    }

    assertNotEquals(leader, findLeader());
    assertEquals(acknowledged, consume(acknowledged.size()));
  }

  private int findLeader() {
    return kafka.call("leaderOf", Map.of("topic", "orders")).get("id").asInt();
  }

  private KafkaProducer<String, String> newProducer() {
    var properties = kafka.clientProperties();
    return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  private List<String> consume(int count) {
    var properties = kafka.clientProperties();
    properties.put("group.id", "billing");
    properties.put("auto.offset.reset", "earliest");
    var text = new StringDeserializer();
    var values = new ArrayList<String>();
    try (var consumer = new KafkaConsumer<>(properties, text, text)) {
      consumer.subscribe(List.of("orders"));
      while (values.size() < count) {
        consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
      }
      consumer.commitSync();
    }
    return values;
  }
}
