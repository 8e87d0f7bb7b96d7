import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.*;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Prints each config key of Apache Kafka as a line of JSON, with values that the key accepts and rejects. */
public class ConfigKeys {
  static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] args) {
    print("broker", AbstractKafkaConfig.CONFIG_DEF.configKeys());
    print("topic", LogConfig.configKeys());
    print("group", GroupConfig.CONFIG_DEF.configKeys());
    print("clientMetrics", ClientMetricsConfigs.configDef().configKeys());
  }

  static void print(String kind, Map<String, ConfigDef.ConfigKey> keys) {
    Map<String, String> updateModes = DynamicBrokerConfig.dynamicConfigUpdateModes();
    for (ConfigDef.ConfigKey key : new TreeMap<>(keys).values()) {
      ObjectNode line = JSON.createObjectNode().put("kind", kind).put("name", key.name);
      line.put("type", key.type.name().toLowerCase(Locale.ROOT));
      if (key.hasDefault()) line.put("default", ConfigDef.convertToString(key.defaultValue, key.type));
      else line.put("required", true);
      line.put("importance", key.importance.name().toLowerCase(Locale.ROOT));
      if (key.internalConfig) line.put("internal", true);
      if (kind.equals("broker")) line.put("update", updateModes.getOrDefault(key.name, "read-only"));
      var good = line.putArray("good");
      var bad = line.putArray("bad");
      for (String value : chooseValues(key)) (accepts(key, value) ? good : bad).add(value);
      System.out.println(line);
    }
  }

  /** Returns typical values of the key's type, and the bounds and words that its validator names. */
  static Set<String> chooseValues(ConfigDef.ConfigKey key) {
    Set<String> values = new LinkedHashSet<>(switch (key.type) {
      case BOOLEAN -> List.of("true", "FALSE", "yes", "1", "");
      case LIST -> List.of("", "a", "a,a", "a,", ",", "0:1,2:3", "*", "1@localhost:9093", "localhost:9093");
      case STRING, CLASS, PASSWORD -> List.of("", " ", "a", "SSL", "ssl");
      default -> List.of("", "x", "-2", "-1", "0", "1", "1.5", "32768", "2147483648", "9223372036854775808");
    });
    String valid = String.valueOf(key.validator);
    if (!valid.contains("[")) return values;
    Pattern.compile("(-?\\d+)|[A-Za-z]\\w{2,}").matcher(valid).results().forEach(match -> {
      if (match.group(1) == null) values.addAll(List.of(match.group(), match.group().toLowerCase(Locale.ROOT)));
      else for (int step = -1; step <= 1; step++) values.add(String.valueOf(Long.parseLong(match.group()) + step));
    });
    return values;
  }

  static boolean accepts(ConfigDef.ConfigKey key, String value) {
    try {
      new ConfigDef().define(key).parse(Map.of(key.name, value));
      return true;
    } catch (RuntimeException rejected) {
      return false;
    }
  }
}
