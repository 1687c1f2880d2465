package dev.kafkarecovery.fake;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * A cluster in memory that elects as KRaft's controller does. It can be changed behind the back of
 * whoever uses it, and be made to fail in the ways in which clusters do.
 */
public final class FakeCluster implements Cluster {
  public final Map<String, TopicPolicy> policies = new ConcurrentHashMap<>();
  public static final String ID = "fake-cluster";

  /** What only the reading right before an election fails to see. */
  public final List<MissingEvidence> missingWhenReadAgain = new ArrayList<>();

  private static final MissingEvidence NO_QUORUM =
      new MissingEvidence(MissingEvidence.Kind.CONTROLLER, "", "no majority");
  private int silentBroker = -1;
  private Controllers controllers =
      new Controllers(
          /* zooKeeper= */ false,
          100,
          1_000,
          List.of(new Controllers.Member(100, "", "", 0, /* following= */ true)),
          List.of());

  /** What is asked of a cluster. */
  public enum Call {
    SNAPSHOT,
    LEADERS,
    SERVED,
    REASSIGNMENTS,
    ORDER,
    ELECTION
  }

  /** Answers a read of a log. */
  public interface LogReader {
    Observed<LogChunk> read(TopicPartition partition, int broker, long offset, int maxBytes);
  }

  private record Scripted(Answer answer, boolean done) {}

  private record Change(Leadership before, long nanoTime) {}

  private final Clock clock;
  private final FakeTicker ticker = new FakeTicker();
  private final FakeRepairs repairs = new FakeRepairs(this);
  private final TreeMap<TopicPartition, PartitionState> partitions = new TreeMap<>();
  private final Map<TopicPartition, Change> changes = new HashMap<>();
  private final Set<Integer> frozen = new TreeSet<>();
  private final Set<Integer> unregistered = new TreeSet<>();
  private final Map<Call, Runnable> before = new EnumMap<>(Call.class);
  private final Map<Call, Deque<Scripted>> scripted = new EnumMap<>(Call.class);
  private final Map<TopicPartition, Answer> refused = new HashMap<>();
  private final List<Map<TopicPartition, List<Integer>>> orders = new ArrayList<>();
  private final List<Set<TopicPartition>> elections = new ArrayList<>();
  private AffectedClients dependents = AffectedClients.NONE;
  private UnaryOperator<PartitionState> verification = UnaryOperator.identity();
  private LogReader logs = (id, broker, offset, size) -> Observed.unknown(Reason.NO_REPLICA, "");
  private long controllerBack;
  private boolean denied;
  private Duration lag = Duration.ZERO;
  private String clusterId = ID;
  private int largestRequest = Integer.MAX_VALUE;

  private final FakeTopics topics = new FakeTopics();

  private int lostVoter = -1;

  public FakeCluster(Clock clock) {
    this.clock = clock;
  }

  // What the cluster is.

  public synchronized FakeCluster put(Partitions... added) {
    for (Partitions one : added) {
      PartitionState state = one.build();
      partitions.put(state.id(), state);
    }
    return this;
  }

  /** Takes over the ID and the partitions of a snapshot. */
  public synchronized void load(ClusterSnapshot snapshot) {
    clusterId = snapshot.clusterId();
    snapshot.partitions().forEach(state -> partitions.put(state.id(), state));
  }

  public synchronized void remove(TopicPartition id) {
    partitions.remove(id);
  }

  public synchronized PartitionState state(TopicPartition id) {
    return Optional.ofNullable(partitions.get(id)).orElseThrow();
  }

  /** Changes a partition, as the controller does, so that metadata may lag behind. */
  public synchronized void change(TopicPartition id, UnaryOperator<PartitionState> change) {
    PartitionState now = state(id);
    changes.put(id, new Change(leadership(now), ticker.nanoTime()));
    partitions.put(id, change.apply(now));
  }

  /** Gives a partition this leader, or none, in a new leader epoch. */
  public void lead(TopicPartition id, OptionalInt leader) {
    change(id, state -> led(state, leader));
  }

  public void reassign(TopicPartition id, Reassignment reassignment) {
    change(id, state -> state.withReassignment(Observed.known(reassignment)));
  }

  public void commit(AffectedClients known) {
    dependents = known;
  }

