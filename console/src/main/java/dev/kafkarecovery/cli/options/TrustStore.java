package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.kafka.ConfigProviders;
import java.io.File;
import java.security.Security;
import java.util.List;
import java.util.Locale;
import java.util.Properties;

/**
 * Hands the trust and key store of Kafka's client properties to the JVM: what speaks TLS without
 * Kafka's client (JMX, metrics pages) knows no others. What is set for the JVM already stays.
 */
public final class TrustStore {
  private record Pair(String kafka, String jvm) {}

  private static final List<Pair> TRUST =
      List.of(
          new Pair("ssl.truststore.location", "javax.net.ssl.trustStore"),
          new Pair("ssl.truststore.password", "javax.net.ssl.trustStorePassword"),
          new Pair("ssl.truststore.type", "javax.net.ssl.trustStoreType"));
  private static final List<Pair> KEYS =
      List.of(
          new Pair("ssl.keystore.location", "javax.net.ssl.keyStore"),
          new Pair("ssl.keystore.password", "javax.net.ssl.keyStorePassword"),
          new Pair("ssl.keystore.type", "javax.net.ssl.keyStoreType"));

  private TrustStore() {}

  /**
   * Does it, before anything speaks TLS.
   *
   * @throws UsageException for a store that the JVM cannot read, such as one of the type PEM
   */
  public static void hand(Properties given) {
    Properties resolved = ConfigProviders.resolve(given);
    hand(TRUST, resolved);
    hand(KEYS, resolved);
  }

  private static void hand(List<Pair> store, Properties given) {
    Pair location = store.get(0);
    String file = given.getProperty(location.kafka(), "").strip();
    if (file.isBlank() || System.getProperty(location.jvm()) != null) {
      return;
    }
    // Checked here, since the JVM's own errors quote these values.
    Pair type = store.get(2);
    String format = given.getProperty(type.kafka(), "").strip().toUpperCase(Locale.ROOT);
    if (format.equals("PEM")) {
      throw new UsageException(
          ("--command-config: %s=PEM cannot be used for JMX and metrics pages:"
                  + " convert it to a PKCS12 store, or set the JVM property %s")
              .formatted(type.kafka(), location.jvm()));
    }
    if (!format.isEmpty() && !Security.getAlgorithms("KeyStore").contains(format)) {
      throw new UsageException(
          "--command-config: %s must be PKCS12 or JKS".formatted(type.kafka()));
    }
    if (store.equals(KEYS) && !file.equals("NONE") && !new File(file).canRead()) {
      throw new UsageException(
          "--command-config: %s must name a readable file".formatted(location.kafka()));
    }
    for (Pair pair : store) {
      String value = given.getProperty(pair.kafka(), "").strip();
      if (!value.isEmpty()) {
        System.setProperty(pair.jvm(), value);
      }
    }
  }
}
