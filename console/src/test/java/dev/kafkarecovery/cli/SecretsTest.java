package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.ContextInitializer;
import ch.qos.logback.core.joran.spi.JoranException;
import dev.kafkarecovery.cli.options.TrustStore;
import dev.kafkarecovery.fake.DamagedLines;
import dev.kafkarecovery.kafka.KafkaCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** No output holds a secret, whatever happened to its file. Kafka's own client reads the files. */
@Isolated
final class SecretsTest {
  private static final String CONFIG = "config/kafka-recovery-console/config.properties";
  private static final List<String> CLIENTS =
      List.of(
          """
          security.protocol=SASL_SSL
          sasl.mechanism=SCRAM-SHA-512
          sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required \\
            username="oncall" \\
            password="SECRET";
          request.timeout.ms=20000
          basic.auth.user.info=registry:SECRET
          """,
          """
          client.id=recovery
          security.protocol=SSL
          ssl.truststore.location=@store.p12
          ssl.truststore.password=SECRET
          ssl.keystore.type=PKCS12
          ssl.keystore.password=SECRET
          ssl.keystore.location=@store.p12
          ssl.key.password=SECRET
          ssl.enabled.protocols=TLSv1.2,TLSv1.3
          """,
          """
          security.protocol=SASL_PLAINTEXT
          sasl.mechanism=OAUTHBEARER
          sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
          sasl.oauthbearer.client.credentials.client.secret=SECRET
          sasl.oauthbearer.token.endpoint.url=file:@token
          sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required clientSecret="SECRET";
          """,
          """
          config.providers=f
          config.providers.f.class=org.apache.kafka.common.config.provider.FileConfigProvider
          ssl.key.password=SECRET
          security.protocol=SSL
          ssl.truststore.location=@store.p12
          ssl.truststore.password=${f:@secrets:password}
          """);

  @TempDir private Path folder;
  private final Properties before = (Properties) System.getProperties().clone();
  private final PrintStream standardError = System.err;
  private final ByteArrayOutputStream log = new ByteArrayOutputStream();
  private final LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
  private Rig rig;

  @BeforeEach
  void set_up() throws IOException, GeneralSecurityException, JoranException {
    rig = new Rig(folder);
    rig.clusters =
        (properties, addOns, disks, clock) -> {
          KafkaCluster.open(properties, addOns, disks, clock).close();
          return rig.fake;
        };
    rig.file("secrets", "password=zq7xw9kj");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (OutputStream out = Files.newOutputStream(folder.resolve("store.p12"))) {
      store.store(out, "zq7xw9kj".toCharArray());
    }
    System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
    System.setProperty("kafka.recovery.log.level", "WARN");
    logging.reset();
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(logging);
    configurator.doConfigure(Commands.class.getResource("/logback.xml"));
  }

  @AfterEach
  void restore() throws JoranException {
    logging.reset();
    new ContextInitializer(logging).autoConfig();
    System.setErr(standardError);
    System.setProperties(before);
  }

  private Rig.Run run(String input, String options) {
    log.reset();
    Rig.Run run =
        rig.run(
            UncleanRecoveryCommand::new, ("--show-replica-info --verbose " + options).split(" "));
    assertThat((run + log.toString(StandardCharsets.UTF_8)).toLowerCase(Locale.ROOT))
        .as(input)
        .doesNotContain(DamagedLines.MARKS);
    return run;
  }

  private Rig.Run client(String text, String option) {
    rig.file("client", text);
    return run(text, "--bootstrap-server 127.0.0.1:1 " + option + " @client");
  }

  @ParameterizedTest
  @CsvSource({"1,--command-config", "2,--output json --addon 1=127.0.0.1:1 --addon-config"})
  void damaged_client_properties_show_no_secret(long seed, String option) {
    Random random = new Random(seed);
    for (int round = 0; round < 120; round++) {
      String text = DamagedLines.of(CLIENTS.get(round % CLIENTS.size()), random);
      assertThat(client(text, option).err()).as(text).doesNotContain("unexpected failure");
    }
  }

