package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.replicas.ReplicaCheck.Affected;
import dev.kafkarecovery.check.replicas.StalledFollower;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import dev.kafkarecovery.text.nodes.FaultText;
import dev.kafkarecovery.text.nodes.RestartText;
import dev.kafkarecovery.text.nodes.VoterText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The words for findings about leaders and replicas. */
public final class ReplicaFindingText {
  private static final String MOVE_BEGUN =
      "A move has begun. If no console or command is running it any more, continue it: Kafka does not send its remaining steps or remove its throttle.";

  private ReplicaFindingText() {}

  static List<KindText<?>> findings() {
    return List.of(
        new KindText<>(
            ReplicaCheck.OFFLINE,
            "partition",
            "without a leader",
            "A partition has no leader.",
            ReplicaFindingText::offline),
        new KindText<>(
            ReplicaCheck.INTERNAL_BELOW_MIN_ISR,
            "internal partition",
            "below min ISR",
            "The ISR of a partition of one of Kafka's own topics is smaller than the leader's `min.insync.replicas`.",
            ReplicaFindingText::internalBelowMinIsr),
        new KindText<>(
            ReplicaCheck.BELOW_MIN_ISR,
            "partition",
            "below min ISR",
            "The ISR is smaller than the leader's `min.insync.replicas`. From Kafka 3.7 that is capped at the replica count.",
            ReplicaFindingText::belowMinIsr),
        new KindText<>(
            ReplicaCheck.HIGH_WATERMARK_BEHIND,
            "high watermark",
            "behind",
            "The last records cannot be read until the next write, move or [`min-isr`](#minimum-isr). If followers could move the high watermark, it must not advance for 1.5 s; a slow follower can cause that too.",
            ReplicaFindingText::highWatermarks),
        new KindText<>(
            ReplicaCheck.REPLICAS_SWAPPED,
            "partition",
            "with swapped replicas",
            "A run of [`min-isr`](#minimum-isr) ended before it had restored a replica order.",
            ReplicaFindingText::swapped),
        new KindText<>(
            ReplicaCheck.REPLICAS_OFFLINE,
            "partition",
            "with offline replicas",
            "A partition has a leader, but some of its replicas are on stopped brokers or in failed log directories. See [replicas](#replicas).",
            ReplicaFindingText::offlineReplicas),
        new KindText<>(
            ReplicaCheck.REPLICAS_OUT_OF_SYNC,
            "partition",
            "with lagging replicas",
            "Live replicas are [not in the ISR](#lagging-replicas).",
            ReplicaFindingText::outOfSync),
        new KindText<>(
            ReplicaCheck.DELETES_BEFORE_UPLOAD,
            "partition",
            "deleted before upload",
            "A follower of a tiered partition [deletes segments that are not uploaded](../contributing/kafka-facts.md#tiered-storage), after it truncated while it ran. Needs Kafka 3.9.",
            ReplicaFindingText::uploads),
        new KindText<>(
            ReplicaCheck.REASSIGNMENTS_STALLED,
            "reassignment",
            "not advancing",
            "A reassignment copies nothing, or needs more than a day at its throttle. While a replica is offline, this tool's own move reports that itself.",
            ReplicaFindingText::reassignments));
  }

  private static Description offline(Finding<Affected> finding, Findings all) {
    boolean transactionsUsed = !all.health().topic(ClusterHealth.TRANSACTIONS).isEmpty();
    String producers =
        " From Kafka 4.3, stop their transactional producers until then: a commit gets no marker in an offline partition, so the producer's next abort would hide its records.";
    return new Description(
        "reads and writes fail",
        "Groups and transactions that use these partitions can be checked once they have leaders."
            + (transactionsUsed ? producers : ""),
        lines(finding, all));
  }

  private static Description internalBelowMinIsr(Finding<Affected> finding, Findings all) {
    return new Description(
        BrokerFindingText.internalEffect(finding.evidence().stream().map(Affected::id).toList()),
        tooFewInSync(finding, all) + GroupFindingText.hiddenCommits(all),
        lines(finding, all));
  }

  private static Description belowMinIsr(Finding<Affected> finding, Findings all) {
    return new Description("acks=all writes fail", tooFewInSync(finding, all), lines(finding, all));
  }

