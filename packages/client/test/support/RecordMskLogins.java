import java.util.*;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.oauthbearer.*;
import software.amazon.msk.auth.iam.*;
import software.amazon.msk.auth.iam.internals.*;

/**
 * Prints the lines of msk-logins.jsonl: what software.amazon.msk:aws-msk-iam-auth 2.4.0 sends. It contacts nothing.
 * Run it with that library and kafka-clients on the class path, and with AWS_EC2_METADATA_DISABLED=true and the other
 * variables of msk-login.test.ts, once without AWS_SESSION_TOKEN and once with it.
 */
public class RecordMskLogins {
  static final String[] HOSTS = {
    "b-1.orders.a1b2c3.c2.kafka.us-east-1.amazonaws.com",
    "boot-a1b2c3d4.c1.kafka-serverless.ap-southeast-2.amazonaws.com",
    "b-2.orders.a1b2c3.c4.kafka.cn-northwest-1.amazonaws.com.cn",
    "b-3.orders.a1b2c3.c1.kafka.us-gov-west-1.amazonaws.com",
    "broker1.msk-eu-central-1.example.com",
    "kafka.example.com",
  };

  static List<AppConfigurationEntry> entryOf(Class<?> module) {
    var flag = AppConfigurationEntry.LoginModuleControlFlag.REQUIRED;
    return List.of(new AppConfigurationEntry(module.getName(), flag, Map.of()));
  }

  public static void main(String[] arguments) throws Exception {
    var handler = new IAMClientCallbackHandler();
    handler.configure(Map.of(), "AWS_MSK_IAM", entryOf(IAMLoginModule.class));
    for (var host : HOSTS) {
      var client = new IAMSaslClient("AWS_MSK_IAM", handler, host, new AWS4SignedPayloadGenerator());
      System.out.println(new String(client.evaluateChallenge(new byte[0])));
    }
    var bearer = new IAMOAuthBearerLoginCallbackHandler();
    bearer.configure(Map.of(), "OAUTHBEARER", entryOf(OAuthBearerLoginModule.class));
    var callback = new OAuthBearerTokenCallback();
    bearer.handle(new Callback[] {callback});
    System.out.println("{\"token\":\"" + callback.token().value() + "\"}");
  }
}
