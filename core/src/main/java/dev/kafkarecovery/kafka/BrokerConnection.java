package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.Tunnel;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.ClientRequest;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ManualMetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.NetworkClientUtils;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;

/**
 * A connection to one broker for plain protocol requests, one at a time. Not safe for use by
 * several threads at once.
 *
 * <p>Uses internal classes of kafka-clients, whose version is pinned: TLS and SASL come from the
 * same properties as the admin client's.
 */
final class BrokerConnection implements AutoCloseable {

  /** How soon an interrupt is noticed while connecting. */
  private static final long SLICE_MS = 100;

  /** How long one address of a host may stay silent while others are left to try. */
  private static final Duration ADDRESS_LIMIT = Duration.ofSeconds(5);

  private static final String STRANGER =
      " at the first request: it may require authentication or another security protocol";

  private final ClientSettings settings;
  private final Node node;
  private final Metrics metrics;
  private final NetworkClient client;
  private final LastHeard heard;
  private final OfflineLogs offlineLogs = new OfflineLogs();
  private final ForgottenEpochs forgottenEpochs = new ForgottenEpochs();

  /** The one of the host's addresses that is being tried or used. */
  private InetAddress[] current = {};

  private boolean connected;
  private boolean usable = true;
  private boolean answered;

  /**
   * Prepares a channel; connects to nothing yet.
   *
   * @throws BrokerException when the process can have no more of them
   */
  static BrokerConnection open(ClientSettings settings, Node node, LastHeard heard)
      throws BrokerException {
    Metrics metrics = new Metrics();
    try {
      return new BrokerConnection(settings, node, heard, metrics);
    } catch (KafkaException e) {
      metrics.close();
      throw new BrokerException(Reason.FAILED, "cannot connect: " + settings.secrets().explain(e));
    }
  }

  Node node() {
    return node;
  }

  private BrokerConnection(ClientSettings settings, Node node, LastHeard heard, Metrics metrics) {
    this.heard = heard;
    this.settings = settings;
    this.node = node;
    this.metrics = metrics;
    LogContext logContext = new LogContext("[connection to " + address() + "] ");
    // Deadlines end it. A busy broker that needs long for a login must not look like a closed port.
    client =
        Network.client(
            settings,
            new ManualMetadataUpdater(List.of(node)),
            host -> current,
            Integer.MAX_VALUE,
            metrics,
            logContext);
  }

  /**
   * False once something went wrong, or the broker closed the connection, as at its restart: then
   * it must be closed, not used again.
   */
  boolean usable() {
    if (!usable) {
      return false;
    }
    try {
      client.poll(0, Time.SYSTEM.milliseconds());
      return !client.connectionFailed(node);
    } catch (RuntimeException e) {
      return false;
    }
  }

  /** Connects, if it is not connected, including the exchange of versions and authentication. */
  void connect(Deadline deadline) throws BrokerException, InterruptedException {
    if (connected) {
      awaitReady(deadline);
      return;
    }
    List<InetAddress> addresses = settings.addresses(node.host());
    BrokerException failure =
        failed(Reason.UNREACHABLE, "cannot resolve the host name " + node.host());
    for (int tried = 0; tried < addresses.size(); tried++) {
      int left = addresses.size() - tried;
      current = new InetAddress[] {addresses.get(tried)};
      try {
        awaitReady(
            left == 1
                ? deadline
                : deadline
                    .atMost(ADDRESS_LIMIT)
                    .atMost(deadline.remaining().dividedBy(Math.min(left, 3))));
        connected = true;
        usable = true;
        return;
      } catch (BrokerException e) {
        if (e.reason() == Reason.NOT_AUTHORIZED) {
          throw e;
        }
        // A closed port says less than a silent broker or a strange answer.
        failure = failure.reason() == Reason.UNREACHABLE ? e : failure;
        client.close(node.idString());
      }
    }
    throw failure;
  }

  private void awaitReady(Deadline deadline) throws BrokerException, InterruptedException {
    boolean ready = false;
    try {
      do {
        ready =
            NetworkClientUtils.awaitReady(
                client, node, Time.SYSTEM, Math.min(SLICE_MS, deadline.remainingMs()));
      } while (!ready && !deadline.passed() && !Thread.currentThread().isInterrupted());
    } catch (AuthenticationException e) {
      throw failed(Reason.NOT_AUTHORIZED, LoginFault.clause(e, settings.secrets()) + hint());
    } catch (IOException e) {
      throw notConnected();
    } catch (OutOfMemoryError e) {
      // A login without TLS takes the first bytes of a TLS alert as the size of an answer.
      throw failed(
          Reason.FAILED,
          "%s sent an invalid SASL response, as a TLS listener would%s"
              .formatted(address(), hint()));
    } catch (RuntimeException e) {
      throw unreadable(e);
    } finally {
      usable &= ready;
    }
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    if (!ready) {
      throw failed(Reason.NOT_RESPONDING, "no response within " + deadline.allowedText());
    }
  }

