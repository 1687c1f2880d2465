package dev.kafkarecovery.node.progress;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import javax.management.ObjectName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A JVM's own JMX agent with TLS and a password, as brokers are secured. */
@Timeout(120)
final class JmxTlsTest {
  private @TempDir Path folder;

  @Test
  void a_port_with_tls_is_read_and_a_wrong_password_or_trust_store_is_named() throws Exception {
    run(
        "keytool -genkeypair -alias jmx -keyalg EC -dname CN=127.0.0.1 -ext san=ip:127.0.0.1"
            + " -validity 2 -storetype PKCS12 -storepass s3cret -keystore FOLDER/store");
    Path passwords = Files.writeString(folder.resolve("passwords"), "reader s3cret\n");
    Files.setPosixFilePermissions(passwords, PosixFilePermissions.fromString("rw-------"));
    Files.writeString(folder.resolve("access"), "reader readonly\n");

    assertThat(read("s3cret", "s3cret")).contains("brokerState=OptionalInt[2]");
    assertThat(read("wr0ng", "s3cret")).contains("rejected the user").doesNotContain("wr0ng");
    assertThat(read("s3cret", "wr0ng")).contains("check the truststore").doesNotContain("wr0ng");
  }

  /** What a JVM of its own reads from itself. */
  private String read(String password, String trustPassword) throws Exception {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    return run(
        """
        java -XX:TieredStopAtLevel=1 -Djava.rmi.server.hostname=127.0.0.1
        AGENT.host=127.0.0.1 AGENT.port=PORT AGENT.rmi.port=PORT
        AGENT.ssl=true AGENT.registry.ssl=true
        AGENT.password.file=FOLDER/passwords AGENT.access.file=FOLDER/access
        -Djavax.net.ssl.keyStore=FOLDER/store -Djavax.net.ssl.keyStorePassword=s3cret
        -Djavax.net.ssl.trustStore=FOLDER/store -Djavax.net.ssl.trustStorePassword=TRUST
        -cp CLASSES dev.kafkarecovery.node.progress.JmxTlsTest$Reader 127.0.0.1:PORT LOGIN
        """
            .replace("AGENT", "-Dcom.sun.management.jmxremote")
            .replace("PORT", Integer.toString(port))
            .replace("TRUST", trustPassword)
            .replace("CLASSES", System.getProperty("java.class.path"))
            .replace("LOGIN", password));
  }

  private String run(String line) throws Exception {
    String[] command = line.replace("FOLDER", folder.toString()).strip().split("\\s+");
    command[0] = Path.of(System.getProperty("java.home"), "bin", command[0]).toString();
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /** Has a gauge as a broker has it, reads it over TLS, and prints the answer. */
  static final class Reader {
    public static void main(String[] arguments) throws Exception {
      ManagementFactory.getPlatformMBeanServer()
          .registerMBean(
              new JmxPort.Gauge(2, 2),
              new ObjectName("kafka.server:type=KafkaServer,name=BrokerState"));
      System.out.println(
          new JmxSource(arguments[0], "reader", arguments[1], true)
              .read(Reports.broker(1, Broker.State.FENCED), Duration.ofSeconds(20)));
      System.exit(0);
    }
  }
}