  @Test
  void warning_of_kafka_has_the_key_in_place_of_the_value() {
    client("security.protocol=SSL\nssl.truststore.location=/zq7x", "--command-config");
    assertThat(log.toString(StandardCharsets.UTF_8)).contains("<ssl.truststore.location>");
  }

  @Test
  void damaged_config_shows_no_secret() {
    rig.variables.put("BARE", "");
    rig.clusters = (properties, addOns, disks, clock) -> rig.fake;
    Random random = new Random(3);
    String sample =
        """
        bootstrap-server=127.0.0.1:1
        metrics-url=http://ops:SECRET1@127.0.0.1:1/metrics
        read-only=true
        metrics-url=http://127.0.0.1:1/metrics?token=SECRET
        """;
    for (int round = 0; round < 200; round++) {
      String text = DamagedLines.of(sample, random);
      rig.file(CONFIG, text);
      run(text, "--output=json");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "\\\n", ""})
  void joined_lines_are_refused_with_both_keys(String joint) {
    Rig.Run run = client("client.id=ops" + joint + "ssl.key.password=zq7xw9kj", "--command-config");
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains("client.id", "ssl.key.password", "joined");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sasl.jaas.config=a.B required ssl.truststore.location=\"/a; client.id=b\";",
        "sasl.oauthbearer.token.endpoint.url=file:/token?client.id=a&secret=b",
        "ssl.key.password=${file:/etc/ssl.key.password:ssl.key.password}",
        "ssl.key.password=my secret=a #1",
        "ssl.truststore.location=/mnt/env=prod/trust store.p12"
      })
  void values_that_only_resemble_settings_are_accepted(String line) {
    assertThat(client(line, "--command-config").status()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "ssl.truststore.location=/zq7x//w9kj/,<ssl.truststore.location>,does not exist",
    "ssl.truststore.password=zq7x,<ssl.truststore.location>,password is wrong",
    "ssl.truststore.type=JKS # zq7x,ssl.truststore.type,comments",
    "security.protocol=SASL_SSL|sasl.mechanism=PLAIN # zq7x,sasl.mechanism,comments",
    "request.timeout.ms=zq7x,request.timeout.ms,number"
  })
  void refused_value_is_named_by_its_key(String line, String key, String cause) {
    Rig.Run run =
        client(
            "security.protocol=SSL\nssl.truststore.location=@store.p12\n" + line.replace('|', '\n'),
            "--command-config");
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err().lines().reduce((first, last) -> last).orElseThrow()).contains(key, cause);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--bootstrap-server ops:zq7x,w9kj1@127.0.0.1:1",
        "--metrics-ulr https://ops:zq7x1@127.0.0.1:1/metrics?token=w9kj",
        "--path-to-json-file @password"
      })
  void mistaken_option_shows_no_secret(String options) {
    rig.file("password", "zq7xw9kj\n");
    assertThat(run(options, options).status()).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ssl.keystore.location", "ssl.keystore.type"})
  void store_for_the_jvm_is_refused_by_its_key(String key) {
    Properties client = new Properties();
    client.setProperty("ssl.keystore.location", folder.resolve("store.p12").toString());
    client.setProperty(key, "zq7x");
    assertThatThrownBy(() -> TrustStore.hand(client))
        .message()
        .contains(key)
        .doesNotContain("zq7x");
  }

  @ParameterizedTest
  @ValueSource(strings = {"пароль", "密码", "İzq7x", "!$%^*", "zq7x\\u0001"})
  void value_is_hidden_whatever_its_characters(String value) {
    for (String byteOrderMark : List.of("", "\uFEFF")) {
      assertThat(client(byteOrderMark + "security.protocol=" + value, "--command-config").err())
          .contains("Invalid value <security.protocol> for");
    }
  }
}
