package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.host.Tunnel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.Provider;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.ClientDnsLookup;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.LogContext;
import org.jspecify.annotations.Nullable;

/** The client properties, checked, with our defaults where the user gave none. */
final class ClientSettings {
  private static final Map<String, String> DEFAULTS =
      Map.of(
          AdminClientConfig.CLIENT_ID_CONFIG, "kafka-recovery-console",
          AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG, "5000");

  private static final String UNUSABLE = "the client properties cannot be used: ";

  private final AdminClientConfig config;
  private final SecretValues secrets;
  private final HostResolver resolver;
  private final Optional<Tunnel> tunnel;
  private final Map<String, List<InetAddress>> lastResolved = new ConcurrentHashMap<>();
  private @Nullable List<Node> bootstrapNodes;

  ClientSettings(Properties given) {
    this(given, Tunnel.of(given).isPresent() ? Network::unresolved : InetAddress::getAllByName);
  }

  ClientSettings(Properties given, HostResolver resolver) {
    this.resolver = resolver;
    tunnel = Tunnel.of(given);
    Properties properties = new Properties();
    DEFAULTS.forEach(properties::setProperty);
    given.stringPropertyNames().forEach(key -> properties.put(key, given.getProperty(key)));
    secrets = new SecretValues(ConfigProviders.resolve(properties), SettingNames.CLIENT);
    try {
      config = new AdminClientConfig(properties);
      // Reads key stores and the like, so that a mistake in them is found before anything is sent.
      ClientUtils.createChannelBuilder(config, Time.SYSTEM, new LogContext()).close();
      checkMechanism(config);
    } catch (IllegalArgumentException | SecurityException malformed) {
      // The message quotes the value, in which there may be a password: so it stays behind.
      throw new ClusterException(
          ClusterException.Kind.CONFIGURATION,
          UNUSABLE + JaasFault.clause(properties, malformed) + secrets.commentHint());
    } catch (RuntimeException e) {
      throw unusable(e, secrets);
    }
  }

  /**
   * Kafka would find out only as it connects, and report a broker that is down. A login module
   * registers its mechanisms when it is loaded.
   */
  private static void checkMechanism(AdminClientConfig config) {
    String mechanism = String.valueOf(config.getString(SaslConfigs.SASL_MECHANISM));
    if (String.valueOf(config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG))
            .regionMatches(/* ignoreCase= */ true, 0, "SASL", 0, 4)
        && !offered(mechanism)) {
      throw new KafkaException(
          "sasl.mechanism must be one name, in capitals, that fits the login module, such as PLAIN or SCRAM-SHA-512");
    }
  }

  private static boolean offered(String mechanism) {
    for (Provider provider : Security.getProviders()) {
      Provider.Service service = provider.getService("SaslClientFactory", mechanism);
      if (service != null && service.getAlgorithm().equals(mechanism)) {
        return true;
      }
    }
    return false;
  }

  SecretValues secrets() {
    return secrets;
  }

  AdminClientConfig config() {
    return config;
  }

  String securityProtocol() {
    return String.valueOf(config.getString(AdminClientConfig.SECURITY_PROTOCOL_CONFIG));
  }

  /** All addresses of a host; those that it had last if it no longer resolves. May block. */
  List<InetAddress> addresses(String host) {
    try {
      lastResolved.put(host, List.of(resolver.resolve(host)));
    } catch (UnknownHostException e) {
      // Name service often fails with the brokers, as a Kubernetes service without ready pods does.
    }
    return lastResolved.getOrDefault(host, List.of());
  }

  /**
   * The bootstrap addresses as nodes with ids of their own, negative as Kafka's clients do. Only
   * the first call needs the name service.
   */
  synchronized List<Node> bootstrapNodes() {
    if (bootstrapNodes == null) {
      bootstrapNodes = parseBootstrapServers();
    }
    return bootstrapNodes;
  }

  private List<Node> parseBootstrapServers() {
    List<String> servers = config.getList(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG);
    ClientDnsLookup lookup =
        ClientDnsLookup.forConfig(
            String.valueOf(config.getString(AdminClientConfig.CLIENT_DNS_LOOKUP_CONFIG)));
    int[] id = {0};
    try {
      List<InetSocketAddress> resolved =
          tunnel.isPresent() ? List.of() : ClientUtils.parseAndValidateAddresses(servers, lookup);
      // A name that does not resolve now may do so when its broker is back.
      Stream<InetSocketAddress> addresses =
          tunnel.isPresent() || lookup == ClientDnsLookup.USE_ALL_DNS_IPS
              ? servers.stream()
                  .filter(server -> !server.isEmpty())
                  .map(server ->
                      InetSocketAddress.createUnresolved(
                          Utils.getHost(server), Utils.getPort(server)))
              : resolved.stream();
      return addresses
          .map(address -> new Node(--id[0], address.getHostString(), address.getPort()))
          .toList();
    } catch (KafkaException e) {
      throw new ClusterException(
          ClusterException.Kind.CONNECTION,
          "cannot use the bootstrap servers [%s]: %s"
              .formatted(
                  secrets.hide(String.join(", ", servers)),
                  secrets.hide(String.valueOf(e.getMessage()))),
          secrets.hide(e));
    }
  }

  static ClusterException unusable(RuntimeException e, SecretValues secrets) {
    return new ClusterException(
        ClusterException.Kind.CONFIGURATION, UNUSABLE + secrets.explain(e), secrets.hide(e));
  }

  /** Empty if connections are made from here. */
  Optional<Tunnel> tunnel() {
    return tunnel;
  }
}
