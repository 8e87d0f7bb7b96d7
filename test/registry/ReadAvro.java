import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.generic.*;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;

/**
 * Usage: INPUT OUTPUT. Each line has a pair of schemas and the writer's encoded values. For each value, the output has
 * what Avro reads, Avro's own encoding of that, and what it reads with the reader's schema.
 */
public class ReadAvro {
  static final ObjectMapper JSON = new ObjectMapper();
  static final GenericData DATA = new GenericData().setFastReaderEnabled(false);

  public static void main(String[] args) throws IOException {
    try (var output = Files.newBufferedWriter(Path.of(args[1]))) {
      for (String line : Files.readAllLines(Path.of(args[0]))) output.write(readAll(JSON.readTree(line)) + "\n");
    }
  }

  static ArrayNode readAll(JsonNode pair) throws IOException {
    Schema reader = parse(pair.get("reader"));
    Schema writer = parse(pair.get("writer"));
    ArrayNode results = JSON.createArrayNode();
    try {
      for (JsonNode bytes : pair.get("values")) {
        Object value = read(writer, writer, bytes);
        var result = results.addObject().putPOJO("value", describe(writer, value)).put("bytes", write(writer, value));
        try {
          result.put("resolved", write(reader, read(writer, reader, bytes)));
        } catch (AvroRuntimeException error) {
          result.put("error", error.getMessage());
        }
      }
    } catch (StackOverflowError | NullPointerException error) {
      // Avro cannot build a working decoder for some recursive records.
      results.removeAll();
    }
    return results;
  }

  static Schema parse(JsonNode documents) {
    Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
    Schema schema = null;
    for (JsonNode text : documents) schema = parser.parse(text.textValue());
    return schema;
  }

  static Object read(Schema writer, Schema reader, JsonNode bytes) throws IOException {
    var decoder = DecoderFactory.get().binaryDecoder(bytes.binaryValue(), null);
    return new GenericDatumReader<>(writer, reader, DATA).read(null, decoder);
  }

  /** The blocking encoder writes arrays and maps with their sizes, which Samsa must read but does not write. */
  static byte[] write(Schema schema, Object value) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var encoder = new EncoderFactory().configureBlockSize(64).blockingBinaryEncoder(bytes, null);
    new GenericDatumWriter<>(schema, DATA).write(value, encoder);
    encoder.flush();
    return bytes.toByteArray();
  }

  /** Writes integers in decimal, and bytes and the bits of doubles in hexadecimal. */
  static Object describe(Schema schema, Object value) {
    if (value == null) return null;
    Map<String, Object> members = new HashMap<>();
    switch (schema.getType()) {
      case UNION:
        Schema branch = schema.getTypes().get(DATA.resolveUnion(schema, value));
        return Map.of(branch.getFullName(), describe(branch, value));
      case RECORD:
        for (var field : schema.getFields()) {
          members.put(field.name(), describe(field.schema(), ((GenericRecord) value).get(field.pos())));
        }
        return members;
      case MAP:
        ((Map<?, ?>) value).forEach((key, item) -> members.put(key.toString(), describe(schema.getValueType(), item)));
        return members;
      case ARRAY:
        return ((List<?>) value).stream().map(item -> describe(schema.getElementType(), item)).toList();
      case BYTES:
        return HexFormat.of().formatHex(((ByteBuffer) value).array());
      case FIXED:
        return HexFormat.of().formatHex(((GenericFixed) value).bytes());
      case FLOAT:
      case DOUBLE:
        return HexFormat.of().toHexDigits(Double.doubleToLongBits(((Number) value).doubleValue()));
      default:
        return value.toString();
    }
  }
}
