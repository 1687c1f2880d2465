package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent.Restored;
import dev.kafkarecovery.journal.IncidentEvent.Saved;
import dev.kafkarecovery.journal.SalvageBalance.Gone;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SavedContent;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;

/** The salvage events of one partition, and what follows from them. */
final class PartitionLedger {
  private final TopicPartition id;
  private final Set<Saved> saved = new LinkedHashSet<>();

  /** Those saved since the partition last went offline. */
  private final Set<Saved> savedInOutage = new HashSet<>();

  /** Those of them whose broker then led with its whole log. */
  private final Set<Saved> kept = new HashSet<>();

  /** Newest first. */
  private final Deque<IncidentEvent.Accounted> accounts = new ArrayDeque<>();

  private final Set<String> directories = new LinkedHashSet<>();

  /** Brokers whose disks were compared with the leader in full. */
  private final Set<Integer> collected = new HashSet<>();

  /** The brokers that were compared since the partition last went offline. */
  private final Set<Integer> collectedInOutage = new HashSet<>();

  private final RemoteLedger remote = new RemoteLedger();
  private Optional<IncidentEvent.Untracked> untracked = Optional.empty();
  private int beforeElection;

  /** Who is to end this outage, or has, and where its log ended then. */
  private OptionalInt nextLeader = OptionalInt.empty();

  private OptionalLong leaderEnd = OptionalLong.empty();
  private boolean led;

  PartitionLedger(TopicPartition id) {
    this.id = id;
  }

  void add(Saved event) {
    saved.add(event);
    savedInOutage.add(event);

    directories.add(event.directory());
  }

  void add(IncidentEvent.Accounted event) {
    accounts.addFirst(event);
    directories.addAll(event.directories());
  }

  RemoteLedger remote() {
    return remote;
  }

  void add(IncidentEvent.Untracked event) {
    untracked = Optional.of(event);
  }

  /** Takes over the saved and restored records of a later incident. */
  void addAll(PartitionLedger later) {
    later.saved.forEach(this::add);
    later.accounts.descendingIterator().forEachRemaining(this::add);
    beforeElection = accounts.size() - later.accounts.size() + later.beforeElection;
  }

  /** The events that give the same statuses. */
  Stream<IncidentEvent> events() {
    List<IncidentEvent> oldestFirst = new ArrayList<>(saved);
    accounts.descendingIterator().forEachRemaining(oldestFirst::add);
    return oldestFirst.stream();
  }

  /** Whether these are records that were saved here. */
  boolean holds(StatusRange range) {
    return statuses().stream()
        .anyMatch(
            own ->
                own.fromOffset() < range.toOffset()
                    && range.fromOffset() < own.toOffset()
                    && (own.leaderEpoch() == range.leaderEpoch()
                        || own.leaderEpoch() == StatusLayers.ANY_EPOCH));
  }

  void add(Restored event) {
    add(
        new IncidentEvent.Accounted(
            id,
            event.topic(),
            List.of(),
            whole(RecordStatus.RESTORED, event.span()),
            /* running= */ false,
            Optional.empty(),
            Optional.empty()));
  }

  /** Whoever leads next may truncate what was kept so far. */
  void wentOffline() {
    savedInOutage.clear();
    collectedInOutage.clear();
    kept.clear();

    nextLeader = OptionalInt.empty();
    led = false;
  }

  void decided(int broker) {
    nextLeader = OptionalInt.of(broker);
    leaderEnd = OptionalLong.empty();
    led = false;
  }

  /** Journalled before an election, and after the return of any other leader. */
  void leaderEndsAt(long offset) {
    leaderEnd = OptionalLong.of(offset);
    keepWhatTheLeaderHas();
  }

  void ledBy(int broker) {
    if (!nextLeader.equals(OptionalInt.of(broker))) {
      decided(broker);
    }
    led = true;
    keepWhatTheLeaderHas();
  }

  /**
   * A broker that leads with the very log that was saved from its disk has truncated none of it.
   */
  private void keepWhatTheLeaderHas() {
    for (Saved event : savedInOutage) {
      if (led
          && nextLeader.equals(OptionalInt.of(event.span().broker()))
          && leaderEnd.equals(OptionalLong.of(end(event)))) {
        kept.add(event);
      }
    }
  }

  void returnedWhole(int broker) {
    remote.returnedWhole();
    savedInOutage.stream().filter(saved -> saved.span().broker() == broker).forEach(kept::add);
  }

  /** Another election may truncate what was restored so far. */
  void elected() {
    beforeElection = accounts.size();
  }

