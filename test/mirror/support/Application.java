import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.serialization.*;

/**
 * A producer of ascending numbers and a consumer group, for the client of any release from Kafka 2.1 on. Commands on
 * stdin: "producer BROKERS" and "consumer BROKERS" start them, and "producer" and "consumer" alone stop them. Prints
 * "written N", "read PARTITION N", and "done" after each command. Exits at the first error.
 */
public class Application {
  static final Set<String> running = ConcurrentHashMap.newKeySet();
  static int next = 0;
  static int consumerStarts = 0;

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> fail(error));
    Map<String, Thread> threads = new HashMap<>();
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; System.out.println("done")) {
      String[] words = line.split(" ");
      if (words.length == 1) {
        running.remove(words[0]);
        threads.get(words[0]).join();
        continue;
      }
      running.add(words[0]);
      threads.put(words[0], new Thread(words[0].equals("producer") ? () -> produce(words[1]) : () -> consume(words[1])));
      threads.get(words[0]).start();
    }
    Runtime.getRuntime().halt(0);
  }

  static void produce(String brokers) {
    Map<String, Object> config = Map.of("bootstrap.servers", brokers, "enable.idempotence", true, "compression.type", "lz4", "linger.ms", 5);
    try (Producer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      while (running.contains("producer")) {
        String number = String.valueOf(next++);
        producer.send(new ProducerRecord<>("orders", number, number), (sent, error) -> {
          if (error != null) fail(error);
          System.out.println("written " + number);
        });
        // About 2,000 records a second.
        if (next % 20 == 0) LockSupport.parkNanos(10_000_000);
      }
    }
  }

  /** Small polls make the group commit inside batches. After the move, a lost offset would skip records. */
  static void consume(String brokers) {
    String reset = consumerStarts++ == 0 ? "earliest" : "latest";
    Map<String, Object> config = Map.of("bootstrap.servers", brokers, "group.id", "billing", "enable.auto.commit", false, "max.poll.records", 37, "auto.offset.reset", reset);
    try (Consumer<String, String> consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(List.of("orders"));
      while (running.contains("consumer")) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100)))
          System.out.println("read " + record.partition() + " " + record.value());
        consumer.commitSync();
      }
    }
  }

  static void fail(Throwable error) {
    error.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
