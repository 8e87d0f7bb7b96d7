import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
// The class Exit is in the first package up to Kafka 4.3, and in the second from 4.4.
import org.apache.kafka.common.utils.*;
import org.apache.kafka.common.utils.internals.*;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Runs Apache Kafka's command-line tools sequentially in one JVM, because starting a JVM takes longer
 * than most tools do. Each input line is {"main": class, "arguments": [...], "stdin": text}. Each
 * output line is {"exitCode": n, "output": text, "threads": n}, with the tool's stdout and stderr
 * interleaved, and the number of threads that still run. With "separatesStreams": true, "output" is
 * stdout alone, and "errors" is stderr with the tool's log.
 */
public class ToolShell {
    /** Thrown when a tool exits. Any output while the stack unwinds is ignored. */
    private static final class Ended extends Error {
        Ended() {
            super("the tool has ended", null, false, false);
        }
    }

    private static ByteArrayOutputStream output = new ByteArrayOutputStream();
    private static volatile ByteArrayOutputStream errorOutput = new ByteArrayOutputStream();
    private static Integer exitCode;
    private static int outputSizeAtExit;

    private static synchronized void end(int code) {
        if (exitCode == null) {
            exitCode = code;
            outputSizeAtExit = output.size();
        }
        throw new Ended();
    }

    public static void main(String[] unused) throws Exception {
        ObjectMapper json = new ObjectMapper();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        PrintStream responses = System.out;
        PrintStream errors = System.err;
        PrintStream log = new PrintStream(new OutputStream() {
            @Override
            public void write(int value) {
                errorOutput.write(value);
            }
        }, true, UTF_8);
        // Binds the logger to a stream of its own, so that it does not write into the first tool's output.
        System.setErr(log);
        LoggerFactory.getLogger(ToolShell.class);
        Exit.setExitProcedure((code, message) -> end(code));
        Exit.setHaltProcedure((code, message) -> end(code));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            JsonNode command = json.readTree(line);
            output = new ByteArrayOutputStream();
            errorOutput = new ByteArrayOutputStream();
            boolean separatesStreams = command.path("separatesStreams").asBoolean();
            exitCode = null;
            PrintStream stream = new PrintStream(output, true, UTF_8);
            System.setIn(new ByteArrayInputStream(command.path("stdin").asText("").getBytes(UTF_8)));
            System.setOut(stream);
            System.setErr(separatesStreams ? log : stream);
            int returned = run(command);
            System.setOut(errors);
            System.setErr(errors);
            int length = exitCode == null ? output.size() : outputSizeAtExit;
            Map<String, Object> response = new LinkedHashMap<>();
            response.put("exitCode", exitCode == null ? returned : exitCode);
            response.put("output", new String(output.toByteArray(), 0, length, UTF_8));
            if (separatesStreams) response.put("errors", errorOutput.toString(UTF_8));
            response.put("threads", Thread.activeCount());
            responses.println(json.writeValueAsString(response));
        }
        // Halt, so that threads and shutdown hooks left by tools cannot keep the JVM alive.
        Runtime.getRuntime().halt(0);
    }

    private static int run(JsonNode command) throws Exception {
        List<String> arguments = new ArrayList<>();
        command.path("arguments").forEach(argument -> arguments.add(argument.asText()));
        try {
            Class.forName(command.path("main").asText())
                .getMethod("main", String[].class)
                .invoke(null, (Object) arguments.toArray(String[]::new));
            return 0;
        } catch (InvocationTargetException e) {
            if (exitCode == null) e.getCause().printStackTrace();
            return 1;
        }
    }
}