  private static String tooFewInSync(Finding<Affected> finding, Findings all) {
    FindingStep step = finding.step();
    if (step.action() == FindingAction.CONTINUE_MOVE) {
      return MOVE_BEGUN;
    }
    if (followersAreStalled(step)) {
      return stalled(finding) + " You can lower min ISR meanwhile.";
    }
    if (step.action() == FindingAction.AWAIT_FOLLOWERS) {
      return "Enough replicas are live, but not in sync yet. If catching up takes too long, lower min ISR meanwhile.";
    }
    if (step.action() == FindingAction.LOWER_MIN_ISR) {
      return "min.insync.replicas is higher than the replica count, which Kafka before 3.7 does not allow for.";
    }
    return "Too few replicas are live. %s If copying takes too long, lower min ISR meanwhile."
        .formatted(moveIfLost(all));
  }

  private static String stalled(Finding<Affected> finding) {
    boolean onlyThrottled =
        finding.evidence().stream()
            .flatMap(partition -> partition.stalled().stream())
            .allMatch(follower -> follower.cause() == StalledFollower.Cause.THROTTLED);
    return onlyThrottled
        ? "These replicas are throttled, and were not seen to advance. They copy in bursts, so they catch up only if the rate is high enough."
        : "These replicas are live, but outside the ISR and not advancing, so waiting does not help.";
  }

  private static boolean followersAreStalled(FindingStep step) {
    return step.action() == FindingAction.FIX_FOLLOWERS || step.action() == FindingAction.RECREATE;
  }

  private static Description highWatermarks(Finding<Affected> finding, Findings all) {
    List<Affected> partitions = finding.evidence();
    boolean hidesCommits =
        partitions.stream()
            .anyMatch(partition -> partition.id().topic().equals(ClusterHealth.OFFSETS));
    boolean hasFollowers =
        partitions.stream().anyMatch(partition -> partition.partition().isr().size() > 1);
    return new Description(
        hidesCommits ? "some groups not checked" : "last records unreadable",
        "Consumers cannot read the last records until the next write, or until another replica joins the ISR. In __consumer_offsets this also hides the latest commits from this check: keep the groups stored there stopped, because they may need a rewind."
            + (hasFollowers
                ? " A slow in-sync follower has the same effect while it lags, so check again first."
                : ""),
        lines(finding, all));
  }

  private static Description swapped(Finding<Affected> finding, Findings all) {
    return new Description(
        "replica order differs",
        "A run that advanced their high watermarks ended before it had restored their replica order.",
        lines(finding, all));
  }

  private static Description offlineReplicas(Finding<Affected> finding, Findings all) {
    String explanation =
        finding.step().action() == FindingAction.CONTINUE_MOVE ? MOVE_BEGUN : moveIfLost(all);
    return new Description(
        "not replicated to " + Words.brokers(all.health().downBrokers()),
        explanation,
        lines(finding, all));
  }

  private static Description outOfSync(Finding<Affected> finding, Findings all) {
    return new Description(
        "fewer in-sync copies",
        followersAreStalled(finding.step())
            ? stalled(finding)
            : "These replicas are live, but not in the ISR yet.",
        lines(finding, all));
  }

  private static Description uploads(Finding<TieredReplicas.Affected> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (TieredReplicas.Affected partition : finding.evidence()) {
      String missing =
          partition.missingOffsets() == 0
              ? "has deleted nothing too early yet"
              : "lacks offsets %d-%d, which are not uploaded"
                  .formatted(partition.uploadedEnd(), partition.localStart() - 1);
      String restart =
          switch (partition.uploadOffset()) {
            case STALE -> "restart it";
            case NOT_REPORTED -> "restart it, unless you have since it truncated";
            case CORRECT -> "it needs no restart";
          };
      lines.add(
          "%s: broker %d %s; %s".formatted(partition.id(), partition.broker(), missing, restart));
    }
    return new Description(
        "unreadable if they lead",
        "These followers delete segments that their leaders have not uploaded. A restart stops that, but does not bring them back. Until this finding ends, keep the present leaders running, and keep these followers from leading: put them last in the replica order, also before the restart. A reassignment in flight can still make one the leader. An open transaction holds back uploads."
            + VoterText.beforeRestart(
                all, finding.evidence().stream().map(TieredReplicas.Affected::broker).toList()),
        lines);
  }

  private static Description reassignments(Finding<StalledFollower> finding, Findings all) {
    return new Description(
        "the move does not end",
        "Their new replicas copied nothing while they were watched, or need more than a day at their throttle.",
        causes(finding.evidence(), all));
  }

