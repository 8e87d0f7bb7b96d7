import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A pipeline that copies orders to invoices in transactions. Usage: Billing faulty|corrected */
public class Billing {
  private static volatile boolean isStopping;

  public static void main(String[] args) {
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(main)));
    while (!isStopping) {
      try (var producer = createProducer(); var consumer = createConsumer()) {
        copy(consumer, producer, args[0].equals("corrected"));
      } catch (KafkaException error) {
        // A new producer ends the open transaction, and a new consumer continues from the committed offsets.
        System.err.println(error);
      }
    }
  }

  private static void copy(
      KafkaConsumer<String, String> consumer, KafkaProducer<String, String> producer, boolean sendsOffsets) {
    producer.initTransactions();
    consumer.subscribe(List.of("orders"));
    while (!isStopping) {
      var orders = consumer.poll(Duration.ofMillis(200));
      if (orders.isEmpty()) continue;
      producer.beginTransaction();
      for (var order : orders) producer.send(new ProducerRecord<>("invoices", order.key(), order.value()));
      if (sendsOffsets) producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
      producer.commitTransaction();
      // The bug: if this commit fails or never happens, the committed output is produced again.
      if (!sendsOffsets) consumer.commitSync();
    }
  }

  private static void stop(Thread main) {
    isStopping = true;
    try {
      main.join();
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
    }
  }

  private static KafkaProducer<String, String> createProducer() {
    var configs = commonConfigs();
    configs.put("transactional.id", "billing-" + System.getenv("SAMSA_INSTANCE"));
    return new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> createConsumer() {
    var configs = commonConfigs();
    configs.put("group.id", "billing");
    configs.put("enable.auto.commit", false);
    configs.put("auto.offset.reset", "earliest");
    configs.put("isolation.level", "read_committed");
    configs.put("heartbeat.interval.ms", 300);
    configs.put("fetch.max.wait.ms", 200);
    return new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
  }

  /** Short backoffs, and no metrics, only make the seeds quicker. */
  private static Map<String, Object> commonConfigs() {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers", System.getenv("KAFKA_BOOTSTRAP_SERVERS"),
            "reconnect.backoff.max.ms", 200,
            "retry.backoff.max.ms", 200,
            "enable.metrics.push", false,
            "metric.reporters", ""));
  }
}
