import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;

/** Usage: INPUT OUTPUT. For each line of JSON with a pair of schemas, writes a line with what Avro makes of them. */
public class CompareAvro {
  static final ObjectMapper JSON = new ObjectMapper();

  public static void main(String[] args) throws IOException {
    try (var input = Files.newBufferedReader(Path.of(args[0]));
        var output = Files.newBufferedWriter(Path.of(args[1]))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        output.write(compare(JSON.readTree(line)) + "\n");
      }
    }
  }

  static ObjectNode compare(JsonNode pair) throws IOException {
    ObjectNode result = JSON.createObjectNode();
    ArrayNode texts = result.putArray("texts");
    Schema reader = parse(pair.get("reader"), texts);
    Schema writer = parse(pair.get("writer"), texts);
    ArrayNode found = result.putArray("incompatibilities");
    try {
      var compatibility = SchemaCompatibility.checkReaderWriterCompatibility(reader, writer);
      for (var each : compatibility.getResult().getIncompatibilities()) {
        found.add(each.getType() + " " + each.getLocation());
      }
    } catch (AvroRuntimeException error) {
      if (!error.getMessage().contains("matches multiple fields")) throw error;
      found.add("AMBIGUOUS_FIELD_ALIAS");
    }
    ArrayNode examples = result.putArray("examples");
    for (JsonNode example : pair.get("examples")) {
      examples.add(decode(reader, writer, example.binaryValue()));
    }
    return result;
  }

  /** Parses a schema after its references, and adds its stored and its resolved text to `texts`. */
  @SuppressWarnings("deprecation")
  static Schema parse(JsonNode documents, ArrayNode texts) {
    Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    List<Schema> schemas = new ArrayList<>();
    for (JsonNode text : documents) schemas.add(parser.parse(text.textValue()));
    Schema schema = schemas.remove(schemas.size() - 1);
    texts.add(schema.toString(schemas, false)).add(schema.toString());
    return schema;
  }

  static String decode(Schema reader, Schema writer, byte[] bytes) throws IOException {
    try {
      if (!canRead(writer, writer, bytes)) return "invalid";
      return canRead(reader, writer, bytes) ? "read" : "fails";
    } catch (StackOverflowError | NullPointerException error) {
      // Avro cannot build a working decoder for some recursive records.
      return "no decoder";
    }
  }

  static boolean canRead(Schema reader, Schema writer, byte[] bytes) throws IOException {
    GenericData data = new GenericData().setFastReaderEnabled(false);
    try {
      new GenericDatumReader<>(writer, reader, data).read(null, DecoderFactory.get().binaryDecoder(bytes, null));
      return true;
    } catch (AvroRuntimeException error) {
      return false;
    }
  }
}
