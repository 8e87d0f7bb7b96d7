package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Gives each test its own Kafka cluster, which ends with the test, even if the JVM is killed. */
public final class SamsaExtension implements BeforeEachCallback, AfterEachCallback {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Map<String, ?> options;
  private Process process;

  /** Takes the params of startKafka. "samsa docs testing-other-languages" lists all methods. */
  public SamsaExtension(Map<String, ?> options) {
    this.options = options;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    var command = new ProcessBuilder("samsa", "test-cluster");
    try {
      process = command.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    } catch (IOException e) {
      throw new UncheckedIOException("Install Samsa, and put samsa on the PATH.", e);
    }
    call("startKafka", options);
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException, InterruptedException {
    if (process == null) return;
    // The process deletes its files and exits when its stdin closes.
    process.getOutputStream().close();
    process.waitFor();
  }

  /** Returns the addresses, and any certificates and credentials, for a Kafka client. */
  public Properties clientProperties() {
    return JSON.convertValue(call("clientConfig", Map.of()).get("java"), Properties.class);
  }

  /** Runs a method and returns its result. An error fails the test with Samsa's message. */
  public synchronized JsonNode call(String method, Map<String, ?> params) {
    // Only one call is in flight, so all requests can have the same ID.
    var request = JSON.createObjectNode().put("id", 1).put("method", method);
    try {
      Writer requests = process.outputWriter(UTF_8);
      requests.write(request.set("params", JSON.valueToTree(params)) + "\n");
      requests.flush();
      String line = process.inputReader(UTF_8).readLine();
      if (line == null) throw new IOException("it has exited, and wrote the reason to stderr");
      JsonNode response = JSON.readTree(line);
      JsonNode error = response.get("error");
      if (error == null) return response.get("result");
      throw new AssertionError(error.get("code").asText() + ": " + error.get("message").asText());
    } catch (IOException e) {
      throw new UncheckedIOException(method + ": no response from samsa test-cluster", e);
    }
  }
}