  public void logs(LogReader reader) {
    logs = reader;
  }

  // How it fails.

  /** The broker stays live in the metadata, can be elected, and answers nothing. */
  public synchronized void freeze(int broker) {
    frozen.add(broker);
  }

  public synchronized void thaw(int broker) {
    frozen.remove(broker);
  }

  /** Every replica of this broker is fenced. */
  public synchronized void fence(int broker) {
    partitions.replaceAll((id, state) ->
        state.withReplicas(
            state.replicas().stream()
                .map(one ->
                    one.broker() == broker
                        ? new Replica(
                            broker, Replica.State.FENCED, Observed.unknown(Reason.NOT_LIVE, ""))
                        : one)
                .toList()));
  }

  /** Runs before each call of this kind, as what happens in between. */
  public void before(Call call, Runnable event) {
    before.put(call, event);
  }

  /**
   * The next request of this kind is answered so for all its partitions.
   *
   * @param done whether it is carried out all the same
   */
  public void answer(Call call, Answer answer, boolean done) {
    scripted.computeIfAbsent(call, any -> new ArrayDeque<>()).add(new Scripted(answer, done));
  }

  /** Whatever is asked of the controller for this partition is refused. */
  public void refuse(TopicPartition id, String error) {
    refused.put(id, new Answer(Status.REFUSED, error, ""));
  }

  /** Larger requests are refused as too large. */
  public void largestRequest(int partitions) {
    largestRequest = partitions;
  }

  /** For so long the controller takes requests and does nothing. */
  public void silenceController(Duration time) {
    controllerBack = ticker.nanoTime() + time.toNanos();
  }

  /** For so long after each change the brokers' metadata shows the leader before it. */
  public void lagMetadata(Duration time) {
    lag = time;
  }

  // What was sent to it.

  /** The orders of all requests that change them, also of those that were refused. */
  public synchronized List<Map<TopicPartition, List<Integer>>> orders() {
    return List.copyOf(orders);
  }

  /** The partitions of all elections, also of those that were refused. */
  public synchronized List<Set<TopicPartition>> elections() {
    return List.copyOf(elections);
  }

  @Override
  public ClusterSnapshot snapshot(Targets targets, Duration timeLimit) {
    happen(Call.SNAPSHOT);
    synchronized (this) {
      List<PartitionState> seen =
          partitions.values().stream()
              .filter(state ->
                  targets.listed().map(ids -> ids.contains(state.id())).orElse(state.offline()))
              .map(this::seen)
              .map(
                  targets.disks() == Targets.Disks.VERIFIED
                      ? verification
                      : UnaryOperator.identity())
              .toList();
      List<MissingEvidence> gaps =
          new ArrayList<>(
              targets.disks() == Targets.Disks.READ_AGAIN ? missingWhenReadAgain : List.of());
      frozen.forEach(broker ->
          gaps.add(
              new MissingEvidence(
                  MissingEvidence.Kind.BROKER_LOGS, "" + broker, noAnswer(timeLimit))));
      if (lostVoter >= 0) {
        gaps.add(NO_QUORUM);
      }
      return Snapshots.of(clusterId, clock.instant(), brokers(), partitions.size(), seen, gaps)
          .withControllers(lostVoter >= 0 ? Optional.empty() : Optional.of(controllers));
    }
  }

  /** A log on a disk has damage that only a snapshot with a verification shows. */
  public synchronized void damage(TopicPartition id, int broker, long offset) {
    verification = state -> state.id().equals(id) ? state.damagedAt(broker, offset) : state;
  }

  /** The broker stays live in the metadata, and refuses connections. */
  public synchronized void silence(int broker) {
    silentBroker = broker;
  }

  /** What the quorum's leader reports. */
  public synchronized void controllers(Controllers active) {
    controllers = active;
  }

  /** This broker dies with the quorum, and so stays live in the metadata. */
  public synchronized void loseQuorumWith(int broker) {
    lostVoter = broker;
    repairs().gaps.add(NO_QUORUM);
  }

  @Override
  public String clusterId(Duration timeLimit) {
    return snapshot(Targets.of(Set.of()), timeLimit).clusterId();
  }

  private static String noAnswer(Duration timeLimit) {
    return "no response within %d ms".formatted(timeLimit.toMillis());
  }

