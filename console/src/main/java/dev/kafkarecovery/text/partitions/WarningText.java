package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.ElectionWarning;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.FollowerText;
import dev.kafkarecovery.text.nodes.VoterText;
import dev.kafkarecovery.text.shell.KafkaTools;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The warnings of an election review, each with its remedy. */
public final class WarningText {
  private WarningText() {}

  /** Leaves out the partitions whose remote segments need no copy any more. */
  public static List<String> sentences(
      List<PlannedElection> elections, ClusterSnapshot snapshot, Set<TopicPartition> copied) {
    return Notice.sentences(notices(elections, snapshot, copied));
  }

  /**
   * The most serious first. All that is about remote storage is one notice, with the ranges to
   * copy.
   */
  public static List<Notice> notices(
      List<PlannedElection> elections, ClusterSnapshot snapshot, Set<TopicPartition> copied) {
    List<Notice> notices = new ArrayList<>();
    List<String> remote = new ArrayList<>();
    Set<TopicPartition> tiered = new TreeSet<>();
    for (var entry : ElectionWarning.of(elections, snapshot).entrySet()) {
      ElectionWarning warning = entry.getKey();
      List<TopicPartition> ids = entry.getValue();
      Optional<String> headline = headline(warning, ids.size());
      String sentence = sentence(warning, ids);
      Broker.Uptime uptime = snapshot.broker(warning.broker()).flatMap(Broker::uptime).orElse(null);
      if (uptime != null && warning.kind() == ElectionWarning.Kind.LEADER_UNSTABLE) {
        sentence +=
            " It was %s, and is back since %s."
                .formatted(JournalText.drops(uptime), Words.moment(uptime.since()));
      }
      if (warning.kind() == ElectionWarning.Kind.OTHER_DISK_OFFLINE) {
        sentence += VoterText.beforeRestart(snapshot, List.of(warning.broker()));
      }
      if (headline.isPresent()) {
        notices.add(new Notice(headline.get(), sentence, ids));
      } else if (!copied.containsAll(ids)) {
        List<TopicPartition> left = ids.stream().filter(id -> !copied.contains(id)).toList();
        remote.add(sentence(warning, left));
        tiered.addAll(left);
      }
    }
    if (!tiered.isEmpty()) {
      Map<TopicPartition, Integer> leaders =
          elections.stream()
              .collect(Collectors.toMap(PlannedElection::id, PlannedElection::leader));
      List<RemoteRange> ranges = new ArrayList<>();
      for (PartitionState partition : snapshot.partitions()) {
        if (tiered.contains(partition.id())) {
          ranges.addAll(RemoteRange.of(partition, leaders.getOrDefault(partition.id(), -1)));
        }
      }
      copy(ranges, "first").ifPresent(remote::add);
      notices.add(
          0,
          new Notice(
              "Copy remote segments of %s first, or more may be lost"
                  .formatted(Words.count(tiered.size(), "partition")),
              remote,
              List.of()));
    }
    return notices;
  }

