package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cli.options.ClientProperties;
import dev.kafkarecovery.cli.options.TrustStore;
import dev.kafkarecovery.kafka.KafkaCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Client settings that Kafka's own tools accept. They change JVM-wide state. */
@Isolated
final class ClientConfigTest {
  @TempDir private Path folder;
  private final Properties before = (Properties) System.getProperties().clone();

  @AfterEach
  void restore() {
    System.setProperties(before);
    Configuration.setConfiguration(null);
  }

  @ParameterizedTest
  @CsvSource({
    "'', '', KAFKA_OPTS",
    "absent, '', does not exist",
    "jaas, KafkaClient { s3cret, is malformed",
    "jaas, Other { a.B required password=s3cret; };, has no KafkaClient section"
  })
  void jaas_file_error_names_its_cause_and_no_secret(String file, String text, String cause)
      throws IOException {
    Files.writeString(folder.resolve("jaas"), text);
    if (!file.isEmpty()) {
      System.setProperty("java.security.auth.login.config", folder.resolve(file).toString());
    }
    Configuration.setConfiguration(null);
    Properties client = new Properties();
    client.putAll(
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:1",
            "security.protocol",
            "SASL_PLAINTEXT",
            "sasl.mechanism",
            "PLAIN"));
    assertThatThrownBy(() -> KafkaCluster.open(client, Optional.empty(), Clock.systemUTC()))
        .hasNoCause()
        .message()
        .contains(cause)
        .doesNotContain("s3cret", "sasl.jaas.config is malformed");
  }

  @Test
  void config_providers_are_resolved_for_the_trust_store_and_the_token_url() throws IOException {
    Path secrets = Files.writeString(folder.resolve("secrets"), "password=s3cret\nurl=file:/token");
    Path file =
        Files.writeString(
            folder.resolve("client"),
            """
            config.providers=f
            config.providers.f.class=org.apache.kafka.common.config.provider.FileConfigProvider
            ssl.truststore.location=store.p12
            ssl.truststore.password=${f:%s:password}
            sasl.oauthbearer.token.endpoint.url=${f:%s:url}
            """
                .formatted(secrets, secrets));
    System.clearProperty("javax.net.ssl.trustStore");
    TrustStore.hand(ClientProperties.load(file, "--command-config"));
    assertThat(System.getProperty("javax.net.ssl.trustStorePassword")).isEqualTo("s3cret");
    assertThat(System.getProperty("org.apache.kafka.sasl.oauthbearer.allowed.urls"))
        .endsWith(",file:/token");
  }
}
