package dev.kafkarecovery.incident;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.common.TopicPartition;

/** Knows what the groups of a random incident have read, and so where each has to go on. */
final class RandomGroups {
  private record Group(boolean share, List<TopicPartition> partitions, Set<String> read) {}

  private final Lab lab;
  private final Map<String, Group> groups = new ConcurrentHashMap<>();
  private final Map<TopicPartition, List<List<LogBatch>>> replicas = new HashMap<>();
  private final Set<RepairChange.Reset> resets = new HashSet<>();

  private Set<Integer> live = Set.of();

  RandomGroups(Lab lab) {
    this.lab = lab;
  }

  /**
   * @param read the values that the group has read, now and later
   */
  void add(String name, boolean share, List<TopicPartition> partitions, Set<String> read) {
    groups.put(name, new Group(share, partitions, read));
  }

  /** Notes every replica's history, before elections truncate some. */
  void readReplicas(Set<Integer> up) {
    live = Set.copyOf(up);
    for (Group group : groups.values()) {
      for (TopicPartition id : group.partitions()) {
        replicas.computeIfAbsent(
            id,
            any ->
                RandomHistory.BROKERS.stream()
                    .map(broker -> lab.replicaBatches(broker, id.topic(), id.partition()))
                    .toList());
      }
    }
  }

  /** Notes that a repair is about to move a commit. */
  void proposed(RepairChange.Reset reset) {
    resets.add(reset);
  }

  int resets() {
    return resets.size();
  }

  /**
   * No commit is beyond the end of its log or past a record that its group has not read, and none
   * was rewound further than needed.
   *
   * @return the groups with a commit before the log start
   */
  Set<String> assertPositions(Admin admin, StockClients readers) throws Exception {
    var logs = readers.read(replicas.keySet().stream().collect(toMap(id -> id, id -> 0L)));
    Map<TopicPartition, Long> starts;
    Map<TopicPartition, Long> ends;
    try (var consumer = readers.consumer(Map.of())) {
      starts = consumer.beginningOffsets(logs.keySet());
      ends = consumer.endOffsets(logs.keySet());
    }
    Set<String> beforeStart = new TreeSet<>();
    for (String name : groups.keySet()) {
      for (var entry : commits(admin, name).entrySet()) {
        TopicPartition id = entry.getKey();
        long commit = entry.getValue();
        NavigableMap<Long, String> unread = new TreeMap<>(logs.get(id));
        unread.values().removeAll(groups.get(name).read());
        unread.keySet().removeIf(offset -> droppedUnseen(id, offset));
        long next = unread.isEmpty() ? ends.get(id) : unread.firstKey();
        assertThat(commit).as("%s skips nothing in %s", name, id).isLessThanOrEqualTo(next);
        // A transaction marker can lie between the last record that was read and the next one.
        Long lastRead = logs.get(id).lowerKey(next);
        long afterRead = lastRead == null ? starts.get(id) : lastRead + 1;
        for (RepairChange.Reset reset : resets) {
          if (reset.group().equals(name) && RandomHistory.kafka(reset.id()).equals(id)) {
            assertThat(commit)
                .as(
                    "the commit after %s, of all %s",
                    reset, resets.stream().filter(one -> one.id().equals(reset.id())).toList())
                .isGreaterThanOrEqualTo(Math.min(reset.from(), Math.min(afterRead, firstFork(id))));
          }
        }
        if (commit < starts.get(id)) {
          beforeStart.add(name);
        }
      }
    }
    return beforeStart;
  }

  Map<TopicPartition, Long> commits(Admin admin, String name) throws Exception {
    if (!groups.get(name).share()) {
      return new Topics(admin).committed(name);
    }
    Map<TopicPartition, Long> starts = new HashMap<>();
    if (admin.listGroups().all().get().stream().anyMatch(one -> one.groupId().equals(name))) {
      admin
          .listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()))
          .partitionsToOffsetInfo(name)
          .get()
          .forEach((id, info) -> {
            if (info != null && info.startOffset() >= 0) {
              starts.put(id, info.startOffset());
            }
          });
    }
    return starts;
  }

  /**
   * The first offset at which two replicas had different records. A commit without a true leader
   * epoch does not tell which of them was read, so a rewind to there is needed.
   */
  private long firstFork(TopicPartition id) {
    Map<Long, Integer> epochs = new HashMap<>();
    List<Long> forks = new ArrayList<>(List.of(Long.MAX_VALUE));
    for (List<LogBatch> replica : replicas.get(id)) {
      for (LogBatch batch : replica) {
        if (epochs.computeIfAbsent(batch.baseOffset(), any -> batch.leaderEpoch())
            != batch.leaderEpoch()) {
          forks.add(batch.baseOffset());
        }
      }
    }
    return forks.stream().min(Long::compare).orElseThrow();
  }

  /**
   * Whether a live replica kept a record at this offset that a later leader had dropped, and only
   * brokers that are down show that. The product cannot know it (docs/reference/repairs.md,
   * "Offsets").
   */
  private boolean droppedUnseen(TopicPartition id, long offset) {
    Set<Integer> seen = new HashSet<>();
    int newestUnseen = -1;
    for (int n = 0; n < RandomHistory.BROKERS.size(); n++) {
      for (LogBatch batch : replicas.get(id).get(n)) {
        if (batch.baseOffset() <= offset && offset <= batch.lastOffset()) {
          if (live.contains(RandomHistory.BROKERS.get(n))) {
            seen.add(batch.leaderEpoch());
          } else {
            newestUnseen = Math.max(newestUnseen, batch.leaderEpoch());
          }
        }
      }
    }
    return seen.size() == 1 && seen.iterator().next() < newestUnseen;
  }
}