  /** A login that was refused shows as a connection that failed, if the last look came late. */
  private BrokerException notConnected() {
    Optional<String> noWay =
        settings.tunnel().flatMap(tunnel -> tunnel.failure(node.host(), node.port()));
    if (noWay.isPresent()) {
      return failed(
          Reason.UNREACHABLE, "no connection to %s: %s".formatted(address(), noWay.get()));
    }
    AuthenticationException refused = client.authenticationException(node);
    return refused == null
        ? failed(
            Reason.UNREACHABLE,
            ("no connection to %s: nothing is listening there, or it uses another"
                    + " security protocol%s")
                .formatted(address(), hint()))
        : failed(Reason.NOT_AUTHORIZED, LoginFault.clause(refused, settings.secrets()) + hint());
  }

  /**
   * Sends a request and waits for its answer. Every byte of a response renews the deadline.
   *
   * @throws BrokerException when none came; the channel is not usable any more then, but for an
   *     unsupported request
   */
  <T extends AbstractResponse> T send(
      AbstractRequest.Builder<?> request, Class<T> type, Deadline deadline)
      throws BrokerException, InterruptedException {
    long start = System.nanoTime();
    try {
      T response = exchange(request, type, deadline);
      if (DebugLog.enabled()) {
        DebugLog.log(
            "%s to %s: %d ms, %s",
            request.apiKey().name, address(), DebugLog.millisSince(start), response.errorCounts());
      }
      return response;
    } catch (BrokerException e) {
      DebugLog.log(
          "%s to %s: %d ms, %s",
          request.apiKey().name, address(), DebugLog.millisSince(start), e.reason());
      throw e;
    }
  }

  private <T extends AbstractResponse> T exchange(
      AbstractRequest.Builder<?> request, Class<T> type, Deadline deadline)
      throws BrokerException, InterruptedException {
    connect(heard.renew(deadline));
    ClientRequest clientRequest =
        client.newClientRequest(
            node.idString(),
            request,
            Time.SYSTEM.milliseconds(),
            /* expectResponse= */ true,
            /* requestTimeoutMs= */ Integer.MAX_VALUE,
            response -> {});
    ClientResponse response;
    try {
      client.send(clientRequest, Time.SYSTEM.milliseconds());
      response = await(clientRequest, deadline);
    } catch (RuntimeException e) {
      throw unreadable(e);
    }
    if (response.versionMismatch() != null) {
      throw new BrokerException(
          Reason.UNSUPPORTED, "the broker does not support " + request.apiKey().name);
    }
    if (response.wasDisconnected() || !response.hasResponse()) {
      throw failed(
          Reason.UNREACHABLE,
          address() + " closed the connection" + (answered ? "" : STRANGER) + hint());
    }
    answered = true;
    return type.cast(response.responseBody());
  }

  private ClientResponse await(ClientRequest request, Deadline deadline)
      throws BrokerException, InterruptedException {
    while (!heard.renew(deadline).passed()) {
      long before = Network.bytesReceived(metrics);
      List<ClientResponse> responses =
          client.poll(heard.renew(deadline).remainingMs(), Time.SYSTEM.milliseconds());
      long received = Network.bytesReceived(metrics) - before;
      if (received > 0) {
        heard.note(deadline.ticker().nanoTime());
        Activity.current().received(received);
      }
      for (ClientResponse response : responses) {
        if (response.requestHeader().correlationId() == request.correlationId()) {
          return response;
        }
      }
      if (Thread.interrupted()) {
        usable = false;
        throw new InterruptedException();
      }
    }
    throw failed(Reason.NOT_RESPONDING, "no response within " + deadline.allowedText());
  }

  // Kafka's classes throw exceptions of many kinds at an answer that is none.
  private BrokerException unreadable(RuntimeException e) {
    DebugLog.failure("parsing a response", e);
    return failed(
        Reason.FAILED,
        "the response from %s cannot be parsed (%s)%s"
            .formatted(address(), e.getClass().getSimpleName(), hint()));
  }

  private BrokerException failed(Reason reason, String clause) {
    usable = false;
    return new BrokerException(reason, clause);
  }

  private String address() {
    return node.host() + ":" + node.port();
  }

  private String hint() {
    String login = settings.tunnel().map(Tunnel::loginHint).orElse("");
    return " (security.protocol is %s%s)"
        .formatted(settings.securityProtocol(), login.isEmpty() ? "" : "; " + login);
  }

  @Override
  public void close() {
    usable = false;
    client.close();
    metrics.close();
  }

  /** Sends ApiVersions again, so an answer also shows that the broker responds now. */
  ApiVersionsResponse requestVersions(Deadline deadline)
      throws BrokerException, InterruptedException {
    return send(new ApiVersionsRequest.Builder(), ApiVersionsResponse.class, deadline);
  }

  OfflineLogs offlineLogs() {
    return offlineLogs;
  }

  ForgottenEpochs forgottenEpochs() {
    return forgottenEpochs;
  }
}