  private PartitionState seen(PartitionState state) {
    return state.withReplicas(
        state.replicas().stream()
            .map(one ->
                frozen.contains(one.broker()) && one.online()
                    ? one.withLog(Observed.unknown(Reason.NOT_RESPONDING, "no answer"))
                    : one)
            .toList());
  }

  private List<Broker> brokers() {
    Map<Integer, Broker> brokers = new TreeMap<>();
    for (PartitionState state : partitions.values()) {
      for (Replica one : state.replicas()) {
        Broker.State of =
            switch (one.state()) {
              case ONLINE, LOG_DIR_OFFLINE -> Broker.State.LIVE;
              case FENCED -> Broker.State.FENCED;
              case NOT_REGISTERED -> Broker.State.NOT_REGISTERED;
              case NOT_LIVE, ON_DISK, ON_DISK_DAMAGED -> Broker.State.NOT_LIVE;
            };
        brokers.put(
            one.broker(),
            new Broker(
                one.broker(),
                "b" + one.broker(),
                9092,
                "",
                of,
                Optional.of(List.of(Partitions.LOG_DIR)).filter(any -> one.online()),
                Optional.empty(),
                Optional.empty()));
      }
    }
    for (int silent : List.of(lostVoter, silentBroker)) {
      brokers.computeIfPresent(
          silent, (id, one) -> one.with(new Broker.Unreachable("refused", List.of())));
    }
    return List.copyOf(brokers.values());
  }

  @Override
  public Map<TopicPartition, Leadership> leaders(Set<TopicPartition> ids, Duration timeLimit) {
    happen(Call.LEADERS);
    synchronized (this) {
      Map<TopicPartition, Leadership> leaders = new TreeMap<>();
      for (TopicPartition id : ids) {
        Change last = changes.get(id);
        if (last != null && ticker.nanoTime() - last.nanoTime() < lag.toNanos()) {
          leaders.put(id, last.before());
        } else if (partitions.containsKey(id)) {
          leaders.put(id, leadership(state(id)));
        }
      }
      return leaders;
    }
  }

  @Override
  public Map<TopicPartition, List<Integer>> lastKnownLeaders(
      List<PartitionHealth> offline, Duration timeLimit) {
    return offline(timeLimit).keySet().stream()
        .collect(Collectors.toMap(id -> id, id -> state(id).lastKnownElr()));
  }

  @Override
  public synchronized Map<TopicPartition, Integer> offline(Duration timeLimit) {
    return partitions.values().stream()
        .filter(PartitionState::offline)
        .collect(Collectors.toMap(PartitionState::id, PartitionState::leaderEpoch));
  }

  @Override
  public synchronized Set<TopicPartition> assignedTo(int broker, Duration timeLimit) {
    return partitions.values().stream()
        .filter(state -> state.replica(broker).isPresent())
        .map(PartitionState::id)
        .collect(Collectors.toSet());
  }

  @Override
  public boolean deniesChanges(Duration timeLimit) {
    return denied;
  }

  /** The user loses ALTER on the cluster. */
  public synchronized void denyChanges() {
    denied = true;
    partitions.keySet().forEach(id -> refuse(id, "CLUSTER_AUTHORIZATION_FAILED"));
  }

  private static Leadership leadership(PartitionState state) {
    return new Leadership(
        state.leader(), state.leaderEpoch(), state.assignment(), state.brokers(Replica::online));
  }

  @Override
  public Set<TopicPartition> served(Map<TopicPartition, Integer> leaders, Duration timeLimit) {
    happen(Call.SERVED);
    synchronized (this) {
      Set<TopicPartition> served = new TreeSet<>();
      leaders.forEach((id, leader) -> {
        PartitionState state = partitions.get(id);
        if (state != null
            && state.leader().equals(OptionalInt.of(leader))
            && !frozen.contains(leader)) {
          served.add(id);
        }
      });
      return served;
    }
  }

