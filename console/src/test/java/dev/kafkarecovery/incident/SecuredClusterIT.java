package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.SecuredAccess;
import dev.kafkarecovery.lab.incident.Scenario;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster that wants TLS, a login and rights: what is missing is named, and no secret is told.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class SecuredClusterIT {
  private static final String WRONG = "wr0ng-s3cret";
  private static final String TOKENS =
      "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required";
  private static final String ALL = "--all-offline-partitions";

  @TempDir private static Path folder;
  private Lab lab;
  private SecuredAccess access;

  @BeforeAll
  void start_on_the_incident() {
    lab =
        Lab.start(
            LabSpec.defaults().withSecured(true).withOneJvm(true), Scenario.LOST_ISR, line -> {});
    access = lab.secured().orElseThrow();
  }

  @AfterAll
  void clean_up() {
    if (lab != null) {
      lab.close();
    }
  }

  private Tool.Run run(Path properties, String... more) throws Exception {
    List<String> arguments =
        new ArrayList<>(
            List.of("--bootstrap-server", access.servers(), "--admin.config", "" + properties));
    arguments.addAll(List.of(more));
    return Tool.run(folder, ClusterContract.RECOVERY, arguments.toArray(String[]::new));
  }

  private void viewerMay(AclPermissionType permission, AclOperation operation) throws Exception {
    AclBinding binding =
        new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "*", PatternType.LITERAL),
            new AccessControlEntry("User:viewer", "*", operation, permission));
    lab.admin().createAcls(List.of(binding)).all().get();
  }

  /** What to replace in the client's properties, by what, and what the tool must then say. */
  static Stream<Arguments> refusals() {
    return Stream.of(
            Arguments.of("oncall-lab-password", WRONG, "the password in sasl.jaas.config is wrong"),
            Arguments.of("ssl.truststore", "#", "not signed by a CA in ssl.truststore.*"),
            Arguments.of("ssl.key", "#", "a trusted client certificate"),
            Arguments.of("SASL_SSL", "SASL_PLAINTEXT", "SASL_PLAINTEXT"),
            Arguments.of("security.protocol", "#", "PLAINTEXT"))
        .limit(Boolean.getBoolean("recovery.long") ? Long.MAX_VALUE : 2);
  }

  @ParameterizedTest
  @Order(1)
  @MethodSource("refusals")
  void client_that_does_not_get_in_is_told_why(String part, String instead, String said)
      throws Exception {
    Path file = Files.createTempFile(folder, "client", ".properties");
    String text = Files.readString(access.clientProperties("oncall"));
    Files.writeString(file, text.replace(part, instead));
    Tool.Run run = run(file, "--show-replica-info");
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains(said);
    assertThat(run.err().lines()).hasSize(1);
  }

  private Path oauth(String... more) throws Exception {
    Path file = Files.createTempFile(folder, "oauth", ".properties");
    String text =
        Files.readString(access.clientProperties("oncall"))
            .replaceAll("(?m)^sasl\\..*\n", "")
            .concat("sasl.mechanism=OAUTHBEARER\n");
    return Files.writeString(file, text + String.join("\n", more));
  }

  @Test
  @Order(1)
  void tls_and_login_work_through_a_shell() throws Exception {
    Tool.Run run =
        run(
            access.clientProperties("oncall"),
            "--connect-via",
            "env",
            "--show-replica-info",
            "--output",
            "json");
    assertThat(run.status()).as(run.err()).isZero();
    assertThat(run.json().get("partitions")).hasSize(lab.expected().partitions().size());
  }

  @Test
  @Order(1)
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void token_is_a_login() throws Exception {
    Path file = oauth(TOKENS + " unsecuredLoginStringClaim_sub=\"oncall\";");
    Tool.Run run = run(file, "--show-replica-info", "--output", "json");
    assertThat(run.status()).as(run.err()).isZero();
    assertThat(run.json().get("partitions")).isNotEmpty();
  }

  /** The lab takes only tokens without a signature, which Kafka's client would not have sent. */
  @Test
  @Order(1)
  void token_of_a_provider_is_fetched_checked_and_sent() throws Exception {
    String claims = "{\"sub\":\"oncall\",\"iat\":1,\"exp\":%d}".formatted(Integer.MAX_VALUE);
    Base64.Encoder encoder = Base64.getUrlEncoder().withoutPadding();
    String token =
        encoder.encodeToString("{\"alg\":\"RS256\"}".getBytes(StandardCharsets.UTF_8))
            + "."
            + encoder.encodeToString(claims.getBytes(StandardCharsets.UTF_8))
            + ".c2lnbmVk";
    Path provided = Files.writeString(folder.resolve("token.jwt"), token);
    Path file =
        oauth(
            TOKENS + ";",
            "sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler",
            "sasl.oauthbearer.token.endpoint.url=" + provided.toUri());
    Tool.Run run = run(file, "--show-replica-info");
    assertThat(run.status()).isEqualTo(1);
    assertThat(run.err()).contains("invalid_token");
  }

  @Test
  @Order(2)
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void missing_rights_are_named_and_unknown_is_never_0() throws Exception {
    Path viewer = access.clientProperties("viewer");
    Tool.Run unread = run(viewer, "--show-replica-info", "--output", "json");
    for (JsonNode partition : unread.json().get("partitions")) {
      boolean empty = partition.get("topic").asText().equals("sessions.dead-letter");
      assertThat(partition.has("newLeader")).as("%s", partition).isEqualTo(empty);
      assertThat(partition.has("loss")).isEqualTo(empty);
    }
    assertThat(unread.out()).contains("missing READ permission on topic orders.events");

    viewerMay(AclPermissionType.ALLOW, AclOperation.READ);
    Tool.Run refused = run(viewer, ALL, "--automated-recovery", "--yes");
    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).contains("missing ALTER permission on the cluster");

    viewerMay(AclPermissionType.DENY, AclOperation.DESCRIBE);
    Tool.Run blind = run(viewer, "--show-replica-info");
    assertThat(blind.status()).isEqualTo(1);
    assertThat(blind.err()).contains("There may be offline partitions hidden from this user");
  }

  @Test
  @Order(3)
  void documented_rights_are_enough_to_elect() throws Exception {
    Path input = folder.resolve("in.json");
    Files.writeString(
        input, "{\"partitions\":[{\"topic\":\"orders.events\",\"partitions\":[0,1]}]}");
    Tool.Run run =
        run(
            access.clientProperties("oncall"),
            "--path-to-json-file=" + input,
            "--automated-recovery",
            "--yes");
    assertThat(run.status()).as(run.err()).isZero();
    assertThat(run.out()).contains("2 elected");
  }

  @Test
  @Order(4)
  void no_secret_is_in_any_output_or_file() throws Exception {
    try (Stream<Path> files = Files.walk(folder)) {
      String all =
          files
              .filter(file -> file.toString().matches(".*\\.(txt|jsonl)"))
              .map(Tool::text)
              .collect(Collectors.joining());
      assertThat(all)
          .hasSizeGreaterThan(10_000)
          .doesNotContain(WRONG, "lab-password", "lab-store-password");
    }
  }
}