  /**
   * No salvage preceded that election, so what was restored is pending until a restore finds it.
   */
  void mayHaveLostRestored() {
    List<StatusRange> pending =
        restoredTo(id.topic()).stream()
            .map(range -> range.withStatus(RecordStatus.PENDING))
            .toList();
    if (!pending.isEmpty()) {
      add(
          new IncidentEvent.Accounted(
              id,
              id.topic(),
              List.of(),
              pending,
              /* running= */ false,
              Optional.empty(),
              Optional.empty()));
    }
    elected();
  }

  /** What was restored to a topic since the partition's last lossy election. */
  List<StatusRange> restoredSinceElection(String topic) {
    StatusLayers layers = new StatusLayers();
    accounts.stream()
        .limit(accounts.size() - beforeElection)
        .filter(accounted -> accounted.topic().equals(topic))
        .forEach(accounted -> layers.addBelow(accounted.statuses()));
    return layers.toList().stream()
        .filter(range -> range.status() == RecordStatus.RESTORED)
        .toList();
  }

  void collected(int broker) {
    collected.add(broker);
    collectedInOutage.add(broker);
  }

  /** These brokers may have records of a later outage, which their earlier saves lack. */
  void electedWithout(List<Integer> unread) {
    unread.stream()
        .filter(broker -> !collectedInOutage.contains(broker))
        .forEach(collected::remove);
  }

  /** The disks may have records of an outage that no run has seen. */
  void forgetCollected() {
    collected.clear();
    collectedInOutage.clear();
  }

  boolean isCollected(int broker) {
    return collected.contains(broker);
  }

  private static List<StatusRange> whole(RecordStatus status, RecordSpan span) {
    return List.of(
        new StatusRange(
            status,
            span.broker(),
            StatusLayers.ANY_EPOCH,
            span.fromOffset(),
            span.toOffset(),
            span.records(),
            /* mixed= */ false));
  }

  Set<String> directories() {
    return directories;
  }

  /** Without their details, which {@link #balance} sums up. */
  List<Saved> saved() {
    if (saved.isEmpty()) {
      return List.of();
    }
    return saved.stream()
        .filter(saved -> saved.span().records() > 0)
        .map(saved -> new Saved(saved.span(), saved.directory()))
        .distinct()
        .toList();
  }

  private StatusLayers accountsOf(String topic) {
    StatusLayers layers = new StatusLayers();
    accounts.stream()
        .filter(accounted -> accounted.topic().equals(topic))
        .forEach(accounted -> layers.addBelow(accounted.statuses()));
    return layers;
  }

  private List<StatusRange> restoredTo(String topic) {
    return accountsOf(topic).toList().stream()
        .filter(range -> range.status() == RecordStatus.RESTORED)
        .toList();
  }

  private List<String> targets() {
    Set<String> topics = new LinkedHashSet<>();
    accounts.forEach(account -> topics.add(account.topic()));
    return List.copyOf(topics);
  }

  List<Restored> restored() {
    List<Restored> restored = new ArrayList<>();
    for (String topic : targets()) {
      for (StatusRange range : restoredTo(topic)) {
        restored.add(new Restored(span(range), topic));
      }
    }
    return restored;
  }

  /** Write times are known only for whole saved ranges. */
  private RecordSpan span(StatusRange range) {
    return saved.stream()
        .map(Saved::span)
        .filter(
            span ->
                span.broker() == range.broker()
                    && span.fromOffset() == range.fromOffset()
                    && span.records() == range.records())
        .findFirst()
        .orElseGet(
            () ->
                new RecordSpan(
                    id,
                    range.broker(),
                    range.fromOffset(),
                    range.toOffset(),
                    range.records(),
                    Optional.empty(),
                    Optional.empty()));
  }

  List<StatusRange> statuses() {
    if (saved.isEmpty() && accounts.isEmpty()) {
      return List.of();
    }
    StatusLayers source = accountsOf(id.topic());
    StatusLayers layers = new StatusLayers();
    List<String> others = targets().stream().filter(topic -> !topic.equals(id.topic())).toList();
    if (!others.isEmpty()) {
      layers.addBelow(
          source.toList().stream()
              .filter(range -> range.status() != RecordStatus.PENDING)
              .toList());
      for (String topic : others) {
        layers.addBelow(
            restoredTo(topic).stream()
                .map(range -> range.withStatus(RecordStatus.COPIED))
                .toList());
      }
    }
    layers.addBelow(source.toList());
    for (String topic : others) {
      layers.addBelow(
          accountsOf(topic).toList().stream()
              .filter(range -> range.status() != RecordStatus.PENDING)
              .filter(range -> range.status() != RecordStatus.RESTORED)
              .toList());
    }
    // Copies of what the leader has kept are not lost. The longest replica knows best how
    // transactions ended.
    saved.stream()
        .sorted(
            Comparator.<Saved, Boolean>comparing(kept::contains)
                .thenComparingLong(PartitionLedger::end)
                .reversed())
        .forEach(saved -> layers.addBelow(statusesWhenSaved(saved)));
    return layers.toList();
  }