  @Override
  public Observed<Map<TopicPartition, Reassignment>> reassignments(
      Set<TopicPartition> ids, Duration timeLimit) throws InterruptedException {
    happen(Call.REASSIGNMENTS);
    long silence = controllerBack - ticker.nanoTime();
    ticker.sleep(Duration.ofNanos(Math.min(silence, timeLimit.toNanos())));
    if (silence > timeLimit.toNanos()) {
      return Observed.unknown(Reason.NOT_RESPONDING, noAnswer(timeLimit));
    }
    synchronized (this) {
      Map<TopicPartition, Reassignment> inFlight = new TreeMap<>();
      for (TopicPartition id : ids) {
        Optional.ofNullable(partitions.get(id))
            .flatMap(state -> state.reassignment().asOptional())
            .filter(Reassignment::inFlight)
            .ifPresent(one -> inFlight.put(id, one));
      }
      return Observed.known(inFlight);
    }
  }

  @Override
  public Map<TopicPartition, Answer> assign(Map<TopicPartition, List<Integer>> wanted)
      throws InterruptedException {
    return control(
        Call.ORDER,
        wanted.keySet(),
        () -> orders.add(Map.copyOf(wanted)),
        id -> {
          List<Integer> order = wanted.get(id);
          for (int broker : order) {
            if (state(id)
                .replica(broker)
                .filter(one -> one.is(Replica.Restriction.CORDONED))
                .isPresent()) {
              return new Answer(
                  Status.REFUSED,
                  "INVALID_REPLICA_ASSIGNMENT",
                  "includes broker %d, but all its log directories are cordoned."
                      .formatted(broker));
            }
            if (unregistered.contains(broker)) {
              return new Answer(
                  Status.REFUSED,
                  "INVALID_REPLICA_ASSIGNMENT",
                  "The manual partition assignment includes broker %d, but no such broker is registered."
                      .formatted(broker));
            }
          }
          change(id, state -> completed(movingTo(order, state)));
          repairs().assigned(state(id));
          return Answer.DONE;
        });
  }

  @Override
  public Map<TopicPartition, Answer> cancel(Set<TopicPartition> ids) {
    return ids.stream().collect(Collectors.toMap(id -> id, repairs::cancel));
  }

  /** From now on no assignment may name this broker. Its replicas look as before. */
  public synchronized void unregister(int broker) {
    unregistered.add(broker);
  }

  /** Completes a reassignment whose new replicas, or whose leader if there are none, are there. */
  private static PartitionState completed(PartitionState state) {
    Reassignment inFlight = state.reassignment().asOptional().orElseThrow();
    int leader = state.leader().orElse(-1);
    boolean ends =
        leader >= 0
            && !inFlight.removing().contains(leader)
            && (inFlight.adding().isEmpty() || inFlight.adding().contains(leader));
    return ends
        ? state
            .withReplicas(
                state.replicas().stream()
                    .filter(one -> !inFlight.removing().contains(one.broker()))
                    .toList())
            .withReassignment(Observed.known(Reassignment.NONE))
        : state;
  }

  /** New replicas are empty, and come first; the others stay until there is a leader. */
  private static PartitionState movingTo(List<Integer> wanted, PartitionState state) {
    ReplicaLog empty = new ReplicaLog(0, 0, List.of(), 0, OptionalLong.empty());
    List<Replica> replicas = new ArrayList<>();
    for (int broker : wanted) {
      replicas.add(
          state
              .replica(broker)
              .orElse(new Replica(broker, Replica.State.ONLINE, Observed.known(empty))));
    }
    List<Integer> adding = new ArrayList<>(wanted);
    adding.removeAll(state.assignment());
    List<Integer> removing = new ArrayList<>(state.assignment());
    removing.removeAll(wanted);
    removing.forEach(broker -> state.replica(broker).ifPresent(replicas::add));
    // The controller keeps each list of a reassignment in flight unless the request has its own.
    Reassignment old = state.reassignment().asOptional().orElse(Reassignment.NONE);
    return state
        .withReplicas(replicas)
        .withReassignment(
            Observed.known(
                new Reassignment(
                    adding.isEmpty() ? old.adding() : adding,
                    removing.isEmpty() ? old.removing() : removing)));
  }

  @Override
  public Map<TopicPartition, Answer> electUnclean(Set<TopicPartition> ids)
      throws InterruptedException {
    return control(Call.ELECTION, ids, () -> elections.add(Set.copyOf(ids)), this::elect);
  }

