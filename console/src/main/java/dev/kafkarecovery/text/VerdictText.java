package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The words for a {@link StartAdvice}. No other text tells the operator to start a broker. */
public final class VerdictText {
  private static final int ELECTIONS_NAMED = 5;

  private static final String COST =
      "A start truncates records that an unclean election left only there, and with an empty disk it can make other replicas truncate.";
  static final String WITHOUT_DISKS =
      "If no disk can be read, start only the last leader of offline partitions, on its own volumes, and keep the others down until their own verdict.";

  private static final String SUPPLY_DISK =
      "--broker-shell or --log-dirs does that. " + COST + " " + WITHOUT_DISKS;

  static final String START_UNSAVED =
      "If you cannot save them, or cannot wait, you can start without: those records may then be lost for good.";

  private static final long ASSUMED_BYTES_PER_SECOND = 50L << 20;

  private VerdictText() {}

  /** What the sentences about one node depend on. */
  private record Subject(
      int node,
      StartVerdict outcome,
      boolean faulty,
      boolean inPod,
      boolean rehearsed,
      boolean hasRemedy) {
    Subject(StartAdvice advice) {
      this(
          advice.node(),
          advice.outcome(),
          advice.faulty(),
          advice.pod().isPresent(),
          advice.rehearsed().isPresent(),
          advice.remedy().isPresent());
    }

    Subject(int node, StartVerdict verdict) {
      this(
          node,
          verdict,
          verdict.unrepaired(),
          /* inPod= */ false,
          /* rehearsed= */ false,
          /* hasRemedy= */ false);
    }
  }

  /** The verdict in a few words, for a broker's row while no broker answers. */
  static String withoutCluster(StartAdvice advice) {
    StartVerdict verdict = advice.outcome();
    return switch (verdict.kind()) {
      case SAFE -> "safe to start";
      case SAVE_FIRST -> "SAVE FIRST";
      case KEEP_DOWN -> "KEEP IT DOWN";
      case UNKNOWN ->
          advice.onlyUncompared() ? "unknown if safe to start" : "unknown if safe: read f";
    };
  }

  /** One line for all brokers of which nothing is known. */
  static String notCompared(List<Integer> brokers) {
    boolean one = brokers.size() == 1;
    return "It is unknown whether %s %s safe to start: %s not compared with the cluster. %s"
        .formatted(
            Words.brokers(brokers),
            Words.are(brokers.size()),
            one ? "its disk was" : "their disks were",
            SUPPLY_DISK);
  }

  /** The verdict and its reasons. The advisor's steps have the commands. */
  static List<AdviceLine> lines(StartAdvice advice, UnsavedRecords unsaved) {
    return lines(new Subject(advice), unsaved);
  }

  private static List<AdviceLine> lines(Subject subject, UnsavedRecords unsaved) {
    StartVerdict verdict = subject.outcome();
    List<String> reasons = reasons(subject);
    List<AdviceLine> lines = new ArrayList<>();
    lines.add(
        new AdviceLine(
            verdict.kind().compareTo(StartVerdict.Kind.SAVE_FIRST) >= 0
                ? AdviceLine.Kind.WARNING
                : AdviceLine.Kind.TEXT,
            headline(subject) + " " + reasons.get(0)));
    reasons.stream().skip(1).forEach(reason -> lines.add(AdviceLine.detail(Words.capital(reason))));
    if (verdict.kind() == StartVerdict.Kind.SAVE_FIRST) {
      costOfSaving(subject, unsaved).forEach(sentence -> lines.add(AdviceLine.detail(sentence)));
    }
    return lines;
  }