  private List<StatusRange> statusesWhenSaved(Saved saved) {
    List<StatusRange> statuses =
        saved
            .detail()
            .map(SavedContent.Detail::statuses)
            .orElseGet(
                () ->
                    whole(
                        id.internal() ? RecordStatus.INTERNAL : RecordStatus.PENDING,
                        saved.span()));
    return kept.contains(saved)
        ? statuses.stream().map(range -> range.withStatus(RecordStatus.NOT_TRUNCATED)).toList()
        : statuses;
  }

  private static long end(Saved saved) {
    return covered(saved).stream()
        .mapToLong(Offsets::to)
        .reduce(saved.span().toOffset(), Math::max);
  }

  static List<Offsets> covered(Saved saved) {
    return saved
        .detail()
        .map(SavedContent.Detail::covered)
        .orElseGet(() -> List.of(new Offsets(saved.span().fromOffset(), saved.span().toOffset())));
  }

  boolean savedInOutageFrom(int broker) {
    return savedInOutage.stream().anyMatch(event -> event.span().broker() == broker);
  }

  long savedInOutage(Offsets wanted) {
    List<Offsets> covered = new ArrayList<>();
    savedInOutage.forEach(event -> covered.addAll(covered(event)));
    return wanted.asSet().intersect(Offsets.setOf(covered)).size();
  }

  /**
   * @param savable the unsaved offsets that a stopped broker may still have
   */
  SalvageBalance balance(List<Outage> outages, List<LogTail> unsaved, List<Offsets> savable) {
    List<StatusRange> statuses = statuses();
    GoneOffsets offsets = new GoneOffsets(saved, statuses, collected, untracked().isPresent());
    // Where no disk was read, remote segments show how far the lost log reached at least.
    long remoteEnd = outages.size() == 1 ? remote.lostEnd(outages.get(0).leader()) : 0;
    List<Gone> gone = new ArrayList<>(offsets.byElections(outages, remoteEnd));
    Optional<IncidentEvent.Accounted> last = Optional.ofNullable(accounts.peekFirst());
    OptionalInt leader =
        outages.isEmpty() ? OptionalInt.empty() : outages.get(outages.size() - 1).leader();
    gone.addAll(offsets.uncounted(unsaved, outages, leader));
    long intact = 0;
    for (Offsets part : remote.intact(leader)) {
      intact += part.to() - part.from();
    }
    return new SalvageBalance(
        id.partition(),
        statuses,
        gone,
        interrupted(),
        last.flatMap(IncidentEvent.Accounted::stoppedBy),
        remote.open(leader),
        intact,
        untracked(),
        savable);
  }

  /** The directory whose unrestored records lead up to this offset. */
  Optional<String> directoryBefore(long offset) {
    for (Saved event : saved) {
      long from = event.span().fromOffset();
      boolean leadsUp = from < offset && offset <= end(event);
      if (leadsUp
          && statuses().stream()
              .anyMatch(
                  range ->
                      range.status() == RecordStatus.PENDING
                          && range.fromOffset() < offset
                          && from < range.toOffset())) {
        return Optional.of(event.directory());
      }
    }
    return Optional.empty();
  }

  /** The last directory in which these records were saved from their beginning. */
  Optional<String> directoryOf(StatusRange range) {
    return saved.stream()
        .filter(
            saved ->
                saved.span().broker() == range.broker()
                    && saved.span().fromOffset() < range.toOffset()
                    && range.fromOffset() < saved.span().toOffset())
        .reduce(
            (earlier, later) ->
                later.span().fromOffset()
                        > Math.max(range.fromOffset(), earlier.span().fromOffset())
                    ? earlier
                    : later)
        .map(Saved::directory)
        .or(() -> directories.stream().findFirst());
  }

  /** A run that could not read the target does not settle what a killed one wrote. */
  private boolean interrupted() {
    for (IncidentEvent.Accounted account : accounts) {
      if (account.running() || !account.statuses().isEmpty() || account.stoppedBy().isEmpty()) {
        return account.running();
      }
    }
    return false;
  }

  /** Empty once a later salvage or restore has accounted for the records. */
  Optional<IncidentEvent.Untracked> untracked() {
    return saved.isEmpty() && accounts.isEmpty() ? untracked : Optional.empty();
  }
}
