import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.avro.Conversion;
import org.apache.avro.Conversions;
import org.apache.avro.Schema;
import org.apache.avro.data.TimeConversions;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;

/** Usage: INPUT OUTPUT. Each line has a schema and an encoded value. The output says whether Avro can convert it. */
public class ConvertAvro {
  public static void main(String[] args) throws IOException {
    GenericData data = new GenericData();
    List<Conversion<?>> conversions = List.of(
        new Conversions.UUIDConversion(), new Conversions.DecimalConversion(),
        new Conversions.BigDecimalConversion(), new Conversions.DurationConversion(),
        new TimeConversions.DateConversion(),
        new TimeConversions.TimeMillisConversion(), new TimeConversions.TimeMicrosConversion(),
        new TimeConversions.TimestampMillisConversion(), new TimeConversions.LocalTimestampMillisConversion(),
        new TimeConversions.TimestampMicrosConversion(), new TimeConversions.LocalTimestampMicrosConversion(),
        new TimeConversions.TimestampNanosConversion(), new TimeConversions.LocalTimestampNanosConversion());
    conversions.forEach(data::addLogicalTypeConversion);
    try (var output = Files.newBufferedWriter(Path.of(args[1]))) {
      for (String line : Files.readAllLines(Path.of(args[0]))) {
        JsonNode input = new ObjectMapper().readTree(line);
        Schema schema = new Schema.Parser().parse(input.get("schema").textValue());
        var decoder = DecoderFactory.get().binaryDecoder(input.get("bytes").binaryValue(), null);
        try {
          new GenericDatumReader<>(schema, schema, data).read(null, decoder);
          output.write("true\n");
        } catch (RuntimeException error) {
          output.write("false\n");
        }
      }
    }
  }
}