  /** The same with the commands, for a node that a step of the quorum holds back. */
  static List<AdviceLine> lines(
      int node, StartVerdict verdict, UnsavedRecords unsaved, String connection) {
    List<AdviceLine> lines = lines(new Subject(node, verdict), unsaved);
    if (!verdict.unsaved().isEmpty() && unsaved.directory().isPresent()) {
      lines.add(
          new AdviceLine(
              AdviceLine.Kind.NEXT,
              "Next: " + collect(unsaved.directory().get()) + " " + connection));
    }
    if (verdict.has(StartRisk.Kind.NOT_REPAIRED)) {
      // The repair may bring back the very logs whose absence calls for an election.
      return lines;
    }
    for (StartRisk risk : verdict.risks()) {
      if (risk.kind() == StartRisk.Kind.TRUNCATES_OTHERS
          && risk.partitions().size() > ELECTIONS_NAMED) {
        lines.add(
            AdviceLine.detail(
                "The console groups them under \"keep %d down\": select those rows, and press c."
                    .formatted(node)));
      } else if (risk.kind() == StartRisk.Kind.TRUNCATES_OTHERS) {
        elections(risk.partitions(), connection)
            .forEach(
                command -> lines.add(new AdviceLine(AdviceLine.Kind.NEXT, "Next: " + command)));
      }
    }
    return lines;
  }

  /** The size and the time, and the start as the alternative if saving is slow or impossible. */
  private static List<String> costOfSaving(Subject subject, UnsavedRecords unsaved) {
    List<LogTail> tails = subject.outcome().unsaved();
    long bytes = tails.stream().mapToLong(tail -> tail.bytes().orElse(0)).sum();
    Duration time = Duration.ofSeconds(1 + bytes / ASSUMED_BYTES_PER_SECOND);
    boolean sizeKnown = tails.stream().allMatch(tail -> tail.bytes().isPresent());
    List<String> sentences = new ArrayList<>();
    if (sizeKnown) {
      sentences.add(
          "That is about %s to copy: %s at %s/s."
              .formatted(
                  Words.size(bytes), Words.duration(time), Words.size(ASSUMED_BYTES_PER_SECOND)));
    }
    unsaved
        .cannotSave()
        .ifPresent(why -> sentences.add("Give the command another directory: %s.".formatted(why)));
    if (!sizeKnown || time.toMinutes() > 0 || unsaved.cannotSave().isPresent()) {
      sentences.add(START_UNSAVED);
    }
    return sentences;
  }

  /** What precedes the faults and the script of a node that has a remedy. */
  static String beforeRemedy(int node) {
    return "Repair broker %d before it starts: there is a script for all its faults."
        .formatted(node);
  }

  /** The verdict and its reasons in one line, without commands. */
  public static String sentence(StartAdvice advice) {
    return sentence(new Subject(advice));
  }

  static String sentence(int node, StartVerdict verdict) {
    return sentence(new Subject(node, verdict));
  }

  private static String sentence(Subject subject) {
    List<String> reasons = reasons(subject);
    return (subject.hasRemedy() ? beforeRemedy(subject.node()) + " " : "")
        + headline(subject)
        + " "
        + reasons.get(0)
        + reasons.stream()
            .skip(1)
            .map(reason -> " " + Words.capital(reason))
            .collect(Collectors.joining());
  }

  static String collect(Path directory) {
    return Verb.SAVE.command(Words.path(directory));
  }

  private static List<String> elections(List<TopicPartition> partitions, String connection) {

    List<String> commands = new ArrayList<>();
    for (TopicPartition id : partitions) {
      commands.add(
          Verb.ELECT.command(
              "--topic=%s --partition %d %s"
                  .formatted(Words.shell(id.topic()), id.partition(), connection)));
    }
    return commands;
  }

  private static String headline(Subject subject) {
    int node = subject.node();
    String start = (subject.faulty() ? "Then start broker " : "Start broker ") + node;
    return switch (subject.outcome().kind()) {
      case SAFE -> start + ":";
      case UNKNOWN ->
          subject.outcome().startable()
              ? start + ", at a risk:"
              : "It is unknown whether broker %d is safe to start:".formatted(node);
      case SAVE_FIRST -> "Save first: broker %d".formatted(node);
      case KEEP_DOWN -> "Keep broker %d down:".formatted(node);
    };
  }

