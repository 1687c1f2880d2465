package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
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

  public static final String START_UNSAVED =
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
  public static String withoutCluster(StartAdvice advice) {
    StartVerdict verdict = advice.outcome();
    return switch (verdict.kind()) {
      case SAFE -> "safe to start";
      case SAVE_FIRST -> "SAVE FIRST";
      case KEEP_DOWN -> "KEEP IT DOWN";
      case UNKNOWN ->
          advice.onlyUncompared() && verdict.risks().size() == 1
              ? "unknown if safe to start"
              : "unknown if safe: read f";
    };
  }

  /** Says of each broker that the operator asked to verify whether that was done. */
  public static List<String> verified(Advice advice, Set<Integer> brokers) {
    List<String> lines = new ArrayList<>();
    for (int broker : brokers) {
      StartAdvice node = advice.nodes().get(broker);
      List<String> restart =
          advice
              .findings()
              .map(found -> RestartText.sentences(found, List.of(broker)))
              .orElse(List.of());
      if (!restart.isEmpty()) {
        lines.addAll(restart);
      } else if (node == null || !advice.start(broker).logsCompared()) {
        lines.add(
            "Broker %d was not verified: that needs the disk of a broker that does not serve."
                .formatted(broker));
      } else if (node.verdict().has(StartRisk.Kind.NOT_COMPARED)) {
        lines.add(
            "Broker %d may not be verified in full: its verdict names what was not read."
                .formatted(broker));
      } else {
        String result =
            node.verdict().has(StartRisk.Kind.UNUSUAL_LOG)
                ? "Its verdict names the faults."
                : "That recovery deletes no intact record.";
        if (advice.start(broker).running()) {
          result += " It has begun, and what it has deleted already cannot be seen.";
        }
        lines.add(
            "Broker %d: what it will recover of offline partitions was verified, in this run or an earlier one since it stopped. %s"
                .formatted(broker, result));
      }
    }
    return lines;
  }

  /** One line for all brokers of which nothing is known. */
  public static String notCompared(List<Integer> brokers) {
    boolean single = brokers.size() == 1;
    return "It is unknown whether %s %s safe to start: %s not compared with the cluster. %s"
        .formatted(
            Words.brokers(brokers),
            Words.are(brokers.size()),
            single ? "its disk was" : "their disks were",
            StartRiskText.SUPPLY_DISK);
  }

  /** The verdict and its reasons. The advisor's steps have the commands. */
  public static List<AdviceLine> lines(StartAdvice advice, UnsavedRecords unsaved) {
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
  public static List<AdviceLine> lines(
      int node, StartVerdict verdict, UnsavedRecords unsaved, String connection) {
    List<AdviceLine> lines = lines(new Subject(node, verdict), unsaved);
    if (!verdict.unsaved().isEmpty() && unsaved.directory().isPresent()) {
      lines.add(AdviceLine.next("Next: " + collect(unsaved.directory().get()) + " " + connection));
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
        for (TopicPartition id : risk.partitions()) {
          String options =
              "--topic=%s --partition %d %s"
                  .formatted(Words.shell(id.topic()), id.partition(), connection);
          lines.add(AdviceLine.next("Next: " + Verb.ELECT.command(options)));
        }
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
    int offline = subject.outcome().offline().size();
    if (offline > 0) {
      sentences.add(
          "The save can be larger, since it includes what elections would truncate in %s."
              .formatted(Words.count(offline, "offline partition")));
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
  public static String beforeRemedy(int node) {
    return "Repair broker %d before it starts: there is a script for all its faults."
        .formatted(node);
  }

  /** The verdict and its reasons in one line, without commands. */
  public static String sentence(StartAdvice advice) {
    return sentence(new Subject(advice));
  }

  public static String sentence(int node, StartVerdict verdict) {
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

  public static String collect(Path directory) {
    return Verb.SAVE.command(Words.path(directory));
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
      case KEEP_DOWN ->
          (subject.outcome().has(StartRisk.Kind.RUNNING) && subject.outcome().onlyNeedsSetting()
                  ? "Broker %d must not serve yet:"
                  : "Keep broker %d down:")
              .formatted(node);
    };
  }

  private static boolean awaitsNewVerdict(StartVerdict verdict) {
    return verdict.kind() == StartVerdict.Kind.KEEP_DOWN
        && verdict.has(StartRisk.Kind.BEING_READ)
        && !verdict.has(StartRisk.Kind.NOT_REPAIRED);
  }

  /** At least one. The first goes on from the headline. */
  private static List<String> reasons(Subject subject) {
    StartVerdict verdict = subject.outcome();
    boolean noBlindStart = subject.inPod() || verdict.harmful();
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
        reasons.add(0, StartRiskText.reason(risk, noBlindStart));
      } else if (!outweighed && !saidAlready) {
        boolean asItIs = verdict.has(StartRisk.Kind.NOT_REPAIRED);
        reasons.add(
            (asItIs ? "Unless the repair changes it: " : "")
                + StartRiskText.reason(risk, noBlindStart));
      }
    }
    if (awaitsNewVerdict(verdict)) {
      reasons.add(0, "a new verdict follows. Wait for it, since these reasons may be out of date.");
    }
    if (verdict.kind() == StartVerdict.Kind.SAVE_FIRST) {
      reasons.add(0, truncation(subject.node(), verdict));
    } else if (!verdict.unsaved().isEmpty()) {
      reasons.add("it also " + truncation(subject.node(), verdict));
    } else if (verdict.kind() == StartVerdict.Kind.SAFE
        && !verdict.has(StartRisk.Kind.TRUNCATES_DISMISSED)
        && !verdict.has(StartRisk.Kind.DISCARDS_LOGS)
        && !verdict.has(StartRisk.Kind.TRUNCATES_IN_FLIGHT)) {
      reasons.add(
          0,
          subject.hasRemedy()
              ? "once the commands print Done, its start removes no unsaved record and harms no other node. If anybody has elected a leader since, run this again first."
              : "its disk was read, and it removes no unsaved record and harms no other node.");
    }
    if (verdict.has(StartRisk.Kind.RUNNING) && !subject.inPod() && verdict.ofProcess().harmful()) {
      reasons.add(
          verdict.kind() == StartVerdict.Kind.SAVE_FIRST
                  && verdict.has(StartRisk.Kind.COMPARED_WHILE_RUNNING)
              ? "that can happen as soon as it has loaded its logs."
              : verdict.onlyNeedsSetting()
                  ? "change that setting before it serves, or else stop it now, and its automatic restarts too."
                  : "stop it now, and its automatic restarts too.");
    }
    if (subject.rehearsed() && !subject.hasRemedy()) {
      reasons.add(
          "the commands that repair it are shown once this is resolved: run this again then.");
    }
    return reasons;
  }

  static String truncation(int node, StartVerdict verdict) {
    List<LogTail> tails = verdict.unsaved();
    long offsets = LogTail.offsets(tails);
    boolean onlyOwn = tails.stream().allMatch(tail -> tail.broker() == node);
    Set<String> logs = new LinkedHashSet<>();
    for (LogTail tail : tails) {
      logs.add(tail.id() + (onlyOwn ? "" : " on broker " + tail.broker()));
    }

    boolean leaderless = tails.stream().anyMatch(tail -> verdict.offline().contains(tail.id()));
    return (leaderless && !verdict.onlyUncommitted()
            ? "could cost up to %s of %s when it starts: Kafka may choose a log that lacks them, and they are not saved."
            : "would truncate up to %s of %s when it starts, and they are not saved.")
        .formatted(Words.count(offsets, "record"), Words.few(logs));
  }

  /**
   * The verdict in a few words, for a broker's row; empty unless it speaks against a start.
   *
   * @param starting whether it was started already
   */
  public static String warning(StartAdvice advice, boolean starting) {
    StartVerdict verdict = advice.outcome().ofProcess();
    if (advice.step() == StartAdvice.Need.SAVE && verdict.harmful()) {
      if (verdict.has(StartRisk.Kind.COMPARED_WHILE_RUNNING) && verdict.onlyUncommitted()) {
        return "SAVE NOW: would drop uncommitted writes";
      }
      String ifStarting =
          verdict.has(StartRisk.Kind.COMPARED_WHILE_RUNNING) ? "STOP IT OR SAVE" : "STOP IT";
      String why =
          verdict.has(StartRisk.Kind.BEING_READ)
              ? "its disk is being compared"
              : "would truncate unsaved records";
      return (starting ? ifStarting : "DO NOT START") + ": " + why;
    }
    if (starting && advice.outcome().onlyNeedsSetting()) {
      return "ACT NOW: Kafka would elect it";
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
              case METADATA_OLDER -> "newer than the metadata";
              case HARMS_QUORUM -> "wrong or no metadata log";
              case TRUNCATES_UNLISTED -> "would lose records of other partitions";
              default ->
                  "would lose records" + (risk.partitions().isEmpty() ? "" : " of " + partitions);
            };
        if (starting) {
          return "STOP IT: " + harm;
        }
        return "KEEP IT DOWN: " + (awaitsNewVerdict(verdict) ? "a new verdict follows" : harm);
      }
    }
    return "";
  }

  /** What to do about the broker of a row that is not declared lost. */
  public static String clause(StartAdvice.Need step) {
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
