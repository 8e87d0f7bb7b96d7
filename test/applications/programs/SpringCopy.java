package shop;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.stereotype.Component;

/** Copies a topic whose values are numbers, in the way that the active profile names. */
@SpringBootApplication
public class SpringCopy {
  public static void main(String[] args) {
    SpringApplication.run(SpringCopy.class, args);
  }

  /** Each poll is one transaction, and every 500th record rolls its transaction back once. */
  @Component
  @Profile("transactions")
  static class Transactions {
    @Autowired KafkaTemplate<String, String> template;
    final Set<String> failed = ConcurrentHashMap.newKeySet();

    @KafkaListener(topics = "input", batch = "true", concurrency = "2")
    void copy(List<ConsumerRecord<String, String>> records) {
      boolean fails = false;
      for (var record : records) {
        template.send("output", record.key(), record.value());
        fails |= Integer.parseInt(record.value()) % 500 == 0 && failed.add(record.value());
      }
      template.flush();
      if (fails) throw new IllegalStateException("a planned rollback");
    }
  }

  /** Every 100th record succeeds from a retry topic, and every 300th ends in the dead-letter topic. */
  @Component
  @Profile("retries")
  static class Retries {
    @Autowired KafkaTemplate<String, String> template;

    @RetryableTopic(attempts = "3", numPartitions = "4", replicationFactor = "3")
    @KafkaListener(topics = "input")
    void copy(ConsumerRecord<String, String> record) {
      int id = Integer.parseInt(record.value());
      if (id % (record.topic().contains("retry") ? 300 : 100) == 0) throw new IllegalStateException("a planned failure");
      template.send("output", record.key(), record.value());
    }

    @DltHandler
    void copyDeadLetter(ConsumerRecord<String, String> record) {
      template.send("output", record.key(), record.value());
    }
  }
}
