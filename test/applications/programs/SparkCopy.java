import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

/** Copies a topic. Once the file `finish` exists, it stops, catches up from its checkpoint, and runs batch queries. */
public class SparkCopy {
  public static void main(String[] args) throws Exception {
    var spark = SparkSession.builder().master("local[2]")
        .config("spark.ui.enabled", "false")
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.driver.bindAddress", "127.0.0.1")
        .config("spark.sql.shuffle.partitions", 1)
        .getOrCreate();
    spark.sparkContext().setLogLevel("WARN");
    var bootstrap = System.getenv("BOOTSTRAP");
    var source = Map.of("kafka.bootstrap.servers", bootstrap, "subscribe", "input");
    var writer = spark.readStream().format("kafka").options(source).option("startingOffsets", "earliest").load()
        .select("key", "value")
        .writeStream().format("kafka")
        .options(Map.of("kafka.bootstrap.servers", bootstrap, "topic", "output", "checkpointLocation", "checkpoint"));
    var query = writer.trigger(Trigger.ProcessingTime("2 seconds")).start();
    while (!Files.exists(Path.of("finish"))) query.awaitTermination(500);
    query.stop();
    writer.trigger(Trigger.AvailableNow()).start().awaitTermination();

    var all = spark.read().format("kafka").options(source).load();
    long middle = all.selectExpr("cast(avg(unix_millis(timestamp)) as long)").first().getLong(0);
    long byTime = spark.read().format("kafka").options(source).option("startingTimestamp", middle).load().count();
    long byFilter = all.where("unix_millis(timestamp) >= " + middle).count();
    System.out.println("counted " + all.count() + " " + byTime + " " + byFilter);
    Thread.sleep(Long.MAX_VALUE);
  }
}