  /** At least one. The first goes on from the headline. */
  private static List<String> reasons(Subject subject) {
    StartVerdict verdict = subject.outcome();
    List<String> reasons = new ArrayList<>();
    for (StartRisk risk : verdict.risks()) {
      // The limits of a safe start do not matter beside a reason to keep it down.
      boolean outweighed =
          verdict.kind() == StartVerdict.Kind.KEEP_DOWN
              && risk.kind().verdict() == StartVerdict.Kind.SAFE;
      boolean saidAlready =
          risk.equals(StartRisk.of(StartRisk.Kind.DISK_NOT_READ, ""))
              && verdict.has(StartRisk.Kind.SAVED_EARLIER);
      if (risk.kind() == StartRisk.Kind.NOT_REPAIRED) {
        reasons.add(0, reason(risk, subject.inPod() || verdict.harmful()));
      } else if (!outweighed && !saidAlready) {
        boolean asItIs = verdict.has(StartRisk.Kind.NOT_REPAIRED);
        reasons.add(
            (asItIs ? "Unless the repair changes it: " : "")
                + reason(risk, subject.inPod() || verdict.harmful()));
      }
    }
    if (verdict.kind() == StartVerdict.Kind.SAVE_FIRST) {
      reasons.add(0, truncation(subject.node(), verdict));
    } else if (!verdict.unsaved().isEmpty()) {
      reasons.add("it also " + truncation(subject.node(), verdict));
    } else if (verdict.kind() == StartVerdict.Kind.SAFE
        && !verdict.has(StartRisk.Kind.TRUNCATES_DISMISSED)
        && !verdict.has(StartRisk.Kind.TRUNCATES_IN_FLIGHT)) {
      reasons.add(
          0,
          subject.hasRemedy()
              ? "once the commands print Done, its start removes no unsaved record and harms no other node. If anybody has elected a leader since, run this again first."
              : "its disk was read, and it removes no unsaved record and harms no other node.");
    }
    if (verdict.has(StartRisk.Kind.RUNNING) && !subject.inPod() && verdict.harmful()) {
      reasons.add("stop it now, and its automatic restarts too.");
    }
    if (subject.rehearsed() && !subject.hasRemedy()) {
      reasons.add(
          "the commands that repair it are shown once this is resolved: run this again then.");
    }
    return reasons;
  }

  private static String truncation(int node, StartVerdict verdict) {
    List<LogTail> tails = verdict.unsaved();
    long offsets = LogTail.offsets(tails);
    Set<String> logs = new LinkedHashSet<>();
    for (LogTail tail : tails) {
      logs.add(tail.id() + (tail.broker() == node ? "" : " on broker " + tail.broker()));
    }
    boolean leaderless = tails.stream().anyMatch(tail -> verdict.offline().contains(tail.id()));
    return (leaderless
            ? "could cost up to %s of %s when it starts: Kafka may choose a log that lacks them, and they are not saved."
            : "would truncate up to %s of %s when it starts, and they are not saved.")
        .formatted(Words.count(offsets, "record"), Words.few(logs));
  }