  /** Empty for a warning about remote storage. */
  private static Optional<String> headline(ElectionWarning warning, int count) {
    int broker = warning.broker();
    String partitions = Words.count(count, "partition");
    return Optional.of(
            switch (warning.kind()) {
              case REORDER_CORDONED, REORDER_CORDONED_DOWN ->
                  "Broker %d is cordoned, which blocks %s".formatted(broker, partitions);
              case ADDED_BROKER_DOWN ->
                  "A reassignment of %s waits for broker %d".formatted(partitions, broker);
              case REMOVES_UNREGISTERED ->
                  "Unregistered broker %d is removed from %s".formatted(broker, partitions);
              case MAY_REMOVE_UNREGISTERED ->
                  "Broker %d is removed from %s if it is unregistered"
                      .formatted(broker, partitions);
              case LEADER_UNSTABLE ->
                  "Broker %d, the new leader of %s, has been unstable"
                      .formatted(broker, partitions);
              case DISK_NEARLY_FULL ->
                  "Broker %d, the new leader of %s, is nearly full".formatted(broker, partitions);
              case OTHER_DISK_OFFLINE -> "Broker %d has an offline log directory".formatted(broker);
              case LEADER_LEAVES ->
                  "A reassignment removes broker %d from %s".formatted(broker, partitions);
              case LEADER_CORDONED ->
                  "Broker %d holds %s in a cordoned directory".formatted(broker, partitions);
              case LEADER_LOST_EPOCHS ->
                  "Replicas of %s will keep differing from broker %d".formatted(partitions, broker);
              case EMPTY_FOLLOWER_SKIPS ->
                  "Broker %d will not copy the oldest records of %s".formatted(broker, partitions);
              case FOLLOWER_MAY_LOSE_KEYS ->
                  "Broker %d may lose keys of %s".formatted(broker, partitions);
              case NO_LEADER_EPOCHS ->
                  "More may be lost in %s without leader epochs".formatted(partitions);
              case DISK_UNKNOWN -> "Free disk space is unknown for " + partitions;
              case OFFLOADED_NOT_SALVAGEABLE, OFFLOADED_AT_RISK -> "";
            })
        .filter(words -> !words.isEmpty());
  }

  private static String sentence(ElectionWarning warning, List<TopicPartition> ids) {
    int broker = warning.broker();
    String partitions =
        ids.size() == 1
            ? ids.get(0).toString()
            : Words.few(ids.stream().map(TopicPartition::toString).toList(), 2);
    String dir = warning.directory().map(LogDirectory::path).orElse("");
    return switch (warning.kind()) {
      case REORDER_CORDONED, REORDER_CORDONED_DOWN ->
          "Broker %d is cordoned, and Kafka refuses the replica reorder needed for %s. First %s"
              .formatted(
                  broker,
                  partitions,
                  uncordon(broker, warning.kind() == ElectionWarning.Kind.REORDER_CORDONED));
      case ADDED_BROKER_DOWN ->
          "A reassignment adds broker %d to %s, and it is down. Cancel or replace that reassignment with kafka-reassign-partitions.sh; with ZooKeeper it blocks the election."
              .formatted(broker, partitions);
      case REMOVES_UNREGISTERED ->
          "Broker %d is unregistered: %s will be reassigned to the registered replicas first, which lowers the replication factor."
              .formatted(broker, partitions);
      case MAY_REMOVE_UNREGISTERED ->
          "If broker %d was unregistered, which cannot be checked from here, %s will be reassigned to the registered replicas first."
              .formatted(broker, partitions);
      case LEADER_UNSTABLE ->
          "Broker %d, the new leader of %s, has been unstable. If it fails again before followers catch up, they are offline again."
              .formatted(broker, partitions);
      case DISK_NEARLY_FULL ->
          "Broker %d, the new leader of %s, has only %s free in %s. A full disk takes its partitions offline again."
              .formatted(
                  broker,
                  partitions,
                  Words.size(warning.directory().orElseThrow().usableBytes().orElseThrow()),
                  dir);
      case OTHER_DISK_OFFLINE ->
          "Broker %d, the new leader of %s, has an offline log directory (%s). Let other replicas catch up before you restart it."
              .formatted(broker, partitions, dir);
      case LEADER_LEAVES ->
          "A reassignment in progress removes broker %d from %s, so it cannot stay leader."
              .formatted(broker, partitions);
      case LEADER_CORDONED ->
          "Broker %d holds %s in the cordoned log directory %s, which may be due for removal."
              .formatted(broker, partitions, dir);
      case OFFLOADED_NOT_SALVAGEABLE ->
          "Some records that broker %d truncates from %s are only in tiered storage and cannot be salvaged from its disk."
              .formatted(broker, partitions);
      case OFFLOADED_AT_RISK ->
          "More may be lost than shown in %s: broker %d has records only in tiered storage, and Kafka deletes remote segments that reach beyond its log."
              .formatted(partitions, broker);
      case LEADER_LOST_EPOCHS ->
          "Broker %d has lost leader epochs of %s, so its followers will not truncate what differs, and would lead without its records. Run a check right after the election: it names the replicas to replace. Get the verdict of a broker that is down before it starts."
              .formatted(broker, Words.partitions(ids));
      case EMPTY_FOLLOWER_SKIPS -> Words.capital(follower(broker, ids).skipsRecords());
      case FOLLOWER_MAY_LOSE_KEYS -> Words.capital(follower(broker, ids).losesKeys());
      case NO_LEADER_EPOCHS ->
          "Logs of %s are in message format v0 or v1, without leader epochs. They are compared by length; if they diverged, more is lost than shown."
              .formatted(partitions);
      case DISK_UNKNOWN ->
          "Free disk space is unknown for the new %s of %s."
              .formatted(ids.size() == 1 ? "leader" : "leaders", partitions);
    };
  }

