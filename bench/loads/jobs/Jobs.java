import java.io.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;
import java.util.function.*;
import java.util.stream.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.*;

/**
 * Runs the jobs of jobs.table.ts with Apache Kafka's clients. Argument: BOOTSTRAP. Reads a command from each line of
 * stdin, prints a line when it is done, and exits on any failure. The commands are `open METHOD ARGUMENTS`, `reset`,
 * which prepares a run, `run`, which is the only one that is measured, and `close`. All topics are on broker 1.
 */
public class Jobs {
  interface Step { void run() throws Exception; }
  interface Each { void run(int index) throws Exception; }

  static final Duration POLL = Duration.ofMillis(500);
  static final long FIRST_TIMESTAMP = System.currentTimeMillis() - 3_600_000;
  static final Random RANDOM = new Random(7);
  /** JSON of about 190 bytes each. */
  static final List<String> EVENTS = list(4096, index -> String.format(
      "{\"id\":%d,\"user\":\"user-%d\",\"event\":\"page_view\",\"url\":\"https://shop.example/products/%d\","
          + "\"session\":\"%s\",\"total\":%s,\"currency\":\"EUR\"}",
      RANDOM.nextInt(1 << 30), RANDOM.nextInt(9999), RANDOM.nextInt(99_999),
      new UUID(RANDOM.nextLong(), RANDOM.nextLong()), RANDOM.nextInt(9999) / 100.0));

  final String bootstrap;
  final Admin admin;
  final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
  Step reset;
  List<String> manyTopics;
  int lastNumber;

  Jobs(String bootstrap) {
    this.bootstrap = bootstrap;
    admin = Admin.create(config("default.api.timeout.ms", 600_000, "request.timeout.ms", 120_000));
  }

