package dev.kafkarecovery.text.records;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.salvage.SaveOperation;
import dev.kafkarecovery.operation.salvage.SaveProposal;
import dev.kafkarecovery.plan.PossibleCopy;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.nodes.VerdictText;
import dev.kafkarecovery.text.partitions.DecisionText;
import dev.kafkarecovery.text.results.ReportText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The review and the results of collecting from disks. */
public final class SaveText {
  public static final String STOPPED =
      "What was saved is kept. Run the same command again to continue.";

  public static final String NOT_READ = "Renamed folders and other log directories were not read.";

  private SaveText() {}

  public static String notSaved(TopicPartition id, String why) {
    return "%s: not saved: %s".formatted(id, why);
  }

  public static String contents(Path directory, String size) {
    return "%s contains %s.".formatted(directory, size);
  }

  public static String withoutLiveReplica(int partitions) {
    return "%s %s no other live replica: the records stay on these disks, and only those that a start may truncate are saved."
        .formatted(Words.count(partitions, "partition"), partitions == 1 ? "has" : "have");
  }

  public static String started(List<Integer> brokers) {
    return Words.capital(Words.brokers(brokers)) + " started during the salvage.";
  }

  public static String incomplete(Set<Integer> brokers) {
    return "Salvage of %s is incomplete.".formatted(Words.brokers(brokers));
  }

  public static String unreached(Set<Integer> brokers) {
    return "This save is incomplete without %s. Save again once each disk can be read, or declare its broker lost and do not name its disk."
        .formatted(Words.brokers(brokers));
  }

  public static String afterIncomplete(SaveOperation.Collected collected) {
    return collected.saved().failed().isEmpty()
        ? "Check again: the verdict says whether what could be saved is enough."
        : VerdictText.START_UNSAVED;
  }

  public static String complete(SaveProposal after) {
    Set<Integer> brokers = after.brokers();
    if (after.snapshot().has(MissingEvidence.Kind.CONTROLLER)) {
      return "The records of %s are saved as far as another replica could be read. Check again once there is a controller."
          .formatted(Words.brokers(brokers));
    }
    return (after.offloaded()
            ? "All local records that %s would truncate are saved."
            : "All records that %s would truncate from these directories are saved.")
        .formatted(Words.brokers(brokers));
  }

  /** What cannot be read or compared. */
  public static List<String> uncertainties(SaveProposal proposal) {
    List<String> lines = new ArrayList<>(MissingEvidenceText.sentences(proposal.snapshot()));
    for (MissingEvidence gap : proposal.snapshot().gaps()) {
      if (proposal.ofOtherLiveBroker(gap)) {
        lines.remove(MissingEvidenceText.sentence(gap));
      }
    }
    for (SaveProposal.Unreadable log : proposal.unreadable()) {
      String why = log.replica().log().why().map(DecisionText::unknown).orElse("");
      lines.add("%s: broker %d: %s".formatted(log.id(), log.replica().broker(), why));
    }
    lines.addAll(unlisted(proposal));
    proposal.undecided().forEach(id -> lines.add(id + ": its next leader is not known yet"));
    return lines;
  }

  /** What went wrong while saving. */
  public static List<String> problems(SaveOperation.Collected collected) {
    List<String> lines = new ArrayList<>(collected.saved().notes());
    collected.saved().failed().forEach((id, why) -> lines.add(notSaved(id, why)));
    if (!collected.after().running().isEmpty()) {
      lines.add(started(collected.after().running()));
    }
    lines.addAll(unlisted(collected.after()));
    collected.journalFailure().map(ReportText::notRecorded).ifPresent(lines::add);
    return lines;
  }

  private static List<String> unlisted(SaveProposal proposal) {
    List<String> lines = new ArrayList<>();
    proposal
        .unlisted()
        .forEach((broker, why) ->
            lines.add(
                "Broker %d may have more directories than are collected: %s."
                    .formatted(broker, why)));
    return lines;
  }

  public static String volume(SaveProposal.Volume volume) {
    return switch (volume) {
      case RUNNING -> "the broker is running";
      case UNSAVED -> "keep the volume until its records are saved or served again";
      case UNVERIFIED -> "keep the volume, not all logs could be verified";
      case OFFLINE_PARTITIONS -> "keep the volume while partitions are offline";
      case VOTER -> "keep the volume, the node is a voter";
      case RELEASABLE -> "the volume can be released";
    };
  }