  private Answer elect(TopicPartition id) {
    PartitionState state = state(id);
    if (state.leader().isPresent()) {
      return new Answer(Status.NOT_NEEDED, "ELECTION_NOT_NEEDED", "");
    }
    OptionalInt chosen = chosen(state);
    if (chosen.isEmpty()) {
      return new Answer(Status.REFUSED, "ELIGIBLE_LEADERS_NOT_AVAILABLE", "");
    }
    lead(id, chosen);
    return Answer.DONE;
  }

  /** As PartitionChangeBuilder in Kafka's controller chooses in an unclean election. */
  private static OptionalInt chosen(PartitionState state) {
    List<Integer> online =
        state.replicas().stream().filter(Replica::online).map(Replica::broker).toList();
    List<Integer> elr = state.elr().asOptional().orElse(List.of());
    for (int broker : online) {
      if (state.isr().contains(broker) || elr.contains(broker)) {
        return OptionalInt.of(broker);
      }
    }
    if (state.isr().isEmpty()
        && elr.isEmpty()
        && state.lastKnownElr().size() == 1
        && online.containsAll(state.lastKnownElr())) {
      return OptionalInt.of(state.lastKnownElr().get(0));
    }
    return online.stream().mapToInt(Integer::intValue).findFirst();
  }

  private static PartitionState led(PartitionState state, OptionalInt leader) {
    return new PartitionState(
        state.id(),
        state.topicId(),
        leader,
        /* leaderHidden= */ false,
        state.leaderEpoch() + 1,
        state.replicas(),
        leader.isPresent() ? List.of(leader.getAsInt()) : state.isr(),
        state.elr().map(any -> List.of()),
        List.of(),
        state.reassignment());
  }

  private interface Act {
    Answer on(TopicPartition id);
  }

  private Map<TopicPartition, Answer> control(
      Call call, Set<TopicPartition> ids, Runnable remember, Act act) throws InterruptedException {
    happen(call);
    ticker.sleep(Duration.ofNanos(controllerBack - ticker.nanoTime()));
    synchronized (this) {
      remember.run();
      Optional<Scripted> script =
          Optional.ofNullable(scripted.getOrDefault(call, new ArrayDeque<>()).poll());
      Map<TopicPartition, Answer> answers = new TreeMap<>();
      for (TopicPartition id : ids) {
        Answer answer;
        if (ids.size() > largestRequest) {
          answer = new Answer(Status.TOO_LARGE, "POLICY_VIOLATION", "excessively large");
        } else if (!partitions.containsKey(id)) {
          answer = new Answer(Status.REFUSED, "UNKNOWN_TOPIC_OR_PARTITION", "");
        } else if (refused.containsKey(id)) {
          answer = refused.get(id);
        } else {
          answer = script.isEmpty() || script.get().done() ? act.on(id) : Answer.DONE;
        }
        answers.put(id, script.map(Scripted::answer).orElse(answer));
      }
      return answers;
    }
  }

  private void happen(Call call) {
    before.getOrDefault(call, () -> {}).run();
  }

  @Override
  public AffectedClients dependents(Collection<PartitionState> asked, Duration timeLimit) {
    return dependents;
  }

  @Override
  public Observed<LogChunk> readLog(
      TopicPartition partition,
      String topicId,
      int broker,
      long offset,
      int maxBytes,
      Duration timeLimit) {
    return logs.read(partition, broker, offset, maxBytes);
  }

  @Override
  public Map<String, TopicPolicy> topicPolicies() {
    return policies;
  }

  @Override
  public FakeTicker ticker() {
    return ticker;
  }

  @Override
  public FakeTopics topicClient() {
    return topics;
  }

  @Override
  public FakeTopics topicClient(Duration timeLimit) {
    return topics;
  }

  @Override
  public Set<String> notResponding(Duration time) {
    return Set.of();
  }

  @Override
  public void close() {}

  @Override
  public FakeRepairs repairs() {
    return repairs;
  }

  /** All partitions, without counting as a call. */
  synchronized ClusterSnapshot whole() {
    return Snapshots.of(
            clusterId,
            clock.instant(),
            brokers(),
            partitions.size(),
            partitions.values().stream().map(this::seen).toList(),
            List.of())
        .withControllers(lostVoter >= 0 ? Optional.empty() : Optional.of(controllers));
  }
}
