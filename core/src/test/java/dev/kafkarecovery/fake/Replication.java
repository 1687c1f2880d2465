package dev.kafkarecovery.fake;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.PartitionState;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.Tuple;

/**
 * The replicas of a partition, record by record, with the epoch caches that brokers keep beside
 * their logs. They lead, write and follow by turns, and truncate as Kafka's replica fetcher does.
 */
public final class Replication {
  /** What happens to a replica. */
  public enum Event {
    /** It is elected, whatever it holds. */
    LEAD,
    /** The leader writes. */
    WRITE,
    /** It follows the leader for some records. */
    FOLLOW,
    /** Its oldest records are deleted. */
    RETENTION,
    /** Its broker restarts, and forgets epochs without records. */
    RESTART,
    /** Its disk is replaced. */
    WIPE
  }

  /** An event, for one replica, of this size. */
  public record Step(Event event, int broker, int size) {}

  /** A record. An epoch has one leader, so that offset and epoch tell it from all others. */
  public record Entry(long offset, int epoch) {}

  /** The log of one replica. */
  public static final class Log {
    /** The epoch at each offset from 0 on, also of records that were deleted. */
    private final List<Integer> lineage = new ArrayList<>();

    private final TreeMap<Integer, Long> cache = new TreeMap<>();
    private long start;

    public long start() {
      return start;
    }

    public long end() {
      return lineage.size();
    }

    public Set<Entry> records() {
      return entries(start);
    }

    /** All that it ever held and was not truncated. */
    public Set<Entry> history() {
      return entries(0);
    }

    private Set<Entry> entries(long from) {
      Set<Entry> entries = new LinkedHashSet<>();
      for (long at = from; at < end(); at++) {
        entries.add(new Entry(at, lineage.get((int) at)));
      }
      return entries;
    }

    /** Starts an epoch at the log end, as a new leader does. */
    public void begin(int epoch) {
      while (!cache.isEmpty()
          && (cache.lastKey() >= epoch || cache.lastEntry().getValue() >= end())) {
        cache.pollLastEntry();
      }
      cache.put(epoch, end());
    }

    public void append(int epoch) {
      if (cache.isEmpty() || cache.lastKey() != epoch) {
        begin(epoch);
      }
      lineage.add(epoch);
    }

    public void truncate(long offset) {
      lineage.subList((int) Math.min(offset, end()), (int) end()).clear();
      cache.values().removeIf(begin -> begin >= offset);
      start = Math.min(start, end());
    }

    public void deleteBefore(long offset) {
      start = Math.max(start, Math.min(offset, end()));
      Integer first = null;
      while (!cache.isEmpty() && cache.firstEntry().getValue() <= start) {
        first = cache.pollFirstEntry().getKey();
      }
      if (first != null) {
        cache.put(first, start);
      }
    }

    /** What its broker answers: the largest epoch not above this one, and its end. */
    public Optional<EpochEnd> lookup(int epoch) {
      if (cache.isEmpty() || epoch > cache.lastKey()) {
        return Optional.empty();
      }
      Map.Entry<Integer, Long> next = cache.higherEntry(epoch);
      Integer floor = cache.floorKey(epoch);
      return Optional.of(
          new EpochEnd(floor == null ? epoch : floor, next == null ? end() : next.getValue()));
    }

    /** Forgets the epochs without records, as a broker does when it loads the log. */
    public void restart() {
      cache.values().removeIf(begin -> begin >= end());
    }

    /** The epoch cache: the first offset of each epoch, oldest first. */
    public Map<Integer, Long> epochStarts() {
      return new TreeMap<>(cache);
    }

    private Log copy() {
      Log copy = new Log();
      copy.lineage.addAll(lineage);
      copy.cache.putAll(cache);
      copy.start = start;
      return copy;
    }

    /** Truncates as a follower until it can fetch from the leader. */
    private void truncateFor(Log leader) {
      while (end() >= leader.start) {
        if (cache.isEmpty()) {
          truncate(leader.end());
          return;
        }
        int epoch = cache.lastKey();
        EpochEnd said = leader.lookup(epoch).orElseThrow();
        if (said.epoch() == epoch && said.endOffset() >= end()) {
          return;
        }
        EpochEnd own = lookup(said.epoch()).orElseThrow();
        truncate(
            own.epoch() == said.epoch()
                ? Math.min(own.endOffset(), said.endOffset())
                : own.endOffset());
      }
      lineage.clear();
      lineage.addAll(leader.lineage.subList(0, (int) leader.start));
      cache.clear();
      start = leader.start;
    }

