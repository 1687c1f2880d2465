package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterException.Kind;
import dev.kafkarecovery.cluster.ClusterException.Result;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.Tunnel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/**
 * Talks to brokers, each over a connection and a thread of its own: one that is silent, speaks
 * something else or has a host name that cannot be resolved holds up nobody but itself.
 *
 * <p>A deadline limits each broker's silence: see {@link LastHeard}.
 */
final class BrokerClient implements AutoCloseable {
  /** After so long without an answer another broker is asked the same. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private static final long PAUSE_MS = 250;

  /** How long a thread may take to hand over its result when the time is up. */
  private static final long GRACE_MS = 300;

  /** Some requests to one broker, each resting on the answers before. */
  interface Conversation<T> {
    T with(BrokerConnection broker) throws BrokerException, InterruptedException;
  }

  private static final class Peer {
    private final Node node;
    private final ExecutorService thread;
    private final LastHeard heard = new LastHeard();
    private @Nullable BrokerConnection connection;

    /** When the conversation under way began, by System.nanoTime; null without one. */
    private volatile @Nullable Long begun;

    /** When a conversation last succeeded, by System.nanoTime; null if none has. */
    private volatile @Nullable Long answered;

    Peer(Node node) {
      this.node = node;
      thread =
          Executors.newSingleThreadExecutor(task -> {
            Thread made = new Thread(task, "broker-" + address(node));
            made.setDaemon(true);
            // Logins load their classes by it. A thread of the JVM's common pool has another.
            made.setContextClassLoader(BrokerClient.class.getClassLoader());
            return made;
          });
    }
  }

  /** The answer to a conversation, which may have to wait for earlier ones with its broker. */
  static final class Pending<T> extends CompletableFuture<Observed<T>> {
    private final LastHeard heard;

    /** Whether another conversation was under way when this one was asked for. */
    private final boolean queued;

    private Pending(Peer peer) {
      heard = peer.heard;
      queued = peer.begun != null;
    }
  }

  private final ClientSettings settings;
  private final Map<String, Peer> peers = new HashMap<>();
  private List<Node> live = List.of();
  private Set<String> avoided = Set.of();

  /** The broker that answered last, of those that were asked one by one. */
  private Optional<Node> preferred = Optional.empty();

  private boolean closed;

  BrokerClient(ClientSettings settings) {
    this.settings = settings;
  }

  static String address(Node node) {
    return node.host() + ":" + node.port();
  }

  /** Whom to ask what any broker can answer, before the bootstrap addresses. */
  synchronized void live(List<Node> nodes) {
    live = List.copyOf(nodes);
  }

  /** Asks these brokers last from now on, even after the bootstrap addresses. */
  synchronized void avoid(Collection<Node> nodes) {
    avoided = nodes.stream().map(BrokerClient::address).collect(Collectors.toSet());
  }

  /** The same brokers, with the avoided ones at the end. */
  synchronized List<Node> reachableFirst(Collection<Node> nodes) {
    return nodes.stream()
        .sorted(Comparator.comparing(node -> avoided.contains(address(node))))
        .toList();
  }

  /**
   * Whether this address has answered, or is answering, since a moment of {@link System#nanoTime}.
   */
  synchronized boolean answeredSince(Node node, long nanoTime) {
    Peer peer = peers.get(address(node));
    if (peer == null) {
      return false;
    }
    Long answered = peer.answered;
    boolean answering = peer.begun != null && peer.heard.since(nanoTime);
    return answering || (answered != null && answered - nanoTime >= 0);
  }

  /** Begins a conversation as soon as the one before with this broker is over. */
  <T> Pending<T> ask(Node node, Conversation<T> conversation) {
    return ask(node, conversation, Deadline.after(Duration.ZERO));
  }

  /**
   * The same, again and again while the broker cannot be reached: it may be restarting.
   *
   * @param until when to give up
   */
  <T> Pending<T> ask(Node node, Conversation<T> conversation, Deadline until) {
    Peer peer;
    synchronized (this) {
      if (closed) {
        throw new ClusterException(Kind.CONNECTION, "the connection to the cluster was closed");
      }
      peer = peers.computeIfAbsent(address(node), key -> new Peer(node));
    }
    Pending<T> answer = new Pending<>(peer);
    Activity asker = Activity.current();
    try {
      peer.thread.execute(() -> asker.run(() -> converse(peer, conversation, until, answer)));
    } catch (RejectedExecutionException e) {
      answer.complete(Observed.unknown(Reason.FAILED, "the connection was closed"));
    }
    return answer;
  }

  private <T> void converse(
      Peer peer, Conversation<T> conversation, Deadline until, Pending<T> answer) {
    peer.begun = System.nanoTime();

    Observed<T> result = hold(peer, conversation);
    while (result.isUnknown(Reason.UNREACHABLE) && until.remainingMs() > PAUSE_MS && pause()) {
      result = hold(peer, conversation);
    }
    if (result.isKnown()) {
      peer.answered = System.nanoTime();
    }
    peer.begun = null;
    answer.complete(result);
  }