  /** The causes of stalled followers, then the partitions by topic. */
  private static List<String> lines(Finding<Affected> finding, Findings all) {
    List<StalledFollower> stalled = new ArrayList<>();
    Map<String, List<String>> topics = new LinkedHashMap<>();
    for (Affected partition : finding.evidence()) {
      stalled.addAll(partition.stalled());
      topics
          .computeIfAbsent(partition.id().topic(), any -> new ArrayList<>())
          .add("" + partition.id().partition());
    }
    List<String> lines = causes(stalled, all);
    topics.forEach((topic, numbers) ->
        lines.add(
            "%s: %s %s"
                .formatted(
                    topic,
                    numbers.size() == 1 ? "partition" : "partitions",
                    Words.few(numbers, 8))));
    return lines;
  }

  /** A sentence for each probable cause, with its partitions. */
  private static List<String> causes(List<StalledFollower> followers, Findings all) {
    FaultText logs = new FaultText();
    Map<String, List<String>> partitions = new LinkedHashMap<>();
    for (StalledFollower follower : followers) {
      if (follower.cause() != StalledFollower.Cause.REMOVED) {
        logs.logged(follower.broker(), follower.logged());
      }
      partitions
          .computeIfAbsent(cause(follower, all), any -> new ArrayList<>())
          .add(follower.id().toString());
    }
    List<String> lines = new ArrayList<>();
    partitions.forEach((cause, ids) -> lines.add(Words.few(ids) + ": " + cause));
    lines.addAll(logs.lines());
    return lines;
  }

  private static String cause(StalledFollower follower, Findings all) {
    String link =
        "an expired certificate, wrong credentials or the network of the inter-broker listener";
    return switch (follower.cause()) {
      case CORRUPT_BATCH ->
          "broker %d cannot copy it, because %s"
              .formatted(
                  follower.broker(),
                  FaultText.corrupt(
                      follower.batch().orElseThrow(),
                      all.health().partition(follower.id()).orElseThrow(),
                      all.health()));
      case THROTTLED ->
          "broker %d is throttled (%s). Raise the rate with kafka-configs.sh"
              .formatted(follower.broker(), follower.detail());
      case UNREADABLE ->
          "broker %d does not tell its log end (%s). Its log tells why"
              .formatted(follower.broker(), follower.detail());
      case NO_CONNECTION ->
          "broker %d probably cannot connect to broker %d: %s. Its log tells which"
              .formatted(follower.broker(), follower.leader(), link);
      case FAILED ->
          "broker %d copies nothing here, but is in sync in other partitions of broker %d. Look for \"marked as failed\" in its log. Idle partitions stay in sync without a connection, so look for connection errors too. With tiered storage it may only wait for __remote_log_metadata"
              .formatted(follower.broker(), follower.leader());
      case UNCLEAR ->
          "broker %d probably cannot connect to broker %d: %s. If its log says \"marked as failed\" instead, use replicas --recreate %d"
              .formatted(follower.broker(), follower.leader(), link, follower.broker());
      case REMOVED ->
          "broker %d was removed to be recreated, and not added again".formatted(follower.broker());
    };
  }

  private static String moveIfLost(Findings all) {
    String choice =
        all.offline().lost().containsAll(all.health().downBrokers())
            ? "The replicas on %s are declared lost, so move them."
            : "The replicas on %s return with a start, once the verdict allows one. Move them if that data is lost for good.";
    return choice.formatted(down(all))
        + (all.offline().failedDirs().isEmpty()
            ? ""
            : " A log directory that was repaired needs a restart of its broker. "
                + String.join(" ", RestartText.sentences(all, all.health().downBrokers()))
                + VoterText.beforeRestart(all, all.offline().failedDirs().keySet()));
  }

  /** {@code broker 4 and log directory /data2 of broker 3}. */
  static String down(Findings all) {
    return down(all.health().downBrokers(), all);
  }

  /** The places that the move of this step gives up. */
  public static String givenUp(FindingStep step, Findings all) {
    return step.repair().orElse(null) instanceof MoveRequest move
        ? down(move.lost(), all)
        : down(all);
  }

  private static String down(Collection<Integer> brokers, Findings all) {
    List<String> places = new ArrayList<>();
    List<Integer> stopped = new ArrayList<>();
    for (int broker : brokers) {
      List<String> failed = all.offline().failedDirs().get(broker);
      if (failed == null) {
        stopped.add(broker);
      } else {
        places.add("log directory %s of broker %d".formatted(String.join(", ", failed), broker));
      }
    }
    if (!stopped.isEmpty()) {
      places.add(0, Words.brokers(stopped));
    }
    return String.join(" and ", places);
  }
}
