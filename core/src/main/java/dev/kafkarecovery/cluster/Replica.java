package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A replica of a partition.
 *
 * @param state whether the controller could elect it
 * @param log what its log holds, or why that is unknown
 * @param storage where its broker keeps it; empty if unknown
 * @param restriction why a reassignment may not be able to name its broker
 * @param lastSeen an earlier reading in this outage, if the log is unknown now
 */
public record Replica(
    int broker,
    State state,
    Observed<ReplicaLog> log,
    Optional<Storage> storage,
    Optional<Restriction> restriction,
    Optional<LastSeen> lastSeen) {

  public Replica(int broker, State state, Observed<ReplicaLog> log) {
    this(broker, state, log, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /**
   * The log directory of a replica and the size of its local segments.
   *
   * @param notLoadable why its stopped broker would not load this log, although it can be read
   * @param flaws present if the log is on a disk and not plain
   * @param guessed present if nobody named the directory, and it may be an old copy
   * @param deletedTimestampMs the newest that was read among its records before a live replica's
   *     log start
   * @param closedCleanly present if its disk shows a clean shutdown after its last write
   * @param killedAtMs about when its broker was killed, if its disk rules out a power cut at that
   *     time
   * @param trimmed present if its log is shown to begin inside a segment, as after DeleteRecords
   * @param dated present if the log is on a disk
   */
  public record Storage(
      String logDir,
      long sizeBytes,
      Optional<String> notLoadable,
      Optional<List<LogFlaw>> flaws,
      Optional<Boolean> guessed,
      OptionalLong deletedTimestampMs,
      Optional<Boolean> closedCleanly,
      OptionalLong killedAtMs,
      Optional<Boolean> trimmed,
      Optional<Dated> dated) {

    public Storage asTrimmed() {
      return new Storage(
          logDir,
          sizeBytes,
          notLoadable,
          flaws,
          guessed,
          deletedTimestampMs,
          closedCleanly,
          killedAtMs,
          Optional.of(true),
          dated);
    }

    public Storage onDisk(
        OptionalLong deletedMs, Dated howFar, boolean clean, OptionalLong killedMs) {
      return new Storage(
          logDir,
          sizeBytes,
          notLoadable,
          flaws,
          guessed,
          deletedMs,
          clean ? Optional.of(true) : Optional.empty(),
          killedMs,
          trimmed,
          Optional.of(howFar));
    }

    public Storage(String logDir, long sizeBytes) {
      this(
          logDir,
          sizeBytes,
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          OptionalLong.empty(),
          Optional.empty(),
          OptionalLong.empty(),
          Optional.empty(),
          Optional.empty());
    }
  }

  /**
   * What limits the age of a disk's records.
   *
   * @param before no record before this offset is newer than {@link Storage#deletedTimestampMs}
   * @param writtenAtMs when its last segment was last written
   */
  public record Dated(long before, long writtenAtMs) {}

  /** Why the controller refuses, or may refuse, an assignment that names a broker. */
  public enum Restriction {
    UNREGISTERED,
    /** The broker is down, and the cluster does not tell whether it is still registered. */
    POSSIBLY_UNREGISTERED,
    /** All its log directories are cordoned. */
    CORDONED
  }

  /** Whether the controller could elect a replica, and if not, why. */
  public enum State {
    ONLINE,
    FENCED,
    NOT_REGISTERED,
    /** Fenced or not registered. Brokers before KIP-1073 do not say which. */
    NOT_LIVE,
    /** Its broker is live, and its log directory is offline. Its log may be read from there. */
    LOG_DIR_OFFLINE,
    /** Its broker is stopped or starting, and its log is read from the broker's disk. */
    ON_DISK,
    /** The same, but the log is damaged: it may have held more than can be read. */
    ON_DISK_DAMAGED
  }

  public boolean online() {
    return state == State.ONLINE;
  }

  /** Whether its records can be read. */
  public boolean readable() {
    return online() || onDisk();
  }

  /** Whether its log is read from a disk that no broker serves from. */
  public boolean onDisk() {
    return state == State.ON_DISK
        || state == State.ON_DISK_DAMAGED
        || (state == State.LOG_DIR_OFFLINE && log.isKnown());
  }

  /** Whether its disk may have held more than can be read. */
  public boolean damaged() {
    return state == State.ON_DISK_DAMAGED
        || (state == State.LOG_DIR_OFFLINE && flaws().stream().anyMatch(LogFlaw::seen));
  }

  public Replica withLog(Observed<ReplicaLog> newLog) {
    return withLog(state, newLog);
  }

  public Replica withLog(State newState, Observed<ReplicaLog> newLog) {
    return new Replica(
        broker,
        newState,
        newLog,
        storage,
        restriction,
        newLog.isKnown() ? Optional.empty() : lastSeen);
  }

  public Replica withStorage(Optional<Storage> newStorage) {
    return new Replica(broker, state, log, newStorage, restriction, lastSeen);
  }

  /** Whether it is live, and a verification has found that it lacks records. */
  public boolean hasHiddenFlaw() {
    return online() && !flaws().isEmpty();
  }

  /** Empty for a plain log. A live replica has only those that a verification has found. */
  public List<LogFlaw> flaws() {
    return storage.flatMap(Storage::flaws).orElse(List.of());
  }

  /** For a replica whose storage is known. */
  public Replica withFlaw(LogFlaw flaw) {
    List<LogFlaw> all = new ArrayList<>(flaws());
    all.add(flaw);
    return withFlaws(all);
  }

  /** For a replica whose storage is known. */
  public Replica withFlaws(List<LogFlaw> all) {
    Storage place = storage.orElseThrow();
    return withStorage(
        Optional.of(
            new Storage(
                place.logDir,
                place.sizeBytes,
                place.notLoadable,
                all.isEmpty() ? Optional.empty() : Optional.of(List.copyOf(all)),
                place.guessed,
                place.deletedTimestampMs,
                place.closedCleanly,
                place.killedAtMs,
                place.trimmed,
                place.dated)));
  }

  /** Whether its log was read from a directory that may be an old copy. */
  public boolean guessed() {
    return storage.flatMap(Storage::guessed).orElse(false);
  }

  /** Whether its log was read from a disk that its fenced broker may still write. */
  public boolean inUse() {
    return flaws().stream().anyMatch(flaw -> flaw.kind() == LogFlaw.Kind.IN_USE);
  }

  public Replica asGuessed() {
    return withStorage(
        storage.map(place ->
            new Storage(
                place.logDir(),
                place.sizeBytes(),
                place.notLoadable(),
                place.flaws(),
                Optional.of(true),
                place.deletedTimestampMs(),
                place.closedCleanly(),
                place.killedAtMs(),
                place.trimmed(),
                place.dated())));
  }

  public Replica withRestriction(Optional<Restriction> newRestriction) {
    return new Replica(broker, state, log, storage, newRestriction, lastSeen);
  }

  public boolean is(Restriction wanted) {
    return restriction.orElse(state == State.NOT_REGISTERED ? Restriction.UNREGISTERED : null)
        == wanted;
  }

  public Replica withLastSeen(Optional<LastSeen> seen) {
    return new Replica(broker, state, log, storage, restriction, seen);
  }

  /** The log as it is, or else as it was last seen. */
  public Optional<ReplicaLog> latestLog() {
    return lastSeen.isPresent() ? lastSeen.map(LastSeen::log) : log.asOptional();
  }

  /** Whether its broker is live in the metadata, and does not answer. */
  public boolean silent() {
    return log.isUnknown(Observed.Reason.NOT_RESPONDING)
        || log.isUnknown(Observed.Reason.UNREACHABLE);
  }
}