  /** The addresses of brokers that have owed an answer, and sent nothing, for longer than this. */
  synchronized Set<String> notResponding(Duration time) {
    Set<String> silent = new TreeSet<>();
    peers.forEach((address, peer) -> {
      Long begun = peer.begun;
      long since = System.nanoTime() - time.toNanos();
      if (begun != null && since - begun > 0 && !peer.heard.since(since)) {
        silent.add(address);
      }
    });
    return silent;
  }

  private static boolean pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }

  private <T> Observed<T> hold(Peer peer, Conversation<T> conversation) {
    try {
      if (peer.connection == null || !peer.connection.usable()) {
        close(peer);
        peer.connection = BrokerConnection.open(settings, peer.node, peer.heard);
      }
      return Observed.known(conversation.with(peer.connection));
    } catch (BrokerException e) {
      DebugLog.log("%s: %s: %s", address(peer.node), e.reason(), e.clause());
      return e.unknown();
    } catch (InterruptedException e) {
      return Observed.unknown(Reason.FAILED, "the connection was closed");
    } catch (RuntimeException | OutOfMemoryError e) {
      DebugLog.failure("an exchange with a broker", e);
      // An answer that breaks the protocol is this broker's fault.
      close(peer);
      return Observed.unknown(Reason.FAILED, "invalid response: " + e);
    }
  }

  private static void close(Peer peer) {
    if (peer.connection != null) {
      peer.connection.close();
      peer.connection = null;
    }
  }

  /** The answer, or that its broker was silent for as long as the deadline allows. */
  static <T> Observed<T> await(CompletableFuture<Observed<T>> answer, Deadline deadline)
      throws InterruptedException {
    List<LastHeard> brokers =
        answer instanceof Pending<?> pending ? List.of(pending.heard) : List.of();
    if (awaitWhileHeard(answer, brokers, deadline) || completes(answer, GRACE_MS)) {
      return answer.join();
    }
    return Observed.unknown(Reason.NOT_RESPONDING, "no response within " + deadline.allowedText());
  }

  /** False once the deadline has passed, and none of these brokers has renewed it. */
  private static boolean awaitWhileHeard(
      CompletableFuture<?> answer, List<LastHeard> brokers, Deadline deadline)
      throws InterruptedException {
    Deadline end = deadline;
    do {
      if (completes(answer, Math.max(1, Math.min(PAUSE_MS, end.remainingMs())))) {
        return true;
      }
      long before = end.nanoTime();
      for (LastHeard broker : brokers) {
        end = broker.renew(end);
      }
      if (end.nanoTime() != before) {
        // The bytes may belong to the conversation before the awaited one.
        Activity.current().alive();
      }
    } while (!end.passed());
    return false;
  }

  private static boolean completes(CompletableFuture<?> answer, long millis)
      throws InterruptedException {
    try {
      answer.get(millis, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("a request failed unexpectedly", e.getCause());
    }
  }

  /** Talks to all of these brokers at once, within one deadline, however often it takes. */
  <T> Map<Integer, Observed<T>> askAll(
      Map<Integer, Node> brokers, IntFunction<Conversation<T>> conversation, Deadline deadline)
      throws InterruptedException {
    Map<Integer, CompletableFuture<Observed<T>>> asked = new TreeMap<>();
    brokers.forEach((id, node) -> asked.put(id, ask(node, conversation.apply(id), deadline)));
    Map<Integer, Observed<T>> answers = new TreeMap<>();
    for (Map.Entry<Integer, CompletableFuture<Observed<T>>> entry : asked.entrySet()) {
      answers.put(entry.getKey(), await(entry.getValue(), deadline));
    }
    return answers;
  }

  /**
   * The answer of the first broker that gives one. The next is asked when one fails or is silent
   * for a while, so the conversation must not change the cluster.
   *
   * @throws ClusterException if none answers; names each with its reason
   */
  <T> T askAny(Conversation<T> conversation, Deadline deadline) throws InterruptedException {
    return askAny(candidates(), conversation, deadline);
  }

  /** The same of these brokers. */
  <T> T askAny(List<Node> candidates, Conversation<T> conversation, Deadline deadline)
      throws InterruptedException {
    return askAny(candidates, Duration.ZERO, conversation, deadline);
  }

  /** The same, where the first broker is the only one asked for at least {@code headStart}. */
  <T> T askAny(
      List<Node> candidates, Duration headStart, Conversation<T> conversation, Deadline deadline)
      throws InterruptedException {
    Map<String, Pending<T>> asked = new LinkedHashMap<>();
    Map<String, Observed.Unknown<T>> failures = new LinkedHashMap<>();
    for (Node node : candidates) {
      if (asked.containsKey(address(node))) {
        continue;
      }
      asked.put(address(node), ask(node, conversation));
      // However many are silent, each of the others has its turn before the deadline.
      Duration turn = deadline.remaining().dividedBy(candidates.size() + 1);
      if (node.equals(candidates.get(0)) && turn.compareTo(headStart) < 0) {
        turn = headStart;
      }
      Deadline patience = deadline.atMost(PATIENCE).atMost(turn);
      if (awaitAny(asked.values(), patience, /* alsoQueued= */ false)
          && first(asked, failures) instanceof Observed.Known<T> known) {
        return known.value();
      }
    }
    while (!asked.isEmpty() && awaitAny(asked.values(), deadline, /* alsoQueued= */ true)) {
      if (first(asked, failures) instanceof Observed.Known<T> known) {
        return known.value();
      }
    }
    asked
        .keySet()
        .forEach(address ->
            failures.put(
                address,
                new Observed.Unknown<>(
                    Reason.NOT_RESPONDING, "no response within " + deadline.allowedText())));
    throw nobody(failures);
  }

  /**
   * Waits until one of these conversations ends; false if their brokers are silent.
   *
   * @param alsoQueued whether to wait for a broker that is still answering an earlier conversation
   */
  private static <T> boolean awaitAny(
      Collection<Pending<T>> asked, Deadline deadline, boolean alsoQueued)
      throws InterruptedException {
    List<LastHeard> brokers = new ArrayList<>();
    for (Pending<T> pending : asked) {
      if (alsoQueued || !pending.queued) {
        brokers.add(pending.heard);
      }
    }
    return awaitWhileHeard(
        CompletableFuture.anyOf(asked.toArray(CompletableFuture[]::new)), brokers, deadline);
  }

  /** The first answer that has come; failures are taken out and remembered. */
  private <T> Observed<T> first(
      Map<String, Pending<T>> asked, Map<String, Observed.Unknown<T>> failures) {
    Observed<T> last = Observed.unknown(Reason.NOT_RESPONDING, "");
    for (String address : List.copyOf(asked.keySet())) {
      CompletableFuture<Observed<T>> future = asked.get(address);
      if (future != null && future.isDone()) {
        last = future.join();
        if (last.isKnown()) {
          prefer(peer(address).node);
          return last;
        }
        last.why().ifPresent(why -> failures.put(address, why));
        asked.remove(address);
      }
    }
    return last;
  }

  /** Whom to ask what any broker can answer, the one that answered last first. */
  synchronized List<Node> candidates() {
    Map<String, Node> byAddress = new LinkedHashMap<>();
    // Behind one bootstrap address there can be several brokers.
    preferred
        .flatMap(node ->
            live.stream().filter(listed -> address(listed).equals(address(node))).findFirst())
        .ifPresent(node -> byAddress.put(address(node), node));
    live.forEach(node -> byAddress.putIfAbsent(address(node), node));
    settings.bootstrapNodes().forEach(node -> byAddress.putIfAbsent(address(node), node));
    return reachableFirst(byAddress.values());
  }

  /** Asks this broker first from now on; true if it was the first before. */
  synchronized boolean prefer(Node node) {
    boolean same = preferred.filter(last -> address(last).equals(address(node))).isPresent();
    preferred = Optional.of(node);
    return same;
  }

  private synchronized Peer peer(String address) {
    return Optional.ofNullable(peers.get(address)).orElseThrow();
  }

  private <T> ClusterException nobody(Map<String, Observed.Unknown<T>> failures) {
    if (allFor(Reason.UNSUPPORTED, failures)) {
      return new ClusterException(
          Kind.CONNECTION,
          "Kafka 2.8 or newer is needed; %s runs an older one"
              .formatted(String.join(", ", failures.keySet())));
    }
    boolean refused = allFor(Reason.NOT_AUTHORIZED, failures);
    List<ClusterException.Attempt> attempts = new ArrayList<>();
    failures.forEach((address, why) -> attempts.add(attempt(address, why)));
    return new ClusterException(refused ? Kind.AUTHORIZATION : Kind.CONNECTION, attempts);
  }

  private ClusterException.Attempt attempt(String address, Observed.Unknown<?> why) {
    if (why.reason() == Reason.UNREACHABLE
        && tunnel().filter(tunnel -> tunnel.refused(address)).isPresent()) {
      return new ClusterException.Attempt(address, Result.REFUSED, "refuses connections");
    }
    Result result =
        switch (why.reason()) {
          case UNREACHABLE -> Result.NO_CONNECTION;
          case NOT_RESPONDING -> Result.NO_RESPONSE;
          case NOT_AUTHORIZED -> Result.LOGIN_REJECTED;
          default -> Result.FAILED;
        };
    return new ClusterException.Attempt(address, result, why.detail());
  }

  private static <T> boolean allFor(Reason reason, Map<String, Observed.Unknown<T>> failures) {
    return !failures.isEmpty()
        && failures.values().stream().allMatch(why -> why.reason() == reason);
  }

  @Override
  public synchronized void close() {
    closed = true;
    for (Peer peer : peers.values()) {
      // The connection belongs to the thread: it closes it when it is done.
      peer.thread.execute(() -> close(peer));
      peer.thread.shutdown();
    }
  }

  Optional<Tunnel> tunnel() {
    return settings.tunnel();
  }
}
