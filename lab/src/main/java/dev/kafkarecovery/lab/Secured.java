package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * What makes a lab secured: a listener {@code SECURED} of each broker with TLS (both sides show a
 * certificate of the lab's own authority), logins by SCRAM-SHA-512 and by OAUTHBEARER with unsigned
 * tokens, and rights by Kafka's StandardAuthorizer.
 *
 * <p>Brokers, the controller and the lab itself go on using the plain listener on 127.0.0.1, whose
 * nameless user may do everything: it is a lab.
 */
public final class Secured {

  /** The name that certificates and secured listeners have. */
  static final String HOST = "localhost";

  /** In the lab's folder: key stores and the authority's certificate. */
  static final String FOLDER = "secured";

  /** May do everything. */
  static final String ADMIN = "admin";

  /** Has the rights that the tools need, and no other. */
  public static final String ONCALL = "oncall";

  /** May see what there is and nothing more: no logs, no settings, no groups, no elections. */
  static final String VIEWER = "viewer";

  static final List<String> USERS = List.of(ADMIN, ONCALL, VIEWER);

  private static final int ITERATIONS = 4_096;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** By it the rights count that controller and brokers are told. */
  static final String RIGHTS =
      """
      authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users=User:ANONYMOUS;User:admin
      """;

  /** The secured listener beside the plain one. */
  private static final String BROKER =
      """
      listeners=PLAINTEXT://%1$s,SECURED://127.0.0.1:%2$d
      advertised.listeners=PLAINTEXT://%1$s,SECURED://localhost:%2$d
      listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SECURED:SASL_SSL
      listener.name.secured.ssl.client.auth=required
      sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER
      listener.name.secured.scram-sha-512.sasl.jaas.config=\
        org.apache.kafka.common.security.scram.ScramLoginModule required;
      listener.name.secured.oauthbearer.sasl.jaas.config=\
        org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
      """;

  private static final String CLIENT =
      """
      security.protocol=SASL_SSL
      sasl.mechanism=SCRAM-SHA-512
      sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="%s" password="%s";
      """;

  /** The key stores have one password; the lab lives for hours on one machine. */
  private static final String STORES =
      """
      ssl.keystore.location=%1$s/%2$s.p12
      ssl.keystore.password=lab-store-password
      ssl.keystore.type=PKCS12
      ssl.key.password=lab-store-password
      ssl.truststore.location=%1$s/trust.p12
      ssl.truststore.password=lab-store-password
      ssl.truststore.type=PKCS12
      """;

  /**
   * Makes an authority and, signed by it, {@code broker.p12} and {@code client.p12}; {@code
   * trust.p12} trusts it, and {@code authority.pem} is its certificate. $0 is the JDK's keytool.
   */
  private static final String KEYS =
      """
      word=lab-store-password
      run() { "$0" -J-XX:TieredStopAtLevel=1 "$@"; }
      pair() {
        run -genkeypair -keyalg EC -groupname secp256r1 -validity 30 \
          -keystore authority.p12 -storepass $word -alias "$@"
      }
      signed() {
        pair "$@" -signer authority
        run -importkeystore -srckeystore authority.p12 -srcstorepass $word -srcalias "$1" \
          -destkeystore "$1.p12" -deststorepass $word
      }
      pair authority -dname 'CN=recovery lab authority' -ext bc:c
      signed broker -dname CN=localhost -ext san=dns:localhost,ip:127.0.0.1
      signed client -dname 'CN=recovery lab client'
      run -exportcert -rfc -alias authority -file authority.pem \
        -keystore authority.p12 -storepass $word
      run -importcert -noprompt -alias authority -file authority.pem \
        -keystore trust.p12 -storepass $word
      """;

  private Secured() {}

  /** Makes the authority, the key stores and the users' properties. */
  static void layKeys(Path dir) {
    Path keys = dir.resolve(FOLDER);
    try {
      Files.createDirectories(keys);
      String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
      ProcessBuilder script = new ProcessBuilder("sh", "-ec", KEYS, keytool);
      Command.succeed(script.directory(keys.toFile()), keys, LIMIT);
      for (String user : USERS) {
        write(clientProperties(keys, user), user, keys);
      }
      write(dir.resolve("client.properties"), ONCALL, keys);
    } catch (IOException e) {
      throw new LabException("Cannot write " + keys + ": " + e + ".", e);
    }
  }

  /** What a user logs in with, readable for the owner of the file alone from the first byte on. */
  private static void write(Path file, String user, Path keys) throws IOException {
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    Files.writeString(
        file, CLIENT.formatted(user, password(user)) + STORES.formatted(keys, "client"));
  }

  static String password(String user) {
    return user + "-lab-password";
  }

  static Path clientProperties(Path keys, String user) {
    return keys.resolve(user + ".properties");
  }

  /** The settings of a broker's secured listener, beside its plain one. */
  static String broker(LabNode broker, Path keys) {
    return RIGHTS
        + BROKER.formatted(broker.address(), broker.securedPort())
        + STORES.formatted(keys, "broker");
  }

  /** Makes the users known to the running cluster, with their rights. */
  static void admit(Admin admin) {
    List<UserScramCredentialAlteration> credentials = new ArrayList<>();
    for (String user : USERS) {
      ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, ITERATIONS);
      credentials.add(new UserScramCredentialUpsertion(user, info, password(user)));
    }
    Topics.get("make the users", admin.alterUserScramCredentials(credentials).all());
    // What docs/setup/access.md names for oncall; less for viewer.
    List<AclBinding> rights =
        List.of(
            right(ONCALL, ResourceType.CLUSTER, AclOperation.DESCRIBE),
            right(ONCALL, ResourceType.CLUSTER, AclOperation.ALTER),
            right(ONCALL, ResourceType.TOPIC, AclOperation.DESCRIBE),
            right(ONCALL, ResourceType.TOPIC, AclOperation.READ),
            right(ONCALL, ResourceType.TOPIC, AclOperation.DESCRIBE_CONFIGS),
            right(ONCALL, ResourceType.GROUP, AclOperation.DESCRIBE),
            right(ONCALL, ResourceType.TRANSACTIONAL_ID, AclOperation.DESCRIBE),
            right(VIEWER, ResourceType.TOPIC, AclOperation.DESCRIBE));
    Topics.get("grant the rights", admin.createAcls(rights).all());
    Await.until(
        "the users",
        LIMIT,
        () ->
            Topics.get("read the users", admin.describeUserScramCredentials(USERS).all())
                .keySet()
                .containsAll(USERS));
  }

  private static AclBinding right(String user, ResourceType type, AclOperation operation) {
    String name = type == ResourceType.CLUSTER ? "kafka-cluster" : "*";
    return new AclBinding(
        new ResourcePattern(type, name, PatternType.LITERAL),
        new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
  }
}