  public static void main(String[] args) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, error) -> { error.printStackTrace(); System.exit(1); });
    var jobs = new Jobs(args[0]);
    var input = new BufferedReader(new InputStreamReader(System.in));
    Step job = null;
    for (String line; (line = input.readLine()) != null; System.out.println("done")) {
      String[] words = line.split(" ");
      switch (words[0]) {
        case "open" -> job = jobs.open(words[1], Arrays.copyOfRange(words, 2, words.length));
        case "reset" -> jobs.reset.run();
        case "run" -> job.run();
        default -> { while (!jobs.opened.isEmpty()) jobs.opened.pop().close(); }
      }
    }
    System.exit(0);
  }

  Step open(String method, String[] words) throws Exception {
    Object[] arguments = Stream.of(words).map(word -> word.matches("\\d+") ? Integer.valueOf(word) : word).toArray();
    reset = () -> {};
    return (Step) Stream.of(Jobs.class.getDeclaredMethods()).filter(each -> each.getName().equals(method))
        .findAny().orElseThrow().invoke(this, arguments);
  }

  Step catchUp(int batchBytes) throws Exception {
    var partitions = createTopic(6, "min.insync.replicas", "1");
    try (var producer = producer("linger.ms", 500, "batch.size", batchBytes)) { send(producer, partitions, 2_000_000); }
    // The follower deletes its copy in the background.
    reset = () -> { reassign(partitions, List.of(1)); Thread.sleep(1500); };
    return () -> reassign(partitions, List.of(1, 2));
  }

  Step listByTime(String codec) throws Exception {
    var partitions = createTopic(12);
    try (var producer = producer("linger.ms", 500, "compression.type", codec)) { send(producer, partitions, 200_000); }
    var consumer = own(consumer());
    return repeat(1000, index -> {
      long timestamp = FIRST_TIMESTAMP + RANDOM.nextInt(199_000);
      if (consumer.offsetsForTimes(mapAll(partitions, timestamp)).containsValue(null))
        throw new IllegalStateException("no offset for timestamp " + timestamp);
    });
  }

  Step produce(String codec, int batchBytes, int records) throws Exception {
    var partitions = createTopic(6, "retention.bytes", "50000000", "segment.bytes", "20000000");
    var producer = own(producer("linger.ms", 500, "compression.type", codec, "batch.size", batchBytes));
    return () -> send(producer, partitions, records);
  }

  @SuppressWarnings("removal")
  Step commitTransactions() throws Exception {
    var partitions = createTopic(3);
    var producers = list(8, index -> own(transactionalProducer()));
    return () -> inParallel(8, index -> {
      var producer = producers.get(index);
      for (int count = 0; count < 125; count++) {
        producer.beginTransaction();
        for (var to : partitions) producer.send(new ProducerRecord<>(to.topic(), to.partition(), "k", EVENTS.get(count)));
        var offsets = Map.of(partitions.get(0), new OffsetAndMetadata(count));
        producer.sendOffsetsToTransaction(offsets, new ConsumerGroupMetadata("transactions-" + index));
        producer.commitTransaction();
      }
    });
  }

  Step readCommitted() throws Exception {
    var partitions = createTopic(1);
    inParallel(16, index -> {
      try (var producer = transactionalProducer()) {
        for (int count = 0; count < 300; count++) {
          producer.beginTransaction();
          send(producer, partitions, 5);
          if (count % 3 == 2) producer.commitTransaction();
          else producer.abortTransaction();
        }
      }
    });
    var consumer = own(consumer(
        "isolation.level", "read_committed", "max.partition.fetch.bytes", 65_536, "fetch.max.wait.ms", 5));
    consumer.assign(partitions);
    return repeat(30, index -> {
      consumer.seek(partitions.get(0), 0);
      for (int count = 0; count < 8000; ) count += consumer.poll(POLL).count();
    });
  }

  Step fanOut() throws Exception {
    String topic = createTopic(1).get(0).topic();
    var received = startMembers(topic, 30, 30);
    var producer = own(producer("linger.ms", 0));
    return repeat(300, index -> { producer.send(new ProducerRecord<>(topic, EVENTS.get(index))); received.acquire(30); });
  }

  Step keepConsumersIdle() throws Exception {
    startMembers(createTopic(10).get(0).topic(), 200, 20);
    return () -> Thread.sleep(6000);
  }

  Step monitorLag() throws Exception {
    var offsets = mapAll(createTopic(20), new OffsetAndMetadata(0));
    var groups = list(500, index -> "lag-" + index);
    for (var group : groups) admin.alterConsumerGroupOffsets(group, offsets).all().get();
    return repeat(20, index -> {
      admin.listGroups().all().get();
      admin.describeConsumerGroups(groups).all().get();
      admin.listConsumerGroupOffsets(mapAll(groups, new ListConsumerGroupOffsetsSpec())).all().get();
    });
  }

  Step compact(String codec, int keys) {
    var filled = new AtomicReference<TopicPartition>();
    reset = () -> {
      filled.set(createTopic(1, "segment.bytes", "16000000", "min.cleanable.dirty.ratio", "0.01").get(0));
      String topic = filled.get().topic();
      try (var producer = producer("linger.ms", 500, "compression.type", codec)) {
        // Every second key is written again, so that the cleaner rewrites every old batch.
        for (int step = 1; step <= 2; step++)
          for (int key = 0; key < keys; key += step)
            producer.send(new ProducerRecord<>(topic, "customer-" + key, "{\"balance\":" + key * step + "}"));
        producer.flush();
        setConfig(topic, "segment.ms", "500");
        Thread.sleep(1500);
        producer.send(new ProducerRecord<>(topic, "last", "rolls the log")).get();
      }
    };
    return () -> {
      long before = readSize(filled.get());
      setConfig(filled.get().topic(), "cleanup.policy", "compact");
      // The cleaner has finished when the size has fallen, and then stays the same for two seconds.
      for (long last = before, unchanged = 0; last > 0.85 * before || unchanged < 4; ) {
        Thread.sleep(500);
        long size = readSize(filled.get());
        unchanged = size == last ? unchanged + 1 : 0;
        last = size;
      }
    };
  }

  Step createAndDelete() {
    return () -> {
      var topics = list(60, index -> nextName());
      for (var topic : topics) admin.createTopics(List.of(describeNew(topic, 3))).all().get();
      for (var topic : topics) admin.deleteTopics(List.of(topic)).all().get();
      // The broker deletes the files in the background.
      Thread.sleep(2000);
    };
  }

  Step createAmongMany() throws Exception {
    createManyTopics();
    return createAndDelete();
  }

  Step listLatest() throws Exception {
    var partitions = firstPartitions(createManyTopics());
    var consumer = own(consumer());
    return repeat(50, index -> consumer.endOffsets(partitions));
  }

  Step listTopics() throws Exception {
    createManyTopics();
    return repeat(150, index -> admin.listTopics().names().get());
  }

  Step describeTopics() throws Exception {
    var topics = createManyTopics();
    return repeat(20, index -> admin.describeTopics(topics).allTopicNames().get());
  }

  Step describeConfigs() throws Exception {
    var resources = createManyTopics().stream().map(Jobs::resourceOf).toList();
    return repeat(5, index -> admin.describeConfigs(resources).all().get());
  }

  Step describeLogDirs() throws Exception {
    createManyTopics();
    return repeat(50, index -> admin.describeLogDirs(List.of(1)).allDescriptions().get());
  }

  Step consumeMany() throws Exception {
    var topics = createManyTopics();
    var producer = own(producer("linger.ms", 0));
    var consumer = own(consumer());
    consumer.assign(firstPartitions(topics));
    consumer.assignment().forEach(consumer::position);
    return repeat(200, index -> {
      producer.send(new ProducerRecord<>(topics.get(index % 5), EVENTS.get(index)));
      while (consumer.poll(POLL).isEmpty());
    });
  }

  Step rebalance() throws Exception {
    createManyTopics();
    return () -> {
      String group = nextName();
      var isBalanced = new AtomicBoolean();
      var owned = new AtomicIntegerArray(10);
      inParallel(10, index -> {
        Thread.sleep(300 * index);
        try (var consumer = consumer("group.id", group, "group.protocol", "consumer", "enable.auto.commit", false)) {
          consumer.subscribe(new SubscriptionPattern("many.*"));
          while (!isBalanced.get()) {
            consumer.poll(Duration.ofMillis(300));
            owned.set(index, consumer.assignment().size());
            if (areAll(owned, 300)) isBalanced.set(true);
          }
        }
      });
    };
  }

  /** Starts members that poll until the job is closed. Returns when each has a partition; a record adds a permit. */
  Semaphore startMembers(String topic, int count, int groups) throws Exception {
    var received = new Semaphore(0);
    var owned = new AtomicIntegerArray(count);
    var consumers = list(count, index -> consumer("group.id", topic + "-" + index % groups));
    var threads = list(count, index -> new Thread(() -> {
      try (var consumer = consumers.get(index)) {
        for (consumer.subscribe(List.of(topic)); ; owned.set(index, consumer.assignment().size())) {
          received.release(consumer.poll(Duration.ofSeconds(1)).count());
          consumer.assignment().forEach(consumer::position);
        }
      } catch (WakeupException closing) {
        // The job is being closed.
      }
    }));
    threads.forEach(Thread::start);
    own(() -> { consumers.forEach(KafkaConsumer::wakeup); for (var thread : threads) thread.join(); });
    waitUntil(() -> areAll(owned, 1));
    return received;
  }

  /** Creates a topic that is deleted when the job is closed. */
  List<TopicPartition> createTopic(int count, String... configs) throws Exception {
    String topic = nextName();
    var partitions = list(count, index -> new TopicPartition(topic, index));
    admin.createTopics(List.of(describeNew(topic, count).configs(toMap(configs)))).all().get();
    own(() -> admin.deleteTopics(List.of(topic)).all().get());
    waitUntilServed(partitions);
    return partitions;
  }

  List<String> createManyTopics() throws Exception {
    if (manyTopics != null) return manyTopics;
    manyTopics = list(3000, index -> "many.orders.events-" + index);
    for (int at = 0; at < manyTopics.size(); at += 500)
      admin.createTopics(manyTopics.subList(at, at + 500).stream().map(name -> describeNew(name, 1)).toList()).all().get();
    waitUntilServed(firstPartitions(manyTopics));
    return manyTopics;
  }

  void waitUntilServed(List<TopicPartition> partitions) {
    try (var consumer = consumer("allow.auto.create.topics", false)) {
      consumer.endOffsets(partitions, Duration.ofMinutes(10));
    }
  }

  void reassign(List<TopicPartition> partitions, List<Integer> replicas) throws Exception {
    String topic = partitions.get(0).topic();
    admin.alterPartitionReassignments(mapAll(partitions, Optional.of(new NewPartitionReassignment(replicas)))).all().get();
    waitUntil(() -> admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream()
        .allMatch(each -> each.replicas().size() == replicas.size() && each.isr().size() == replicas.size()));
  }

  void setConfig(String topic, String key, String value) throws Exception {
    var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    admin.incrementalAlterConfigs(Map.of(resourceOf(topic), List.of(change))).all().get();
  }

  long readSize(TopicPartition partition) throws Exception {
    var directories = admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1);
    return directories.values().iterator().next().replicaInfos().get(partition).size();
  }

  static void send(KafkaProducer<String, String> producer, List<TopicPartition> partitions, int count) throws Exception {
    var failure = new AtomicReference<Exception>();
    for (int index = 0; index < count; index++) {
      var to = partitions.get(index % partitions.size());
      String value = EVENTS.get(index % EVENTS.size());
      producer.send(new ProducerRecord<>(to.topic(), to.partition(), FIRST_TIMESTAMP + index, "k" + index, value),
          (metadata, error) -> failure.compareAndSet(null, error));
    }
    producer.flush();
    if (failure.get() != null) throw failure.get();
  }

  Map<String, Object> config(Object... pairs) {
    var config = toMap(pairs);
    config.putAll(Map.of("bootstrap.servers", bootstrap, "enable.metrics.push", false));
    return config;
  }

  KafkaProducer<String, String> producer(Object... pairs) {
    return new KafkaProducer<>(config(pairs), new StringSerializer(), new StringSerializer());
  }

  KafkaProducer<String, String> transactionalProducer() {
    var producer = producer("transactional.id", nextName(), "linger.ms", 0, "retry.backoff.ms", 10);
    producer.initTransactions();
    return producer;
  }

  KafkaConsumer<byte[], byte[]> consumer(Object... pairs) {
    return new KafkaConsumer<>(config(pairs), new ByteArrayDeserializer(), new ByteArrayDeserializer());
  }

  synchronized String nextName() { return "bench-" + ++lastNumber; }

  <T extends AutoCloseable> T own(T closeable) { opened.push(closeable); return closeable; }

  static NewTopic describeNew(String topic, int partitions) {
    return new NewTopic(topic, mapAll(list(partitions, index -> index), List.of(1)));
  }

  static ConfigResource resourceOf(String topic) { return new ConfigResource(ConfigResource.Type.TOPIC, topic); }

  static List<TopicPartition> firstPartitions(List<String> topics) {
    return topics.stream().map(topic -> new TopicPartition(topic, 0)).toList();
  }

  static <T> List<T> list(int count, IntFunction<T> create) { return IntStream.range(0, count).mapToObj(create).toList(); }

  static <K, V> Map<K, V> mapAll(List<K> keys, V value) {
    return keys.stream().collect(Collectors.toMap(key -> key, key -> value));
  }

  static <V> Map<String, V> toMap(V[] pairs) {
    var map = new HashMap<String, V>();
    for (int at = 0; at < pairs.length; at += 2) map.put((String) pairs[at], pairs[at + 1]);
    return map;
  }

  static boolean areAll(AtomicIntegerArray counts, int count) {
    return IntStream.range(0, counts.length()).allMatch(index -> counts.get(index) == count);
  }

  static Step repeat(int count, Each each) { return () -> { for (int index = 0; index < count; index++) each.run(index); }; }

  static void inParallel(int count, Each each) throws Exception {
    var pool = Executors.newFixedThreadPool(count);
    for (var result : list(count, index -> pool.submit(() -> { each.run(index); return null; }))) result.get();
    pool.shutdown();
  }

  static void waitUntil(Callable<Boolean> isDone) throws Exception { while (!isDone.call()) Thread.sleep(200); }
}
