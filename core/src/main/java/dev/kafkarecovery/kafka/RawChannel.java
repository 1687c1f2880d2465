package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.ChannelState;
import org.apache.kafka.common.network.NetworkReceive;
import org.apache.kafka.common.network.NetworkSend;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.DataOutputStreamWritable;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * A connection for requests that Kafka's own clients do not know, one at a time. TLS and SASL come
 * from the client properties, as in {@link BrokerConnection}. Not safe for use by several threads.
 */
final class RawChannel implements AutoCloseable {
  private static final String PEER = "0";
  private static final int BUFFER_BYTES = 64 * 1024;

  /** Answers are far smaller, and "HTTP" read as a size is far greater. */
  private static final int MAX_RECEIVE_BYTES = 16 * 1024 * 1024;

  private static final int MAX_IDLE_MS = 600_000;

  /** How soon an interrupt and a passed deadline are noticed. */
  private static final long SLICE_MS = 100;

  private final Place place;
  private final ClientSettings settings;
  private final Deadline deadline;
  private final Metrics metrics;
  private final Selector selector;
  private int correlation;

  /**
   * Who is spoken to.
   *
   * @param who for sentences: {@code "the add-on at b3:9095"}
   */
  record Place(String who, String host, int port) {}

  /**
   * Connects and logs in.
   *
   * @param deadline for this and all that is asked afterwards
   * @throws BrokerException with a clause that says who and why
   */
  static RawChannel connect(ClientSettings settings, Place place, Deadline deadline)
      throws BrokerException, InterruptedException {
    Metrics metrics = new Metrics();
    RawChannel channel;
    try {
      channel = new RawChannel(settings, place, deadline, metrics);
    } catch (KafkaException e) {
      metrics.close();
      throw new BrokerException(Reason.FAILED, "cannot connect: " + settings.secrets().explain(e));
    }
    boolean ready = false;
    try {
      channel.connect();
      ready = true;
      return channel;
    } finally {
      if (!ready) {
        channel.close();
      }
    }
  }

  private RawChannel(ClientSettings settings, Place place, Deadline deadline, Metrics metrics) {
    this.settings = settings;
    this.place = place;
    this.deadline = deadline;
    this.metrics = metrics;
    LogContext log = new LogContext("[channel to %s] ".formatted(place.who()));
    selector = Network.selector(settings, MAX_RECEIVE_BYTES, MAX_IDLE_MS, metrics, log);
  }

  private void connect() throws BrokerException, InterruptedException {
    List<InetAddress> addresses = settings.addresses(place.host());
    if (addresses.isEmpty()) {
      throw failed(Reason.UNREACHABLE, "has a host name that cannot be resolved");
    }
    try {
      selector.connect(
          PEER, new InetSocketAddress(addresses.get(0), place.port()), BUFFER_BYTES, BUFFER_BYTES);
    } catch (IOException e) {
      throw failed(Reason.UNREACHABLE, "is unreachable");
    }
    // A machine that is gone answers nothing at all: that is not waited for as a slow one is.
    Deadline setup =
        deadline.atMost(
            Duration.ofMillis(
                settings
                    .config()
                    .getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG)));
    boolean connected = false;
    while (!selector.isChannelReady(PEER)) {
      poll(connected ? deadline : setup);
      connected |= selector.connected().contains(PEER);
    }
  }

  /** Reads an answer. */
  interface Answer<T> {
    T read(Readable body);
  }

  /**
   * Sends a request of version 0 in the flexible format, and reads its answer.
   *
   * @param body writes the request behind its header
   */
  <T> T ask(short key, Consumer<Writable> body, Answer<T> answer)
      throws BrokerException, InterruptedException {
    ByteBufferAccessor bytes = exchange(key, body);
    return readable(() -> {
      int tags = bytes.readUnsignedVarint();
      if (tags != 0) {
        throw new IllegalArgumentException("tagged fields in the header");
      }
      return answer.read(bytes);
    });
  }

  private interface Parse<T> {
    T now();
  }

  // Kafka's classes throw exceptions of many kinds at bytes that are no answer.
  private <T> T readable(Parse<T> parse) throws BrokerException {
    try {
      return parse.now();
    } catch (RuntimeException e) {
      DebugLog.failure("parsing an add-on's response", e);
      throw failed(
          Reason.FAILED,
          "sent a response that cannot be parsed (%s)".formatted(e.getClass().getSimpleName()));
    }
  }

  private ByteBufferAccessor exchange(short key, Consumer<Writable> body)
      throws BrokerException, InterruptedException {
    int id = ++correlation;
    selector.send(new NetworkSend(PEER, ByteBufferSend.sizePrefixed(frame(key, id, body))));
    while (selector.completedReceives().isEmpty()) {
      poll(deadline);
    }
    NetworkReceive received = selector.completedReceives().iterator().next();
    selector.clearCompletedReceives();
    ByteBufferAccessor answer = new ByteBufferAccessor(received.payload());
    if (readable(answer::readInt) != id) {
      throw failed(Reason.FAILED, "responded to a different request");
    }
    return answer;
  }

  private ByteBuffer frame(short key, int id, Consumer<Writable> body) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStreamWritable out = new DataOutputStreamWritable(new DataOutputStream(bytes));
    byte[] client =
        String.valueOf(settings.config().getString(AdminClientConfig.CLIENT_ID_CONFIG))
            .getBytes(StandardCharsets.UTF_8);
    out.writeShort(key);
    out.writeShort((short) 0);
    out.writeInt(id);
    out.writeShort((short) client.length);
    out.writeByteArray(client);
    out.writeUnsignedVarint(0);
    body.accept(out);
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  private void poll(Deadline limit) throws BrokerException, InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (limit.passed()) {
      throw failed(Reason.NOT_RESPONDING, "did not respond within " + limit.allowedText());
    }
    try {
      selector.poll(Math.min(SLICE_MS, limit.remainingMs()));
    } catch (IOException | RuntimeException e) {
      DebugLog.failure("reading from an add-on", e);
      throw failed(
          Reason.FAILED,
          "sent data that cannot be parsed (%s)%s".formatted(e.getClass().getSimpleName(), hint()));
    }
    ChannelState gone = selector.disconnected().get(PEER);
    if (gone != null) {
      throw lost(gone);
    }
  }

  private BrokerException lost(ChannelState state) {
    Optional<String> noWay =
        settings.tunnel().flatMap(tunnel -> tunnel.failure(place.host(), place.port()));
    if (noWay.isPresent()) {
      return failed(Reason.UNREACHABLE, "cannot be reached: " + noWay.get());
    }
    return switch (state.state()) {
      case NOT_CONNECTED ->
          failed(Reason.UNREACHABLE, "refuses connections: not started, or its broker is down");
      case AUTHENTICATION_FAILED ->
          failed(
              Reason.NOT_AUTHORIZED,
              "rejected the login: %s%s"
                  .formatted(LoginFault.clause(state.exception(), settings.secrets()), hint()));
      case AUTHENTICATE ->
          failed(Reason.FAILED, "closed the connection during authentication" + hint());
      case READY, EXPIRED, FAILED_SEND, LOCAL_CLOSE ->
          failed(Reason.FAILED, "closed the connection without responding" + hint());
    };
  }

  BrokerException failed(Reason reason, String clause) {
    return new BrokerException(reason, place.who() + " " + clause);
  }

  private String hint() {
    return " (security.protocol is " + settings.securityProtocol() + ")";
  }

  @Override
  public void close() {
    selector.close();
    metrics.close();
  }
}
