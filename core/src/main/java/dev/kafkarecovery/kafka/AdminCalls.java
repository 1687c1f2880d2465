package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's admin client, created at its first use and again when the live brokers change. It never
 * learns of new brokers once all that it knows are down.
 */
final class AdminCalls implements AutoCloseable {
  private static final int CALL_LIMIT_MS = 30_000;

  private final ClientSettings settings;
  private final BrokerClient brokers;
  private @Nullable Admin admin;
  private Set<String> servers = Set.of();

  AdminCalls(ClientSettings settings, BrokerClient brokers) {
    this.settings = settings;
    this.brokers = brokers;
  }

  synchronized Admin admin() {
    List<Node> known = brokers.candidates();
    List<Node> live = known.stream().filter(node -> node.id() >= 0).toList();
    Set<String> addresses =
        (live.isEmpty() ? known : live)
            .stream()
                .map(node -> Utils.formatAddress(node.host(), node.port()))
                .collect(Collectors.toSet());
    if (admin != null && !addresses.equals(servers)) {
      // Another thread may still have a call under way.
      Admin old = admin;
      CompletableFuture.delayedExecutor(CALL_LIMIT_MS, TimeUnit.MILLISECONDS)
          .execute(() -> old.close(Duration.ZERO));
      admin = null;
    }
    if (admin == null) {
      servers = addresses;
      Map<String, Object> config = new HashMap<>(settings.config().originals());
      config.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, List.copyOf(addresses));
      // A frozen broker must leave time to ask another one.
      config.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, 4_000);
      config.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, CALL_LIMIT_MS);
      config.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
      try {
        admin = Network.admin(settings, config, live.isEmpty() ? known : live);
      } catch (KafkaException e) {
        throw new ClusterException(
            ClusterException.Kind.CONNECTION,
            "cannot create an admin client; --verbose shows the cause",
            settings.secrets().hide(e));
      }
    }
    return admin;
  }

  static int millis(Deadline deadline) {
    return (int) Math.max(1, deadline.remainingMs());
  }

  static <T> Observed<T> await(Future<T> future, Deadline deadline) throws InterruptedException {
    long start = System.nanoTime();
    Observed<T> result = get(future, deadline);
    if (DebugLog.enabled()) {
      String outcome = result.why().map(why -> why.reason().name()).orElse("answered");
      if (result instanceof Observed.Known<T> known && known.value() instanceof Answer answer) {
        outcome = answer.error();
      }
      DebugLog.log("admin call of %s: %d ms, %s", caller(), DebugLog.millisSince(start), outcome);
    }
    return result;
  }

  /** A future does not tell its request, so the log names the method that waits for it. */
  private static String caller() {
    return StackWalker.getInstance()
        .walk(frames ->
            frames
                .filter(frame -> !frame.getClassName().equals(AdminCalls.class.getName()))
                .findFirst()
                .map(frame -> frame.getFileName() + " " + frame.getMethodName())
                .orElse(""));
  }

  private static <T> Observed<T> get(Future<T> future, Deadline deadline)
      throws InterruptedException {
    try {
      // After the call's own timeout, so that partial results arrive.
      return Observed.known(future.get(deadline.remainingMs() + 500, TimeUnit.MILLISECONDS));
    } catch (TimeoutException e) {
      return Observed.unknown(
          Observed.Reason.NOT_RESPONDING, "no response within " + deadline.allowedText());
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      DebugLog.failure("an admin call", cause);
      return Observed.unknown(
          cause instanceof AuthorizationException
              ? Observed.Reason.NOT_AUTHORIZED
              : Observed.Reason.FAILED,
          describe(cause));
    }
  }

  /** The answer to a change that needs this permission. */
  static Answer answer(KafkaFuture<Void> change, String permission, Deadline deadline)
      throws InterruptedException {
    Observed<Answer> answer =
        await(
            change
                .toCompletionStage()
                .handle(
                    (done, failure) -> failure == null ? Answer.DONE : failed(failure, permission))
                .toCompletableFuture(),
            deadline);
    return answer.asOptional().orElseGet(() -> Answer.lost(answer.why().orElseThrow().detail()));
  }

  private static Answer failed(Throwable failure, String permission) {
    Throwable cause = Errors.maybeUnwrapException(failure);
    return ErrorCodes.ofBroker(
        Errors.forException(cause),
        cause instanceof AuthorizationException ? "missing " + permission : explanation(cause));
  }

  static String describe(Throwable failure) {
    return ErrorCodes.ofBroker(Errors.forException(failure), explanation(failure)).text();
  }

  /** Kafka's message, for the errors whose name says too little. */
  private static String explanation(Throwable failure) {
    return switch (Errors.forException(failure)) {
      case UNKNOWN_SERVER_ERROR, INVALID_CONFIG, INVALID_REQUEST, POLICY_VIOLATION ->
          String.valueOf(failure.getMessage());
      default -> "";
    };
  }

  static org.apache.kafka.common.TopicPartition toKafka(TopicPartition id) {
    return new org.apache.kafka.common.TopicPartition(id.topic(), id.partition());
  }

  @Override
  public synchronized void close() {
    if (admin != null) {
      admin.close(Duration.ZERO);
    }
  }
}
