package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.security.auth.login.LoginException;
import org.apache.kafka.clients.ClientDnsLookup;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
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

  private final AdminClientConfig config;
  private final HostResolver resolver;
  private final Map<String, List<InetAddress>> lastResolved = new ConcurrentHashMap<>();
  private @Nullable List<Node> bootstrapNodes;

  ClientSettings(Properties given) {
    this(given, InetAddress::getAllByName);
  }

  ClientSettings(Properties given, HostResolver resolver) {
    this.resolver = resolver;
    Properties properties = new Properties();
    DEFAULTS.forEach(properties::setProperty);
    given.stringPropertyNames().forEach(key -> properties.put(key, given.getProperty(key)));
    try {
      config = new AdminClientConfig(properties);
      // Reads key stores and the like, so that a mistake in them is found before anything is sent.
      ClientUtils.createChannelBuilder(config, Time.SYSTEM, new LogContext()).close();
    } catch (KafkaException e) {
      throw unusable(e);
    } catch (IllegalArgumentException | SecurityException malformed) {
      // The message quotes the value, in which there may be a password: so it stays behind.
      throw new ClusterException(
          ClusterException.Kind.CONFIGURATION,
          "the client properties cannot be used: " + JaasFault.clause(properties, malformed));
    }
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
      List<InetSocketAddress> resolved = ClientUtils.parseAndValidateAddresses(servers, lookup);
      // A name that does not resolve now may do so when its broker is back.
      Stream<InetSocketAddress> addresses =
          lookup == ClientDnsLookup.USE_ALL_DNS_IPS
              ? servers.stream()
                  .filter(server -> !server.isEmpty())
                  .map(
                      server ->
                          InetSocketAddress.createUnresolved(
                              Utils.getHost(server), Utils.getPort(server)))
              : resolved.stream();
      return addresses
          .map(address -> new Node(--id[0], address.getHostString(), address.getPort()))
          .toList();
    } catch (KafkaException e) {
      throw new ClusterException(
          ClusterException.Kind.CONNECTION,
          "cannot use the bootstrap servers %s: %s".formatted(servers, e.getMessage()),
          e);
    }
  }

  static ClusterException unusable(KafkaException e) {
    Throwable cause = e;
    while (cause.getCause() instanceof KafkaException deeper) {
      cause = deeper;
    }
    String said = String.valueOf(cause.getMessage());
    if (cause.getCause() instanceof LoginException) {
      // The whole stack trace is in its message.
      said =
          "login failed: "
              + said.lines().findFirst().orElse("").replaceAll("^(\\S+Exception: )+", "");
      if (said.contains("Krb5LoginModule")) {
        said += "; Kerberos needs the Java modules jdk.security.auth and jdk.security.jgss";
      }
    }
    return new ClusterException(
        ClusterException.Kind.CONFIGURATION, "the client properties cannot be used: " + said, e);
  }
}
