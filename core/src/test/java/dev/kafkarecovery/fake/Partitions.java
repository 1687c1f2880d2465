package dev.kafkarecovery.fake;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/**
 * Builds offline partitions for tests: the replicas in assignment order, then who was in sync.
 *
 * <p>A log is written as its leader epochs, each with the offset after its last record: {@code
 * "0:100 2:120"} holds 100 offsets of epoch 0, then 20 of epoch 2.
 */
public final class Partitions {
  public static final LogDirectory LOG_DIR =
      new LogDirectory(
          "/data/kafka", false, false, OptionalLong.of(100L << 30), OptionalLong.of(60L << 30));

  private static final long DEFAULT = Long.MAX_VALUE;
  private static final long SOME_TIME_MS = 1_796_000_000_000L;

  private final TopicPartition id;
  private final List<Replica> replicas = new ArrayList<>();
  private String topicId;
  private OptionalInt leader = OptionalInt.empty();
  private boolean leaderHidden;
  private int idleEpochs;
  private List<Integer> isr = List.of();
  private Observed<List<Integer>> elr = Observed.known(List.of());
  private List<Integer> lastKnownElr = List.of();
  private Reassignment reassignment = Reassignment.NONE;

  private Partitions(TopicPartition id) {
    this.id = id;
    topicId(id.topic());
  }

  public static Partitions partition(String topic, int partition) {
    return new Partitions(new TopicPartition(topic, partition));
  }

  /** An online replica with this log; without epochs nothing was ever written to it. */
  public Partitions alive(int broker, String epochs) {
    return alive(broker, 0, epochs);
  }

  /** An online replica whose records before the start were deleted; all of them without epochs. */
  public Partitions alive(int broker, long start, String epochs) {
    return replica(broker, Replica.State.ONLINE, Observed.known(log(start, epochs)));
  }

  /** A replica whose broker loads its logs and tells what this one holds. */
  public Partitions starting(int broker, String epochs) {
    return replica(broker, Replica.State.FENCED, Observed.known(log(0, epochs)));
  }

  /** A replica whose broker is stopped, and whose disk is read. */
  public Partitions onDisk(int broker, String epochs) {
    return onDisk(broker, 0, epochs);
  }

  public Partitions onDisk(int broker, long start, String epochs) {
    return replica(broker, Replica.State.ON_DISK, Observed.known(log(start, epochs)));
  }

  /** The same where the disk shows that the broker was merely killed. */
  public Partitions killed(int broker, String epochs) {
    return onDisk(broker, epochs)
        .with(replica ->
            replica.withStorage(
                replica
                    .storage()
                    .map(place ->
                        place.onDisk(
                            OptionalLong.empty(),
                            new Replica.Dated(0, 0),
                            /* clean= */ false,
                            OptionalLong.of(SOME_TIME_MS)))));
  }

  /** The same where the log is a stray one, which Kafka would not load. */
  public Partitions stray(int broker, String epochs) {
    Replica.Storage storage =
        new Replica.Storage(
            "/d",
            1,
            Optional.of("a stray"),
            Optional.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            OptionalLong.empty(),
            Optional.empty(),
            Optional.empty());
    return onDisk(broker, epochs).with(replica -> replica.withStorage(Optional.of(storage)));
  }

  /** As if the controller had made so many dead brokers the leader after the last write. */
  public Partitions passedOn(int times) {
    idleEpochs = times;
    return this;
  }

  /** The same with a damaged log. */
  public Partitions damagedDisk(int broker, String epochs) {
    return replica(broker, Replica.State.ON_DISK_DAMAGED, Observed.known(log(0, epochs)));
  }

  /** An online replica whose broker does not answer. */
  public Partitions frozen(int broker) {
    return replica(
        broker,
        Replica.State.ONLINE,
        Observed.unknown(Reason.NOT_RESPONDING, "no response within 30 s"));
  }

  /** A replica whose broker is fenced. */
  public Partitions dead(int broker) {
    return replica(broker, Replica.State.FENCED, Observed.unknown(Reason.NOT_LIVE, ""));
  }

  /** A replica whose broker is not registered. */
  public Partitions gone(int broker) {
    return replica(broker, Replica.State.NOT_REGISTERED, Observed.unknown(Reason.NOT_LIVE, ""));
  }

  /** An online broker without a replica, as after its disk was replaced. */
  public Partitions missing(int broker) {
    return replica(broker, Replica.State.ONLINE, Observed.unknown(Reason.NO_REPLICA, ""));
  }

  public Partitions replica(int broker, Replica.State state, Observed<ReplicaLog> log) {
    replicas.add(
        new Replica(broker, state, log)
            .withStorage(
                log.asOptional()
                    .map(known ->
                        new Replica.Storage(
                            LOG_DIR.path(), 100 * (known.endOffset() - known.startOffset())))));
    return this;
  }

  /** What a replica knows to be committed; else all that each in-sync replica has. */
  public Partitions highWatermark(int broker, long offset) {
    replicas.replaceAll(
        one -> one.broker() == broker ? one.withLog(one.log().map(log -> with(log, offset))) : one);
    return this;
  }

