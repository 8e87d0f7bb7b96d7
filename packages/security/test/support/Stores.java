import java.nio.file.*;
import java.security.cert.*;

/** Each argument sets a property or runs keytool, all in one JVM. Then it lists the subjects of names.pem. */
public class Stores {
  public static void main(String[] commands) throws Exception {
    for (String command : commands) {
      if (command.contains("=")) System.setProperty(command.split("=")[0], command.split("=")[1]);
      else sun.security.tools.keytool.Main.main(command.split(" "));
    }
    var names = new StringBuilder();
    try (var pem = Files.newInputStream(Path.of("names.pem"))) {
      for (var each : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        names.append(((X509Certificate) each).getSubjectX500Principal().getName()).append('\n');
      }
    }
    Files.writeString(Path.of("names.txt"), names);
  }
}
