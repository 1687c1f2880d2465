package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import dev.kafkarecovery.cluster.ElectionTraces.Truncated;
import dev.kafkarecovery.cluster.RecordedElections;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StorageTraces;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The unclean elections and the truncations in the log of a broker or a controller. */
final class LoggedElections {

  /** A log that is followed for long must not fill the heap. */
  private static final int KEPT = 200_000;

  private static final String PARTITION = "([\\w.-]{1,249})-(\\d{1,9})";
  private static final Pattern UNCLEAN =
      Pattern.compile(
          "UNCLEAN partition change for " + PARTITION + " with topic ID ([\\w-]{22}): (.*)");
  private static final Pattern LEADER =
      Pattern.compile(
          "\\bleader: -?\\d+ -> (\\d{1,9})(, leaderRecoveryState: RECOVERED -> RECOVERING)?, leaderEpoch: (\\d{1,9})");
  private static final Pattern ZOOKEEPER =
      Pattern.compile(
          "Changed partition "
              + PARTITION
              + " from \\w+ to OnlinePartition with state LeaderAndIsr\\(leader=(\\d{1,9}), leaderEpoch=(\\d{1,9}),.*leaderRecoveryState=(\\w+)");
  private static final Pattern LOADED =
      Pattern.compile(
          "Completed load of Log\\(dir=(.*?), (?:topicId=([\\w-]{22}), )?topic=([\\w.-]+), partition=(\\d{1,9}),.*?logEndOffset=(\\d{1,18})");
  private static final Pattern DIVERGED =
      Pattern.compile(
          "Truncating partition "
              + PARTITION
              + " with \\w*TruncationState\\Woffset=(\\d{1,18}),.* due to leader epoch and offset .*leaderEpoch=(-?\\d{1,9})");
  private static final Pattern COMMITTED =
      Pattern.compile(
          "Truncating " + PARTITION + " to offset (\\d{1,18}) below high watermark (\\d{1,18})");
  private static final Pattern REGISTERED =
      Pattern.compile("establishing a new incarnation of broker (\\d{1,9})");
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  /** The steps of one truncation are logged within this many seconds. */
  private static final long SAME_TRUNCATION = 5;

  private record Loaded(String topicId, long end) {}

  private final RecordedElections elections = new RecordedElections();
  private final RecreatedLogs recreated = new RecreatedLogs();
  private final List<Truncated> truncations = new ArrayList<>();
  private final Map<TopicPartition, Loaded> loaded = new HashMap<>();

  /** The place of each partition's last truncation, since its log was loaded. */
  private final Map<TopicPartition, Integer> latest = new HashMap<>();

  /** With ZooKeeper, the leaders that were last logged as RECOVERING. */
  private final Map<TopicPartition, Integer> recovering = new HashMap<>();

  private Optional<Time> since = Optional.empty();

  /** Takes each line that is not a frame of a stack trace. */
  void take(LogLine line) {
    if (since.isEmpty()) {
      since = time(line);
    }
    if (elections.size() + truncations.size() >= KEPT) {
      return;
    }
    recreated.take(line);
    line.find("Completed load of", LOADED).ifPresent(this::loaded);
    line.find("UNCLEAN partition change", UNCLEAN).ifPresent(found -> unclean(found, line));
    line.find("establishing a new incarnation", REGISTERED)
        .ifPresent(found -> elections.registered(number(found, 1), time(line)));
    line.find("to OnlinePartition with state", ZOOKEEPER).ifPresent(found -> online(found, line));
    line.find("Truncating partition", DIVERGED)
        .ifPresent(
            found -> truncated(partition(found), number(found, 4), offset(found, 3), 0, line));
    line.find("below high watermark", COMMITTED)
        .ifPresent(found ->
            truncated(
                partition(found), ReplicaLog.NO_EPOCH, offset(found, 3), offset(found, 4), line));
  }

  private void loaded(MatchResult found) {
    TopicPartition id = new TopicPartition(found.group(3), number(found, 4));
    // A stray or future folder has the same partition, and another end.
    if (found.group(1).endsWith("/" + id)) {
      loaded.put(id, new Loaded(Objects.requireNonNullElse(found.group(2), ""), offset(found, 5)));
      latest.remove(id);
      recreated.loaded(id, found.group(1));
    }
  }

