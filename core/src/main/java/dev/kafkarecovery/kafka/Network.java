package dev.kafkarecovery.kafka;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.BootstrapConfiguration;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.HostResolver;
import org.apache.kafka.clients.KafkaClient;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.MetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * Makes Kafka's network classes, which connect directly or through a tunnel. They see the
 * advertised name in both cases, so TLS and Kerberos verify it. Uses internal classes of
 * kafka-clients.
 */
final class Network {
  private static final int BUFFER_BYTES = 256 * 1024;
  private static final long BACKOFF_MS = 50;

  /**
   * More than any answer takes, and less than the four bytes of "HTTP" or of a TLS alert make when
   * they are read as a size: without a limit as much memory would be asked for.
   */
  private static final int MAX_RECEIVE_BYTES = 256 * 1024 * 1024;

  private Network() {}

  /** How many bytes the selector with these metrics has read, also of unfinished responses. */
  static long bytesReceived(Metrics metrics) {
    var total = metrics.metric(metrics.metricName("incoming-byte-total", "recovery-metrics"));
    return ((Number) total.metricValue()).longValue();
  }

  /** Stands for a host that only the far side can resolve. */
  static InetAddress[] unresolved(String host) throws UnknownHostException {
    return new InetAddress[] {
      InetAddress.getByAddress(host, InetAddress.getLoopbackAddress().getAddress())
    };
  }

  static Selector selector(
      ClientSettings settings,
      int maxReceiveBytes,
      long maxIdleMs,
      Metrics metrics,
      LogContext log) {
    return new Selector(
        maxReceiveBytes,
        maxIdleMs,
        metrics,
        Time.SYSTEM,
        "recovery",
        Map.of(),
        /* metricsPerConnection= */ false,
        /* recordTimePerConnection= */ false,
        ClientUtils.createChannelBuilder(settings.config(), Time.SYSTEM, log),
        MemoryPool.NONE,
        log) {
      @Override
      protected boolean doConnect(SocketChannel channel, InetSocketAddress address)
          throws IOException {
        if (settings.tunnel().isEmpty()) {
          return super.doConnect(channel, address);
        }
        channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        int entrance =
            ((InetSocketAddress)
                    settings
                        .tunnel()
                        .get()
                        .entrance(
                            address.getHostString(), address.getPort(), channel.getLocalAddress()))
                .getPort();
        return super.doConnect(channel, new InetSocketAddress(address.getAddress(), entrance));
      }
    };
  }

  /**
   * @param timeoutMs for a connection's setup, and for a request that has no limit of its own
   */
  static NetworkClient client(
      ClientSettings settings,
      MetadataUpdater metadata,
      HostResolver resolver,
      int timeoutMs,
      Metrics metrics,
      LogContext log) {
    AdminClientConfig config = settings.config();
    return new NetworkClient(
        metadata,
        /* metadata= */ null,
        selector(
            settings,
            MAX_RECEIVE_BYTES,
            config.getLong(AdminClientConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG),
            metrics,
            log),
        String.valueOf(config.getString(AdminClientConfig.CLIENT_ID_CONFIG)),
        /* maxInFlightRequestsPerConnection= */ 1,
        BACKOFF_MS,
        BACKOFF_MS,
        BUFFER_BYTES,
        BUFFER_BYTES,
        /* defaultRequestTimeoutMs= */ timeoutMs,
        /* connectionSetupTimeoutMs= */ timeoutMs,
        /* connectionSetupTimeoutMaxMs= */ timeoutMs,
        Time.SYSTEM,
        /* discoverBrokerVersions= */ true,
        new ApiVersions(),
        /* throttleTimeSensor= */ null,
        log,
        resolver,
        /* clientTelemetrySender= */ null,
        /* rebootstrapTriggerMs= */ Long.MAX_VALUE,
        MetadataRecoveryStrategy.NONE,
        BootstrapConfiguration.DISABLED,
        /* metadataClusterCheckEnable= */ false);
  }

  /** Kafka offers no public way to give its admin client another network. */
  static Admin admin(ClientSettings settings, Map<String, Object> properties, List<Node> servers) {
    if (settings.tunnel().isEmpty()) {
      return Admin.create(properties);
    }
    AdminClientConfig config = new AdminClientConfig(properties);
    LogContext log = new LogContext("[admin] ");
    AdminMetadataManager metadata =
        new AdminMetadataManager(
            log,
            config.getLong(AdminClientConfig.RETRY_BACKOFF_MS_CONFIG),
            config.getLong(AdminClientConfig.METADATA_MAX_AGE_CONFIG),
            /* usingBootstrapControllers= */ false);
    metadata.update(
        org.apache.kafka.common.Cluster.bootstrap(
            servers.stream()
                .map(node -> InetSocketAddress.createUnresolved(node.host(), node.port()))
                .toList()),
        Time.SYSTEM.milliseconds());
    try {
      Method create =
          KafkaAdminClient.class.getDeclaredMethod(
              "createInternal",
              AdminClientConfig.class,
              AdminMetadataManager.class,
              KafkaClient.class,
              Time.class);
      create.setAccessible(true);
      return (Admin)
          create.invoke(
              null,
              config,
              metadata,
              client(settings, metadata.updater(), Network::unresolved, 30_000, new Metrics(), log),
              Time.SYSTEM);
    } catch (ReflectiveOperationException e) {
      throw new KafkaException(e);
    }
  }
}
