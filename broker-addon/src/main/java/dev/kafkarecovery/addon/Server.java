package dev.kafkarecovery.addon;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelBuilder;
import org.apache.kafka.common.network.ChannelBuilders;
import org.apache.kafka.common.network.KafkaChannel;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.network.ServerConnectionId;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * The add-on's port, on one thread, with TLS and SASL as Kafka's brokers have them. What clients
 * can make it keep in the broker's memory is bounded: few connections, small requests, one at a
 * time for each.
 */
final class Server {
  /** Also how long a new connection may wait: no thread more, and never many that wait. */
  private static final long POLL_MS = 50;

  private static final int SCRAM_ITERATIONS = 8_192;
  private static final long JOIN_MS = 5_000;

  private final Settings settings;
  private final Listener listener;
  private final Requests requests;
  private final ServerSocketChannel socket;
  private final ChannelBuilder channels;
  private final Metrics metrics = new Metrics();
  private final Selector selector;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final Thread thread = new Thread(this::run, "kafka-recovery-addon-network");
  private volatile boolean closing;
  private int index;

  /** When each connection began a login, request or response that it has not completed. */
  private final Map<String, Long> incompleteSince = new HashMap<>();

  private Server(
      Settings settings, Listener listener, Requests requests, ServerSocketChannel socket) {
    this.settings = settings;
    this.listener = listener;
    this.requests = requests;
    this.socket = socket;
    LogContext log = new LogContext("[recovery add-on] ");
    channels =
        ChannelBuilders.serverChannelBuilder(
            listener.name(),
            /* isInterBrokerListener= */ false,
            listener.protocol(),
            settings.kafka(),
            credentials(settings.scramPasswords()),
            new DelegationTokenCache(List.of()),
            Time.SYSTEM,
            log,
            throttleTimeMs -> new ApiVersionsResponse(requests.apiVersions()));
    selector =
        new Selector(
            settings.maxRequestBytes(),
            settings.maxIdleMs(),
            metrics,
            Time.SYSTEM,
            "recovery-addon",
            Map.of(),
            /* metricsPerConnection= */ false,
            /* recordTimePerConnection= */ false,
            channels,
            MemoryPool.NONE,
            log);
  }

  private static CredentialCache credentials(Map<String, String> passwords) {
    CredentialCache cache = new CredentialCache();
    for (ScramMechanism mechanism : ScramMechanism.values()) {
      CredentialCache.Cache<ScramCredential> users =
          cache.createCache(mechanism.mechanismName(), ScramCredential.class);
      try {
        ScramFormatter formatter = new ScramFormatter(mechanism);
        passwords.forEach((user, password) ->
            users.put(user, formatter.generateCredential(password, SCRAM_ITERATIONS)));
      } catch (NoSuchAlgorithmException e) {
        throw new KafkaException("this Java has no " + mechanism.mechanismName());
      }
    }
    return cache;
  }

  /** Opens the port and serves it. */
  static Server open(Settings settings, Listener listener, Requests requests) {
    try {
      ServerSocketChannel socket = ServerSocketChannel.open();
      try {
        socket.bind(listener.address()).configureBlocking(false);
        Server server = new Server(settings, listener, requests, socket);
        server.thread.setDaemon(true);
        server.thread.start();
        return server;
      } catch (IOException | RuntimeException e) {
        socket.close();
        throw e;
      }
    } catch (IOException e) {
      throw new AddOnException("it cannot listen on %s: %s".formatted(listener.address(), e));
    } catch (KafkaException e) {
      throw new AddOnException("ssl.* or sasl.* cannot be used: " + settings.explain(e));
    } catch (IllegalArgumentException e) {
      // The message quotes the value, in which there may be a password.
      throw new AddOnException("sasl.jaas.config is missing or malformed");
    }
  }

  private void run() {
    while (!closing) {
      try {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          task.run();
        }
        selector.poll(POLL_MS);
        List.copyOf(selector.completedReceives()).forEach(this::receive);
        selector.completedSends().forEach(sent -> unmute(sent.destinationId()));
        closeSlowClients();
        accept();
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        // Out of file descriptors, most likely: the broker needs them more.
        BrokerLog.say("its port has a problem: " + e);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
      }
    }
    selector.close();
    channels.close();
    metrics.close();
  }

  private void closeSlowClients() {
    long now = System.nanoTime();
    List<String> incomplete =
        selector.channels().stream()
            .filter(one ->
                !one.ready()
                    || one.hasSend()
                    || (one.currentReceive() != null
                        && !one.isMuted()
                        && one.currentReceive().bytesRead() > 0))
            .map(KafkaChannel::id)
            .toList();
    incompleteSince.keySet().retainAll(Set.copyOf(incomplete));
    for (String id : incomplete) {
      long since = incompleteSince.computeIfAbsent(id, any -> now);
      if (TimeUnit.NANOSECONDS.toMillis(now - since) > settings.slowClientMs()) {
        selector.close(id);
      }
    }
  }

  /** Kafka's clients renew a SASL login on the same connection (KIP-368). */
  private boolean beginsLogin(KafkaChannel channel, NetworkReceive received) throws IOException {
    return received.payload().getShort(0) == ApiKeys.SASL_HANDSHAKE.id
        && channel.maybeBeginServerReauthentication(received, System::nanoTime);
  }

  private void accept() throws IOException {
    for (SocketChannel client = socket.accept(); client != null; client = socket.accept()) {
      if (selector.channels().size() >= settings.maxConnections()) {
        // The one that is idle longest makes room.
        Optional.ofNullable(selector.lowestPriorityChannel())
            .ifPresent(channel -> selector.close(channel.id()));
      }
      client.configureBlocking(false);
      client.setOption(StandardSocketOptions.TCP_NODELAY, true);
      selector.register(
          ServerConnectionId.generateConnectionId(client.socket(), 0, index++), client);
    }
  }

  private void receive(NetworkReceive received) {
    String id = received.source();
    KafkaChannel channel = selector.channel(id);
    if (channel == null) {
      return;
    }
    try {
      if (beginsLogin(channel, received)) {
        return;
      }
      selector.mute(id);
      if (channel.serverAuthenticationSessionExpired(System.nanoTime())) {
        selector.close(id);
        return;
      }
      requests.answer(
          received.payload(),
          String.valueOf(channel.principal()),
          answer -> {
            tasks.add(() -> send(id, answer));
            selector.wakeup();
          });
    } catch (IOException | RuntimeException e) {
      BrokerLog.say("a request that is none of its own was closed unanswered");
      selector.close(id);
    }
  }

  private void send(String id, Optional<ByteBuffer> answer) {
    if (answer.isEmpty()) {
      selector.close(id);
    } else if (selector.channel(id) != null) {
      selector.send(new NetworkSend(id, ByteBufferSend.sizePrefixed(answer.get())));
    }
  }

  private void unmute(String id) {
    if (selector.channel(id) != null) {
      selector.unmute(id);
    }
  }

  /** Where it listens: {@code PROTOCOL://host:port}. */
  @Override
  public String toString() {
    return listener.name().value() + ":/" + socket.socket().getLocalSocketAddress();
  }

  void close() throws IOException, InterruptedException {
    closing = true;
    selector.wakeup();
    thread.join(JOIN_MS);
    socket.close();
  }
}