  /**
   * @param noBlindStart whether a start without reading the disk must not be offered
   */
  private static String reason(StartRisk risk, boolean noBlindStart) {
    String partitions = Words.few(ComputedList.of(risk.partitions(), TopicPartition::toString));
    String brokers = Words.brokers(risk.brokers());
    return switch (risk.kind()) {
      case TRUNCATES_OTHERS ->
          "Kafka could elect it for %s without all the records, and the other replicas would truncate to its log. Elect another replica of these partitions first."
              .formatted(partitions);
      case TRUNCATES_STOPPED ->
          "Kafka could elect it for %s without all the records, and the other replicas would truncate to its log. Bring %s back first, and let it lead. If that is impossible, elect another replica, or create empty ones."
              .formatted(partitions, risk.brokers().isEmpty() ? "another replica" : brokers);
      case INCOMPLETE_FOLLOWER ->
          "its logs of %s lack records that their leaders have (%s), and it could lead with them later. Move those folders out of the log directory, so that they are copied again."
              .formatted(partitions, risk.detail());
      case TIERED_EPOCHS_MISSING ->
          "its logs of %s have no leader-epoch-checkpoint. If they begin in tiered storage, Kafka deletes the remote segments once it leads. Restore the file, or let another replica lead and move these folders out of the log directory."
              .formatted(partitions);
      case TRUNCATES_UNLISTED ->
          "it lost records of offline partitions that are not listed here, %s. Bring those online first."
              .formatted(risk.detail());
      case LEADS_EMPTY ->
          "it would lead %s without its log, which no other replica has. Check that all its volumes are mounted. If that data is gone for good, a start loses nothing more, and the partitions begin empty; elect --create-empty-replicas does the same on a live broker."
              .formatted(partitions);
      case STALE_LEADER ->
          "it is not in sync, and Kafka would elect it by itself, since unclean.leader.election.enable is true (%s). Bring the last in-sync broker back first, or set that to false."
              .formatted(risk.detail());
      case ELECTS_EMPTY_BROKER ->
          "%s restarted without its records of %s, and Kafka may elect it when another replica returns. Stop %s first."
              .formatted(brokers, partitions, brokers);
      case REMOVES_FORMER_REPLICA ->
          "it would remove its logs of %s, which were moved away from it and have no leader now. Bring those online first."
              .formatted(partitions);
      case TOPICS_UNKNOWN ->
          "this cluster has none of the topics in %s, so Kafka would remove or misuse those logs. Check that the right volume is mounted. %s %s compares the nodes, and %s saves these logs."
              .formatted(
                  risk.detail(),
                  QuorumText.NEW_QUORUM,
                  Verb.QUORUM.command(),
                  Verb.SAVE.command("--whole-logs"));
      case DATA_MISSING ->
          "%s, so it could lead with empty logs. Check that the right volumes are mounted, and name all its directories. If a volume is lost for good, format its replacement, and run this again."
              .formatted(
                  risk.partitions().isEmpty()
                      ? risk.detail()
                      : "its logs of %s are missing".formatted(partitions));
      case CLAIMS_EMPTY ->
          "its volume seems empty. Its pod would format it, and the other replicas could then truncate to it. Check that the right volumes are bound; --log-dirs names an unusual path. If its data is lost for good, declare it lost, and bring its partitions online first.";
      case HARMS_QUORUM ->
          "%s. Name its metadata.log.dir in --log-dirs, and check that the right volume is mounted. If the log is lost, %s gives the steps."
              .formatted(risk.detail(), Verb.QUORUM.command());
      case SETS_RECORDS_ASIDE ->
          "%s holds records that no other log is known to have. Compare them with kafka-dump-log.sh, and keep a copy before you move it."
              .formatted(risk.detail());
      case NOT_REPAIRED ->
          "its disk is not repaired, and no command is known to be right. Repair it, then run this again.";
      case ELECTED_UNREAD ->
          "another replica was elected without its log. Unless it has served or was compared since, its disk may have the only copy of acknowledged records.";
      case SAVED_EARLIER ->
          "records were saved from its disk earlier in this incident, and none that were seen there are left unsaved. The disk or the leaders may have changed since: give the disk again to confirm that.";
      case JOURNAL_UNREAD ->
          "a journal could not be read, and may tell of records that this disk no longer shows.";
      case BEING_READ -> "its disk is still being compared with the cluster.";
      case DISK_NOT_READ ->
          risk.detail().isEmpty()
              ? "its disk was not compared with the cluster. " + (noBlindStart ? COST : SUPPLY_DISK)
              : "its disk was not read in full (%s). %s".formatted(risk.detail(), COST);
      case RUNNING -> "a process already runs on its disk.";
      case DIRECTORIES_UNCONFIRMED ->
          "the directories that were read may not be those that it uses: %s. Name exactly its log.dirs and metadata.log.dir, as in --log-dirs ID=DIR,ID=DIR."
              .formatted(risk.detail());
      case LOGS_NOT_FOUND ->
          "its logs of %s are in none of the directories that were read. Name its other directories. If it has none, those logs are gone: add a --broker-log with a start in it, which shows that. Where those partitions have leaders, a start copies them again."
              .formatted(partitions);
      case NOT_COMPARED ->
          risk.partitions().isEmpty()
              ? risk.detail() + ", so a start could truncate records unseen."
              : "its logs of %s are damaged or could not be compared%s, so a start could truncate records. Run this again. If it stays so, copy those folders on each of the brokers, and then start it."
                  .formatted(
                      partitions, risk.brokers().isEmpty() ? "" : " with those on " + brokers);
      case REPAIR_NOT_VISIBLE ->
          "its last start failed because %s, and the directories that were read do not show whether that is repaired. Once it is, run this again without its log, or name that directory too."
              .formatted(risk.detail());
      case NO_CLUSTER ->
          "%s, so its logs were not compared with the leaders'. A start truncates records that an unclean election left only on its disk. If the cluster needs this broker to come back, copy its disk first if there may have been one."
              .formatted(risk.detail());
      case REPLICAS_UNREAD ->
          "the logs of %s on %s were not read, and may have records that the next leader lacks. Keep %s down until its own verdict. To rule this out, add its disk, or declare it lost (b in the console)."
              .formatted(partitions, brokers, brokers);
      case HOLE_BESIDE_UNREAD ->
          "records are missing within its logs of %s, and %s, which was not read, may have them. Add that disk, or declare it lost (b in the console). If you start this broker without, consumers skip those records, and no later check can tell."
              .formatted(partitions, brokers);
      case UNUSUAL_LOG ->
          "its logs of %s are unusual (%s), so records may be missing from them."
              .formatted(partitions, risk.detail());
      case OTHERS_ARE_NEWER ->
          "%s was the last leader of %s, and has all their records. Start it before this one if you can: nothing has to be saved or restored for them then."
              .formatted(brokers, partitions);
      case NOT_IN_SYNC -> "it is not in sync for %s, which may stay offline.".formatted(partitions);
      case TRUNCATES_IN_FLIGHT ->
          "as after any controlled shutdown, it truncates only the writes to %s that were under way and never committed. Producers with acks=1 may have taken them for written."
              .formatted(partitions);
      case TRUNCATES_DISMISSED ->
          "it truncates records of %s that were dismissed and never saved. Until it starts, kafka-recovery save can still save them."
              .formatted(partitions);
      case SEGMENTS_NOT_VERIFIED ->
          "the segments that it will recover are too large to be verified here. That matters only after a power failure or disk errors. Then copy its disk first: Kafka truncates a log at the first damage.";
    };
  }

