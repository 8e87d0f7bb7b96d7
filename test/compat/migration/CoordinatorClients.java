import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

/**
 * Clients for transactions and all group types: `CoordinatorClients BOOTSTRAP DIRECTORY`. Each input line is a
 * command. Each output line is its result: the values read, "done", or the exception. Group members read until they
 * have seen the value named in the command.
 */
public class CoordinatorClients {
    private static final String TOPIC = "kept";
    private static final Duration POLL = Duration.ofMillis(100);
    private static String bootstrap;
    private static Path stateDirectory;
    private static KafkaProducer<String, String> producer;
    /** A consumer-protocol member that stays in its group between commands. */
    private static KafkaConsumer<String, String> member;
    /** The values processed by the Kafka Streams application that keeps running between commands. */
    private static final BlockingQueue<String> processed = new LinkedBlockingQueue<>();

    public static void main(String[] arguments) throws Exception {
        bootstrap = arguments[0];
        stateDirectory = Path.of(arguments[1], "streams");
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            String[] words = line.split(" ");
            try {
                System.out.println(switch (words[0]) {
                    case "init" -> init(words[1]);
                    case "begin" -> begin(words[1]);
                    case "commit" -> { producer.commitTransaction(); yield "done"; }
                    case "abort" -> { producer.abortTransaction(); yield "done"; }
                    case "read" -> readCommitted();
                    case "consume" -> consume(words[1], words[2], words[3]);
                    case "join" -> join(words[1]);
                    case "poll" -> poll(member, words[1]);
                    case "identity" -> member.groupMetadata().memberId() + " at epoch " + member.groupMetadata().generationId();
                    case "share" -> share(words[1], words[2]);
                    case "stream" -> stream(words[1], words[2]);
                    case "start-streams" -> { startStreams(words[1], processed); yield "done"; }
                    case "processed" -> takeUntil(processed, words[1]);
                    case "streams-members" -> describeStreamsMembers(words[1]);
                    default -> throw new IllegalArgumentException(line);
                });
            } catch (Exception e) {
                Throwable cause = e;
                while (cause.getCause() != null) cause = cause.getCause();
                System.out.println(cause.getClass().getSimpleName());
            }
        }
        Runtime.getRuntime().halt(0);
    }

    private static Properties settings(String... pairs) {
        Properties settings = new Properties();
        settings.putAll(Map.of("bootstrap.servers", bootstrap, "metadata.max.age.ms", "500"));
        for (int at = 0; at < pairs.length; at += 2) settings.put(pairs[at], pairs[at + 1]);
        return settings;
    }

    private static KafkaConsumer<String, String> consumer(String... pairs) {
        Properties settings = settings(pairs);
        settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static String init(String id) {
        if (producer != null) producer.close(Duration.ZERO);
        Properties settings = settings("transactional.id", id, "transaction.timeout.ms", "600000");
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return "done";
    }

    private static String begin(String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(TOPIC, value)).get();
        return "done";
    }

    private static String readCommitted() {
        List<String> values = new ArrayList<>();
        TopicPartition partition = new TopicPartition(TOPIC, 0);
        try (var consumer = consumer()) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) consumer.poll(POLL).forEach(it -> values.add(it.value()));
        }
        return String.join(" ", values);
    }

    private static String consume(String protocol, String group, String last) {
        try (var consumer = subscribe(protocol, group)) {
            return poll(consumer, last);
        }
    }

    private static String join(String group) {
        member = subscribe("consumer", group);
        return "done";
    }

    private static KafkaConsumer<String, String> subscribe(String protocol, String group) {
        var consumer = consumer("group.protocol", protocol, "group.id", group, "enable.auto.commit", "false",
            "max.poll.interval.ms", "1800000");
        consumer.subscribe(List.of(TOPIC));
        return consumer;
    }

    private static String poll(KafkaConsumer<String, String> consumer, String last) {
        List<String> values = new ArrayList<>();
        while (!values.contains(last)) consumer.poll(POLL).forEach(it -> values.add(it.value()));
        consumer.commitSync();
        return String.join(" ", values);
    }

    private static String share(String group, String last) {
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaShareConsumer<>(settings("group.id", group), new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (!values.contains(last)) consumer.poll(POLL).forEach(it -> values.add(it.value()));
            consumer.commitSync();
        }
        return String.join(" ", values);
    }

    private static String stream(String group, String last) throws Exception {
        BlockingQueue<String> values = new LinkedBlockingQueue<>();
        KafkaStreams streams = startStreams(group, values);
        try {
            return takeUntil(values, last);
        } finally {
            streams.close();
        }
    }

    private static KafkaStreams startStreams(String group, BlockingQueue<String> values) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(TOPIC, Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> values.add(value));
        Properties settings = settings("application.id", group, "group.protocol", "streams",
            "state.dir", stateDirectory.toString(), "consumer.isolation.level", "read_committed");
        KafkaStreams streams = new KafkaStreams(builder.build(), settings);
        streams.start();
        return streams;
    }

    private static String takeUntil(BlockingQueue<String> queue, String last) throws Exception {
        List<String> values = new ArrayList<>();
        while (!values.contains(last)) values.add(queue.take());
        return String.join(" ", values);
    }

    private static String describeStreamsMembers(String group) throws Exception {
        List<String> members = new ArrayList<>();
        try (Admin admin = Admin.create(settings())) {
            for (var it : admin.describeStreamsGroups(List.of(group)).all().get().get(group).members())
                members.add(it.memberId() + " at epoch " + it.memberEpoch());
        }
        return String.join(", ", members);
    }
}