  private static FollowerText follower(int broker, List<TopicPartition> ids) {
    return new FollowerText("broker " + broker, Words.partitions(ids), "before you elect");
  }

  public static String staleRemoteReads(List<TopicPartition> ids) {
    return "An uploaded segment may reach across the truncation offset of %s. Once the new leader has deleted its local copy, Kafka can serve that segment's truncated records in place of new ones. A consumer that reads across that offset must stop there and seek to it."
        .formatted(Words.partitions(ids));
  }

  /** Names every range, because none can be copied once Kafka has deleted it. */
  static Optional<String> copy(List<RemoteRange> ranges, String when) {
    if (ranges.isEmpty()) {
      return Optional.empty();
    }
    String offsets =
        RemoteRange.joined(ranges).stream()
            .map(range -> "%s %d-%d".formatted(range.id(), range.from(), range.to() - 1))
            .collect(Collectors.joining(", "));
    return Optional.of(
        "Copy remote segments %s. kafka-recovery save segments lists those that are needed, among these offsets: %s."
            .formatted(when, offsets));
  }

  /** How to make the controller accept assignments that name a cordoned broker. */
  public static String uncordon(int broker, boolean live) {
    return (live
            ? "uncordon it: kafka-configs.sh %s --alter --broker %d --delete-config cordoned.log.dirs"
            : "unregister it, or clear its cordoned.log.dirs once it runs: kafka-cluster.sh unregister %s --id %d")
        .formatted(KafkaTools.CONNECTION, broker);
  }

  /** What limits the figures of one partition, if this broker is elected. */
  static List<String> limits(PartitionState partition, int leader) {
    List<String> sentences = new ArrayList<>();
    if (Impact.offloadedAtRisk(partition, leader).isPresent()) {
      sentences.add(
          sentence(
              new ElectionWarning(ElectionWarning.Kind.OFFLOADED_AT_RISK, leader, Optional.empty()),
              List.of(partition.id())));
    }
    for (Replica replica : partition.replicas()) {
      long offloaded = Truncation.offloaded(partition, leader, replica.broker());
      if (offloaded > 0) {
        sentences.add(
            "%s that broker %d truncates %s only in tiered storage and cannot be salvaged from its disk."
                .formatted(
                    Words.count(offloaded, "record"), replica.broker(), Words.are(offloaded)));
      }
    }
    copy(RemoteRange.of(partition, leader), "first").ifPresent(sentences::add);
    if (partition.replicas().stream()
        .flatMap(replica -> replica.log().asOptional().stream())
        .anyMatch(ReplicaLog::legacyFormat)) {
      sentences.add(
          sentence(
              new ElectionWarning(ElectionWarning.Kind.NO_LEADER_EPOCHS, -1, Optional.empty()),
              List.of(partition.id())));
    }
    return sentences;
  }
}