  /** Why the disks of live brokers are not read. */
  public static String live(SaveProposal proposal) {
    List<Integer> serving =
        proposal.running().stream()
            .filter(id -> proposal.snapshot().broker(id).filter(Broker::serving).isPresent())
            .toList();
    if (serving.isEmpty()) {
      return Words.brokers(proposal.running())
          + (proposal.running().size() == 1
              ? " is still live in the metadata; wait until the controller has fenced it"
              : " are still live in the metadata; wait until the controller has fenced them");
    }
    return Words.brokers(serving)
        + (serving.size() == 1
            ? " is running and has already truncated its logs"
            : " are running and have already truncated their logs");
  }

  /** Whether a broker's volume is still needed, and what a salvage does not cover. */
  public static String verdict(
      SaveProposal proposal,
      int broker,
      DiskContents disk,
      Set<Integer> ownDisks,
      boolean verifyFirst) {
    SaveProposal.Volume volume = proposal.volume(broker, disk);
    String why =
        volume == SaveProposal.Volume.UNVERIFIED && proposal.unread().containsKey(broker)
            ? ": " + proposal.unread().get(broker)
            : "";
    if (volume == SaveProposal.Volume.RELEASABLE && verifyFirst) {
      why = ", but verify the leaders first";
    }
    String verdict = "Broker %d: %s%s.".formatted(broker, volume(volume), why);
    if (volume != SaveProposal.Volume.RELEASABLE) {
      return verdict;
    }
    List<String> older =
        proposal.olderRecords(broker).stream().map(TopicPartition::toString).toList();
    for (PossibleCopy copy : PossibleCopy.in(proposal.snapshot().partitions(), ownDisks)) {
      if (copy.broker() == broker) {
        verdict += " " + ReleaseText.possibleCopy(copy);
      }
    }
    return verdict
        + " Keep it if the broker is to start again. "
        + NOT_READ
        + (disk.metadataLog()
            ? " If this node is also a controller, keep it for its metadata log."
            : "")
        + (older.isEmpty()
            ? ""
            : " Records before the leader's log start are not saved: %s."
                .formatted(Words.few(older)));
  }

  /** For the step and for its review. */
  public static String title(SaveProposal proposal) {
    if (proposal.unsaved().isEmpty()) {
      return "Collect from " + Words.brokers(proposal.brokers());
    }
    return "Save up to %s from %s"
        .formatted(
            Words.count(proposal.unsavedOffsets(), "record"),
            Words.brokers(
                proposal.unsaved().stream().map(SaveProposal.Tail::broker).distinct().toList()));
  }

  /** Why a start would truncate fewer logs now; empty if it would not. */
  public static Optional<String> afterElections(SaveProposal proposal) {
    long offline = proposal.offlineLogs();
    return offline == 0
        ? Optional.empty()
        : Optional.of(
            "A save includes %s of offline partitions, which are truncated if another replica is elected."
                .formatted(Words.count(offline, "log")));
  }

  public static Review review(SaveProposal proposal, Path directory) {
    List<String> remarks = new ArrayList<>();
    remarks.add(
        "Copies the listed records, which a start or an election may truncate, to %s. The cluster and the disks are not changed. A broker that rejoins before the save ends truncates the rest."
            .formatted(Words.place(directory)));
    afterElections(proposal).ifPresent(remarks::add);
    if (proposal.alone() > 0) {
      remarks.add(withoutLiveReplica(proposal.alone()));
    }
    if (proposal.saved() > 0) {
      remarks.add(
          "Not listed, because this incident has saved them before: %s."
              .formatted(Words.count(proposal.saved(), "log")));
    }
    boolean any = !proposal.unsaved().isEmpty();
    return new Review(
        title(proposal),
        List.of(),
        remarks,
        uncertainties(proposal),
        Review.Layout.TABLE,
        any ? table(proposal) : List.of());
  }

  /** A line for each log that is not saved yet. */
  private static List<String> table(SaveProposal proposal) {
    TextTable table = new TextTable().column("PARTITION", Align.LEFT);
    Stream.of("BROKER", "SAVED FROM", "LOG END").forEach(title -> table.column(title, Align.RIGHT));
    proposal
        .unsaved()
        .forEach(tail ->
            table.row(
                tail.id().toString(),
                String.valueOf(tail.broker()),
                tail.from().isPresent() ? Words.number(tail.from().getAsLong()) : "unknown",
                Words.number(tail.to())));
    return table.lines();
  }

  /** For a broker's row. One that is not declared lost is expected back, with its volume. */
  public static String note(
      SaveProposal.Volume volume, boolean saved, boolean lost, StartAdvice.Need step) {
    if (volume != SaveProposal.Volume.RELEASABLE && volume != SaveProposal.Volume.VOTER) {
      return volume(volume);
    }
    return (saved ? "records saved" : "no unsaved records")
        + ": "
        + (lost ? volume(volume) : VerdictText.clause(step));
  }
}
