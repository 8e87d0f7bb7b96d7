import java.time.Duration;
import java.util.Map;
import org.apache.kafka.connect.mirror.RemoteClusterUtils;

/** Prints a group's checkpoints as Apache Kafka's library reads them. Arguments: target's brokers, source's alias, group. */
public class TranslateOffsets {
  public static void main(String[] args) throws Exception {
    Map<String, Object> properties = Map.of("bootstrap.servers", args[0]);
    RemoteClusterUtils.translateOffsets(properties, args[1], args[2], Duration.ofSeconds(60))
        .forEach((partition, offset) -> System.out.println(partition + " " + offset.offset()));
    System.out.println("hops " + RemoteClusterUtils.replicationHops(properties, args[1]));
  }
}