    /** Truncates what the leader lacks, and then fetches at most so many records. */
    public void follow(Log leader, long most) {
      truncateFor(leader);
      for (long n = 0; n < most && end() < leader.end(); n++) {
        append(leader.lineage.get((int) end()));
      }
      deleteBefore(leader.start);
      // Of what was deleted nobody can tell any more that it ever was different.
      for (int at = 0; at < start; at++) {
        lineage.set(at, leader.lineage.get(at));
      }
    }
  }

  private final List<Step> steps;
  private final List<Log> logs = new ArrayList<>();
  private int leader;
  private int epoch;

  /** Replicas on the brokers 0, 1, ... after these events. */
  public Replication(int replicas, List<Step> steps) {
    this.steps = steps;
    for (int i = 0; i < replicas; i++) {
      logs.add(new Log());
    }
    lead(0);
    steps.forEach(this::happen);
  }

  private void lead(int broker) {
    leader = broker;
    epoch++;
    logs.get(broker).begin(epoch);
  }

  private void happen(Step step) {
    int broker = step.broker() % logs.size();
    Log log = logs.get(broker);
    switch (step.event()) {
      case LEAD -> lead(broker);
      case WRITE -> {
        for (int n = 0; n < step.size(); n++) {
          logs.get(leader).append(epoch);
        }
      }
      case FOLLOW -> {
        if (broker != leader) {
          log.follow(logs.get(leader), step.size());
        }
      }
      case RETENTION -> log.deleteBefore(log.start + step.size());
      case RESTART -> log.restart();
      case WIPE -> {
        log.lineage.clear();
        log.cache.clear();
        log.start = 0;
      }
    }
    if (broker == leader && (step.event() == Event.RESTART || step.event() == Event.WIPE)) {
      lead(leader);
    }
  }

  @Override
  public String toString() {
    return "%d replicas, %s".formatted(logs.size(), steps);
  }

  public List<Log> logs() {
    return logs;
  }

  /** The partition as it is seen when its leader has died, with the replicas in this order. */
  public PartitionState offline(List<Integer> order) {
    Partitions partition = Partitions.partition("t", 0);
    for (int broker : order) {
      TreeMap<Integer, Long> epochs = new TreeMap<>();
      logs.get(broker).records().forEach(one -> epochs.put(one.epoch(), one.offset() + 1));
      StringBuilder text = new StringBuilder();
      epochs.forEach((of, end) -> text.append(text.isEmpty() ? "" : " ").append(of + ":" + end));
      partition.alive(broker, logs.get(broker).start(), text.toString());
    }
    return partition.build();
  }

  /** The logs after this one was elected and all others have followed it. */
  public List<Log> elect(int broker) {
    Log elected = logs.get(broker).copy();
    elected.begin(epoch + 1);
    List<Log> after = new ArrayList<>();
    for (int i = 0; i < logs.size(); i++) {
      Log log = i == broker ? elected : logs.get(i).copy();
      if (i != broker) {
        log.follow(elected, Long.MAX_VALUE);
      }
      after.add(log);
    }
    return after;
  }

  /** The first offset that one replica truncates when it follows the other; its end for none. */
  public long truncation(int broker, int follower) {
    Log elected = logs.get(broker).copy();
    elected.begin(epoch + 1);
    Log log = logs.get(follower).copy();
    Set<Entry> removed = log.records();
    log.truncateFor(elected);
    removed.removeAll(log.records());
    return removed.stream().mapToLong(Entry::offset).min().orElse(logs.get(follower).end());
  }

  /** Up to four replicas with up to 40 events. */
  public static Arbitrary<Replication> histories() {
    Arbitrary<Event> events =
        Arbitraries.frequency(
            Tuple.of(4, Event.LEAD),
            Tuple.of(8, Event.WRITE),
            Tuple.of(8, Event.FOLLOW),
            Tuple.of(2, Event.RETENTION),
            Tuple.of(1, Event.RESTART),
            Tuple.of(1, Event.WIPE));
    Arbitrary<Integer> sizes = Arbitraries.integers().between(1, 9);
    Arbitrary<Step> steps =
        Combinators.combine(events, Arbitraries.integers().between(0, 3), sizes).as(Step::new);
    return Combinators.combine(Arbitraries.integers().between(2, 4), steps.list().ofMaxSize(40))
        .as(Replication::new);
  }
}
