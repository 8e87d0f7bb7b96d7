import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Exit;
import org.slf4j.LoggerFactory;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Runs Apache Kafka's command-line tools one after the other in one virtual machine, since starting
 * one costs more than most tools do. A line in: {"main": class, "arguments": [...], "stdin": text}.
 * A line out: {"exitCode": n, "output": text}, both streams of the tool in the order of writing.
 */
public class ToolShell {
    /** Where a tool ends: it unwinds, and what it still does on the way does not count. */
    private static final class Ended extends Error {
        Ended() {
            super("the tool has ended", null, false, false);
        }
    }

    private static ByteArrayOutputStream said = new ByteArrayOutputStream();
    private static Integer exitCode;
    private static int saidAtExit;

    private static synchronized void end(int code) {
        if (exitCode == null) {
            exitCode = code;
            saidAtExit = said.size();
        }
        throw new Ended();
    }

    public static void main(String[] unused) throws Exception {
        ObjectMapper json = new ObjectMapper();
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        PrintStream answers = System.out;
        PrintStream errors = System.err;
        // Binds the log to the real stderr, so that the first tool's output is like that of the others.
        LoggerFactory.getLogger(ToolShell.class);
        Exit.setExitProcedure((code, message) -> end(code));
        Exit.setHaltProcedure((code, message) -> end(code));
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            JsonNode command = json.readTree(line);
            said = new ByteArrayOutputStream();
            exitCode = null;
            PrintStream stream = new PrintStream(said, true, UTF_8);
            System.setIn(new ByteArrayInputStream(command.path("stdin").asText("").getBytes(UTF_8)));
            System.setOut(stream);
            System.setErr(stream);
            int returned = run(command);
            System.setOut(errors);
            System.setErr(errors);
            int length = exitCode == null ? said.size() : saidAtExit;
            Map<String, Object> answer = new LinkedHashMap<>();
            answer.put("exitCode", exitCode == null ? returned : exitCode);
            answer.put("output", new String(said.toByteArray(), 0, length, UTF_8));
            answers.println(json.writeValueAsString(answer));
        }
        // Threads and shutdown hooks that tools have left must not keep it alive.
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
