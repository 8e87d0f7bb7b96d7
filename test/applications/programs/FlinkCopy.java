import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.MapFunction;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.source.KafkaSource;
import org.apache.flink.connector.kafka.source.enumerator.initializer.OffsetsInitializer;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Copies a topic exactly once. The arguments are the parallelism and, optionally, a checkpoint to restore. */
public class FlinkCopy {
  /** Once the file `freeze` exists, blocks its task after a snapshot. That checkpoint completes, but is not committed. */
  public static class Freezer implements MapFunction<String, String>, CheckpointedFunction {
    private long frozenAt = -1;

    public void initializeState(FunctionInitializationContext context) {}

    public void snapshotState(FunctionSnapshotContext context) {
      if (Files.exists(Path.of("freeze"))) frozenAt = context.getCheckpointId();
    }

    public String map(String value) throws InterruptedException {
      if (frozenAt < 0) return value;
      System.out.println("frozen after chk-" + frozenAt);
      Thread.sleep(Long.MAX_VALUE);
      return value;
    }
  }

  public static void main(String[] args) throws Exception {
    var config = new Configuration();
    config.setString("execution.checkpointing.interval", "1s");
    config.setString("execution.checkpointing.dir", Path.of("checkpoints").toUri().toString());
    config.setString("execution.checkpointing.externalized-checkpoint-retention", "RETAIN_ON_CANCELLATION");
    for (var key : List.of("rest.bind-address", "rest.address", "jobmanager.bind-host", "taskmanager.bind-host", "taskmanager.host"))
      config.setString(key, "127.0.0.1");
    config.setString("rest.bind-port", "0");
    if (args.length > 1) config.setString("execution.state-recovery.path", args[1]);
    var flink = StreamExecutionEnvironment.getExecutionEnvironment(config);
    flink.setParallelism(Integer.parseInt(args[0]));
    var source = KafkaSource.<String>builder()
        .setBootstrapServers(System.getenv("BOOTSTRAP"))
        .setTopics("input")
        .setGroupId("copy")
        .setStartingOffsets(OffsetsInitializer.earliest())
        .setValueOnlyDeserializer(new SimpleStringSchema())
        .build();
    var sink = KafkaSink.<String>builder()
        .setBootstrapServers(System.getenv("BOOTSTRAP"))
        .setRecordSerializer(KafkaRecordSerializationSchema.<String>builder()
            .setTopic("output").setValueSerializationSchema(new SimpleStringSchema()).build())
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix("copy")
        // Flink's default of one hour exceeds the broker's transaction.max.timeout.ms.
        .setProperty("transaction.timeout.ms", "900000")
        .build();
    flink.fromSource(source, WatermarkStrategy.noWatermarks(), "input").uid("input")
        .map(new Freezer()).uid("freezer")
        .sinkTo(sink).uid("output");
    flink.execute();
  }
}