  public Partitions leader(int broker) {
    leader = OptionalInt.of(broker);
    return this;
  }

  public Partitions leaderHidden() {
    leaderHidden = true;
    return this;
  }

  public Partitions isr(Integer... brokers) {
    isr = List.of(brokers);
    return this;
  }

  public Partitions elr(Integer... brokers) {
    elr = Observed.known(List.of(brokers));
    return this;
  }

  public Partitions lastKnownElr(Integer... brokers) {
    lastKnownElr = List.of(brokers);
    return this;
  }

  /** As on a cluster without KIP-966. */
  public Partitions noElr() {
    elr = Observed.unknown(Reason.UNSUPPORTED, "the ELR is not reported");
    return this;
  }

  public Partitions reassigning(List<Integer> adding, List<Integer> removing) {
    reassignment = new Reassignment(adding, removing);
    return this;
  }

  /** As if another topic of this name had been made. */
  public Partitions topicId(String seed) {
    byte[] bytes = Arrays.copyOf(seed.getBytes(StandardCharsets.UTF_8), 16);
    topicId = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    return this;
  }

  public PartitionState build() {
    List<ReplicaLog> logs =
        replicas.stream().flatMap(one -> one.log().asOptional().stream()).toList();
    List<Integer> epochs =
        logs.stream()
            .flatMap(log -> log.epochs().stream())
            .map(EpochEnd::epoch)
            .distinct()
            .toList();
    PartitionState state =
        new PartitionState(
            id,
            topicId,
            leader,
            leaderHidden,
            // Losing the leader began an epoch of its own.
            epochs.stream().mapToInt(epoch -> epoch + 1).max().orElse(1) + idleEpochs,
            replicas,
            isr,
            elr,
            lastKnownElr,
            Observed.known(reassignment));
    long committed =
        replicas.stream()
            .filter(one -> state.inSync(one.broker()))
            .flatMap(one -> one.log().asOptional().stream())
            .mapToLong(ReplicaLog::endOffset)
            .min()
            .orElse(DEFAULT);
    return state.withReplicas(
        replicas.stream()
            .map(one -> one.withLog(one.log().map(log -> complete(log, epochs, committed))))
            .toList());
  }

  /** A broker that is asked for an epoch below all of a log answers with the start of the log. */
  private static ReplicaLog complete(ReplicaLog log, List<Integer> asked, long committed) {
    List<EpochEnd> epochs = new ArrayList<>(log.epochs());
    int first = epochs.isEmpty() ? 0 : epochs.get(epochs.size() - 1).epoch();
    asked.stream()
        .filter(epoch -> epoch < first)
        .sorted(Comparator.reverseOrder())
        .forEach(epoch -> epochs.add(new EpochEnd(epoch, log.startOffset())));
    return with(
        log.withEpochs(epochs),
        log.highWatermark() == DEFAULT
            ? Math.min(log.endOffset(), committed)
            : log.highWatermark());
  }

  private static ReplicaLog with(ReplicaLog log, long highWatermark) {
    return new ReplicaLog(
        log.startOffset(),
        log.endOffset(),
        log.epochs(),
        highWatermark,
        log.lastTimestampMs(),
        log.localStartOffset(),
        log.sparse(),
        log.epochsLost(),
        log.mayBePurgedBefore(),
        log.mayBeCleanedBefore());
  }

  /** The log that these epochs make. */
  public static ReplicaLog log(long start, String text) {
    List<EpochEnd> epochs = new ArrayList<>();
    for (String epoch : text.isEmpty() ? new String[0] : text.split(" ")) {
      String[] parts = epoch.split(":");
      epochs.add(0, new EpochEnd(Integer.parseInt(parts[0]), Long.parseLong(parts[1])));
    }
    long end = epochs.isEmpty() ? start : epochs.get(0).endOffset();
    return new ReplicaLog(
        start,
        end,
        epochs,
        DEFAULT,
        epochs.isEmpty() ? OptionalLong.empty() : OptionalLong.of(SOME_TIME_MS + end));
  }

  /** A stopped broker whose supplied disk has no log of the partition, for this reason. */
  public Partitions notOnDisk(int broker, Reason reason) {
    return replica(broker, Replica.State.FENCED, Observed.unknown(reason, ""));
  }

  /** Sets the time of the last record of the replica that was added last. */
  public Partitions writtenAt(long timestampMs) {
    return with(replica ->
        replica.withLog(
            replica
                .log()
                .map(log ->
                    new ReplicaLog(
                        log.startOffset(),
                        log.endOffset(),
                        log.epochs(),
                        log.highWatermark(),
                        OptionalLong.of(timestampMs)))));
  }

  /** Changes the replica that was added last. */
  public Partitions with(UnaryOperator<Replica> change) {
    replicas.add(change.apply(replicas.remove(replicas.size() - 1)));
    return this;
  }

  /** A log directory that is in use. */
  public static LogDirectory directory(String path, long totalBytes, long usableBytes) {
    return new LogDirectory(
        path,
        /* offline= */ false,
        /* cordoned= */ false,
        OptionalLong.of(totalBytes),
        OptionalLong.of(usableBytes));
  }
}
