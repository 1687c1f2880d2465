package dev.kafkarecovery.addon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.node.progress.RecoveryGauges;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who gets in, and as whom; asked by the client of tools and console. */
final class SecurityTest {
  private static final String MODULE = "org.apache.kafka.common.security.%sLoginModule required ";
  private static final String PLAIN = MODULE.formatted("plain.Plain");
  private static final String SCRAM = MODULE.formatted("scram.Scram");

  private static final String SASL =
      """
      listeners=SASL_PLAINTEXT://127.0.0.1:0
      sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
      listener.name.sasl_plaintext.plain.sasl.jaas.config=%suser_alice="right" user_bob="other";
      listener.name.sasl_plaintext.scram-sha-256.sasl.jaas.config=%s;
      addon.scram.password.alice=salted
      addon.read.principals=User:carol;User:alice
      """
          .formatted(PLAIN, SCRAM);

  @TempDir private static Path temp;

  /** Key stores for a server and a client that trust each other, and for a stranger. */
  @BeforeAll
  static void make_keys() throws Exception {
    for (String name : List.of("server", "client", "stranger")) {
      String owner = "CN=" + name + ",O=Acme";
      keytool(name, "-genkeypair -keyalg EC -validity 30 -storetype PKCS12 -dname " + owner);
      keytool(name, "-exportcert -file " + name + ".crt");
    }
    keytool("trust", "-importcert -noprompt -storetype PKCS12 -alias a -file server.crt");
    keytool("trust", "-importcert -noprompt -storetype PKCS12 -alias b -file client.crt");
  }

  private static void keytool(String store, String arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(
        List.of(
            "-J-XX:TieredStopAtLevel=1", "-keystore", store + ".p12", "-storepass", "practice"));
    command.addAll(List.of(arguments.split(" ")));
    Process process = new ProcessBuilder(command).directory(temp.toFile()).inheritIO().start();
    if (process.waitFor() != 0) {
      throw new IOException("keytool failed: " + command);
    }
  }

  private static String stores(String key) {
    return """
    ssl.keystore.location=%s/%s.p12
    ssl.keystore.password=practice
    ssl.key.password=practice
    ssl.truststore.location=%s/trust.p12
    ssl.truststore.password=practice
    ssl.endpoint.identification.algorithm=
    """
        .formatted(temp, key, temp);
  }

  private static String tls(String key) {
    return "security.protocol=SSL\n" + stores(key);
  }

  private static String login(String mechanism, String user, String password) {
    return """
    security.protocol=SASL_PLAINTEXT
    sasl.mechanism=%s
    sasl.jaas.config=%susername="%s" password="%s";
    """
        .formatted(mechanism, mechanism.equals("PLAIN") ? PLAIN : SCRAM, user, password);
  }

  private static Observed<RecoveryGauges> ask(Rig rig, String client) throws InterruptedException {
    Properties properties = Rig.properties("bootstrap.servers=localhost:9", client);
    return Rig.gauges(1, rig.port(), properties);
  }

  private static void refuses(Rig rig, String client, Reason reason, String detail)
      throws InterruptedException {
    Observed<RecoveryGauges> answer = ask(rig, client);
    assertThat(answer.isUnknown(reason)).as("%s", answer).isTrue();
    assertThat(answer.why().orElseThrow().detail()).contains(detail).doesNotContain("hunter2");
  }

  @Test
  void a_password_gets_in_and_others_are_told_why_not() throws Exception {
    try (Rig rig = new Rig(new FakeBroker(), SASL)) {
      assertThat(ask(rig, login("PLAIN", "alice", "right")).isKnown()).isTrue();
      assertThat(ask(rig, login("SCRAM-SHA-256", "alice", "salted")).isKnown()).isTrue();
      refuses(rig, login("PLAIN", "bob", "other"), Reason.NOT_AUTHORIZED, "addon.read.principals");
      refuses(rig, login("PLAIN", "alice", "hunter2"), Reason.NOT_AUTHORIZED, "SASL_PLAINTEXT");
      refuses(
          rig, login("SCRAM-SHA-256", "alice", "x"), Reason.NOT_AUTHORIZED, "rejected the login");
      refuses(
          rig, login("SCRAM-SHA-512", "alice", "x"), Reason.NOT_AUTHORIZED, "rejected the login");
      refuses(rig, "", Reason.FAILED, "security.protocol is PLAINTEXT");
      refuses(rig, tls("client"), Reason.FAILED, "security.protocol is SSL");
    }
  }

  @Test
  void a_certificate_names_the_user_and_strangers_stay_outside() throws Exception {
    String settings =
        """
        listeners=SSL://0.0.0.0:0
        ssl.client.auth=required
        addon.read.principals=User:alice;User:CN=client,O=Acme
        """;
    try (Rig rig = new Rig(new FakeBroker(), settings, stores("server"))) {
      assertThat(ask(rig, tls("client")).isKnown()).isTrue();
      assertThat(ask(rig, tls("stranger")).isKnown()).isFalse();
      refuses(rig, "", Reason.FAILED, "security.protocol is PLAINTEXT");
    }
  }

  @Test
  void a_client_renews_its_login_on_the_same_connection() throws Exception {
    Properties alice = Rig.properties(login("PLAIN", "alice", "right"));
    try (Rig rig = new Rig(new FakeBroker(), SASL, "connections.max.reauth.ms=400");
        TestClient client = new TestClient(rig.port(), alice)) {
      client.log(Uuid.randomUuid(), 0);
      TimeUnit.MILLISECONDS.sleep(600);
      assertThat(client.logs(Map.of()).topics()).isEmpty();
    }
  }

  @Test
  void settings_that_cannot_be_used_are_explained_without_secrets() {
    String jaas = "listener.name.sasl_plaintext.plain.sasl.jaas.config=no user=\"hidden\"";
    refuses(SASL + jaas, "sasl.jaas.config is missing or malformed");
    refuses("addon.elect.principal=x", "there is no setting addon.elect.principal");
    refuses("listeners=x", "not PROTOCOL://host:port");
    refuses("listeners=SSL://127.0.0.1:0\nssl.keystore.location=/none", "ssl.*");
  }

  private static void refuses(String settings, String reason) {
    assertThatThrownBy(() -> new Rig(new FakeBroker(), settings))
        .isInstanceOf(AddOnException.class)
        .hasMessageContaining(reason)
        .hasMessageNotContaining("hidden");
  }
}