  /** Kafka logs some clean changes under the same words: only its list of differences tells. */
  private void unclean(MatchResult found, LogLine line) {
    String changes = found.group(4);
    Matcher elected = LEADER.matcher(changes);
    if (!elected.find()) {
      return;
    }
    int leader = number(elected, 1);
    List<Integer> inSync =
        ElectionTraces.lastInSync(
            before("isr", changes), before("elr", changes), before("lastKnownElr", changes));
    // The state stays RECOVERING until the ISR next changes, so a second election does not set it.
    boolean replacesIsr = changes.contains("isr: ") && !changes.contains("eplicas: ");
    if (!inSync.contains(leader) && (elected.group(2) != null || replacesIsr)) {
      elections.add(
          new Elected(
              partition(found),
              found.group(3),
              number(elected, 3),
              leader,
              inSync,
              List.of(),
              Optional.empty(),
              time(line),
              Source.LOG),
          before("lastKnownElr", changes));
    }
  }

  /** With ZooKeeper, a leader that restarts while it is alone in the ISR is still RECOVERING. */
  private void online(MatchResult found, LogLine line) {
    TopicPartition id = partition(found);
    int leader = number(found, 3);
    if (line.contains("from NewPartition")) {
      // The line has no topic ID, so only this shows that the topic was recreated.
      elections.forget(id);
    }
    if (!found.group(5).equals("RECOVERING")) {
      recovering.remove(id);
      return;
    }
    Integer before = recovering.put(id, leader);
    if (before == null || before != leader) {
      elections.add(
          new Elected(
              id,
              "",
              number(found, 4) - 1,
              leader,
              before == null ? List.of() : List.of(before),
              List.of(),
              Optional.empty(),
              time(line),
              Source.LOG),
          List.of());
    }
  }

  /** The old value of a list of brokers, as in {@code isr: [3] -> [2]}. */
  private static List<Integer> before(String field, String changes) {
    Matcher list = Pattern.compile("\\b" + field + ": \\[([\\d, ]*)] ->").matcher(changes);
    return list.find()
        ? NUMBER.matcher(list.group(1)).results().map(match -> number(match, 0)).toList()
        : List.of();
  }

  /** A follower can go back in several steps, and logs up to two lines for each. */
  private void truncated(
      TopicPartition id, int epoch, long from, long highWatermark, LogLine line) {
    Optional<Time> at = time(line);
    Integer index = latest.get(id);
    if (index != null && continues(truncations.get(index), from, at)) {
      Truncated first = truncations.get(index);
      long committed =
          Math.max(first.committed() > first.from() ? first.committed() : from, highWatermark);
      truncations.set(
          index,
          new Truncated(
              id,
              first.topicId(),
              ElectionTraces.NO_NODE,
              Math.max(epoch, first.epoch()),
              from,
              Math.max(first.to(), committed),
              committed,
              first.at()));
      return;
    }
    Loaded log = Objects.requireNonNullElse(loaded.remove(id), new Loaded("", 0));
    long committed = Math.max(from, highWatermark);
    latest.put(id, truncations.size());
    truncations.add(
        new Truncated(
            id,
            log.topicId(),
            ElectionTraces.NO_NODE,
            epoch,
            from,
            Math.max(log.end(), committed),
            committed,
            at));
  }

  private static boolean continues(Truncated earlier, long from, Optional<Time> at) {
    boolean later =
        at.isPresent()
            && earlier.at().isPresent()
            && at.get()
                .instant()
                .isAfter(earlier.at().get().instant().plusSeconds(SAME_TRUNCATION));
    return from <= earlier.from() && !later;
  }

  /**
   * What was found so far.
   *
   * @param own whether all lines are this node's. If not, it is unknown who truncated what
   */
  ElectionTraces traces(int node, boolean own) {
    List<Truncated> removed = new ArrayList<>();
    for (Truncated truncation : own ? truncations : List.<Truncated>of()) {
      if (truncation.to() > truncation.from()) {
        removed.add(
            new Truncated(
                truncation.id(),
                truncation.topicId(),
                node,
                truncation.epoch(),
                truncation.from(),
                truncation.to(),
                truncation.committed(),
                truncation.at()));
      }
    }
    String problem = "";
    if (!own && !truncations.isEmpty()) {
      problem = "it has lines of other nodes, so its truncations were left out";
    } else if (elections.size() + truncations.size() >= KEPT) {
      problem = "it has too many elections and truncations";
    }
    return new ElectionTraces(
        elections.toList(),
        removed,
        List.of(new Searched(Source.LOG, node, since, Optional.empty(), problem)),
        Set.of(),
        own ? recreated.traces(node) : StorageTraces.NONE);
  }

  private static Optional<Time> time(LogLine line) {
    return LogTime.in(line.text())
        .map(
            time -> new Time(Instant.ofEpochMilli(Math.round(time.second() * 1000)), time.zoned()));
  }

  private static TopicPartition partition(MatchResult found) {
    return new TopicPartition(found.group(1), number(found, 2));
  }

  private static int number(MatchResult found, int group) {
    return Integer.parseInt(found.group(group));
  }

  private static long offset(MatchResult found, int group) {
    return Long.parseLong(found.group(group));
  }
}