  /**
   * The verdict in a few words, for a broker's row; empty unless it speaks against a start.
   *
   * @param starting whether it was started already
   */
  public static String warning(StartAdvice advice, boolean starting) {
    StartVerdict verdict = advice.outcome();
    if (advice.step() == StartAdvice.Need.SAVE) {
      return (starting ? "STOP IT" : "DO NOT START") + ": would truncate unsaved records";
    }
    for (StartRisk risk : verdict.risks()) {
      String partitions = Words.count(risk.partitions().size(), "partition");
      if (risk.kind() == StartRisk.Kind.ELECTS_EMPTY_BROKER) {
        return "stop %s before you start it".formatted(Words.brokers(risk.brokers()));
      }
      if (risk.kind() == StartRisk.Kind.LOGS_NOT_FOUND) {
        return "%s not found: supply its other log dirs"
            .formatted(Words.count(risk.partitions().size(), "log"));
      }
      if (risk.kind().verdict() == StartVerdict.Kind.KEEP_DOWN
          && risk.kind() != StartRisk.Kind.NOT_REPAIRED) {
        String harm =
            switch (risk.kind()) {
              case STALE_LEADER -> "Kafka would elect it";
              case HARMS_QUORUM -> "wrong or no metadata log";
              case TRUNCATES_UNLISTED -> "would lose records of other partitions";
              default ->
                  "would lose records" + (risk.partitions().isEmpty() ? "" : " of " + partitions);
            };
        return (starting ? "STOP IT: " : "KEEP IT DOWN: ") + harm;
      }
    }
    return "";
  }

  /** What to do about the broker of a row that is not declared lost. */
  static String clause(StartAdvice.Need step) {
    return switch (step) {
      case START -> "start it, or declare it lost";
      case START_AT_RISK -> "start it; f shows the risk";
      case CHECK -> "f shows whether to start it";
      case REPAIR -> "repair it, or declare it lost";
      case SAVE -> "save its records first";
      case KEEP_DOWN -> "keep it down";
    };
  }
}
