package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.LostCommits;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import dev.kafkarecovery.text.nodes.FaultText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The words for findings about consumer groups. */
public final class GroupFindingText {
  private GroupFindingText() {}

  static List<KindText<?>> findings() {
    return List.of(
        new KindText<>(
            GroupCheck.WILL_SKIP,
            "group",
            "past the truncation offset",
            "A commit belongs to truncated records. See [offsets](#offsets).",
            GroupFindingText::willSkip),
        new KindText<>(
            GroupCheck.UNCERTAIN,
            "group",
            "with uncertain commits",
            "A commit may belong to truncated records, or to the present history. See [offsets](#offsets).",
            GroupFindingText::uncertain),
        new KindText<>(
            GroupCheck.UNCHECKED,
            "group",
            "not checked",
            "A group's offsets cannot be read after an election.",
            GroupFindingText::unchecked),
        new KindText<>(
            GroupCheck.AT_CORRUPT_BATCH,
            "group",
            "at a corrupt batch",
            "The batch at a commit [fails its checksum](#commits-that-cannot-be-read).",
            GroupFindingText::corrupt),
        new KindText<>(
            GroupCheck.ROLLED_BACK,
            "group",
            "may have lost recent commits",
            "An election may have removed commits, so the group may read records again. Tell its owners.",
            GroupFindingText::rolledBack),
        new KindText<>(
            GroupCheck.MOVED_ON,
            "commit",
            "that may be past unread records",
            "A group committed again before it was rewound, and may have skipped records. Tell its owners.",
            GroupFindingText::movedOn),
        new KindText<>(
            GroupCheck.BEFORE_LOG_START,
            "group",
            "before the log start",
            "A commit's records [were deleted](#commits-that-cannot-be-read).",
            GroupFindingText::beforeLogStart),
        new KindText<>(
            GroupCheck.OLD_EPOCH,
            "group",
            "with an old leader epoch",
            "A commit's leader epoch [ends before it](#offsets), and no election is journalled.",
            GroupFindingText::oldEpoch));
  }

  private static Description willSkip(Finding<Rewind> finding, Findings all) {
    List<Rewind> rewinds = finding.evidence();
    boolean mayGoBack =
        rewinds.stream()
            .anyMatch(rewind ->
                rewind.active() && rewind.commit().epoch().isPresent() && !rewind.staleEpoch());
    return new Description(
        (mayGoBack ? "may skip " : "will skip ") + Words.count(distance(rewinds), "offset"),
        "These commits belong to truncated records, so new records at those offsets would be skipped. Rewind before the consumers restart."
            + (mayGoBack
                ? " A running consumer that tracks leader epochs goes back by itself, and its next commit ends this step. Stop those that stay listed: %s."
                    .formatted(String.join(", ", active(rewinds)))
                : stopFirst(rewinds))
            + hiddenCommits(all),
        rewinds.stream().map(GroupFindingText::divergence).toList());
  }

  private static Description uncertain(Finding<Rewind> finding, Findings all) {
    List<Rewind> rewinds = finding.evidence();
    return new Description(
        "may skip " + Words.count(distance(rewinds), "offset"),
        "These commits may belong to truncated records, or to the present history. Rewinding may repeat records; keeping them may skip records."
            + stopFirst(rewinds),
        rewinds.stream().map(GroupFindingText::divergence).toList());
  }

  private static long distance(List<Rewind> rewinds) {
    return rewinds.stream().mapToLong(Rewind::distance).sum();
  }

  public static List<String> active(List<Rewind> rewinds) {
    return rewinds.stream().filter(Rewind::active).map(Rewind::group).distinct().toList();
  }

  private static String stopFirst(List<Rewind> rewinds) {
    List<String> active = active(rewinds);
    return active.isEmpty()
        ? ""
        : " Stop these groups first: %s.".formatted(String.join(", ", active));
  }

  /** A sentence to append while some commits cannot be read; else empty. */
  static String hiddenCommits(Findings all) {
    return GroupCheck.unreadCommits(all).isEmpty()
        ? ""
        : " More groups may need a rewind: some commits cannot be read until __consumer_offsets is repaired.";
  }

  /** For the review of a rewind, or of a repair that lets producers write. */
  public static Optional<String> unreadGroups(Findings all) {
    List<String> unread =
        GroupCheck.unreadCommits(all).stream().map(TopicPartition::toString).toList();
    boolean truncated = all.history().anyElection() || !GroupCheck.rewinds(all).isEmpty();
    List<String> unknown = all.unread(UnreadSource.Source.CHECK);
    if (truncated && unread.isEmpty() && !unknown.isEmpty()) {
      return Optional.of(
          "MORE GROUPS MAY NEED A REWIND, and could skip new records: keep unchecked groups stopped. The check is incomplete: "
              + Words.few(unknown, 3));
    }
    if (unread.isEmpty() || !truncated) {
      return Optional.empty();
    }
    return Optional.of(
        "MORE GROUPS MAY NEED A REWIND: the commits in %s cannot be read yet. Repair that and rewind before producers resume, or keep the consumers stopped: they could skip new records."
            .formatted(Words.few(unread, 3)));
  }

  private static String divergence(Rewind rewind) {
    String commit =
        "%s: committed %d".formatted(rewind.planned().subject(), rewind.commit().offset());
    if (rewind.estimated() && !rewind.certain()) {
      return commit + " beyond the log end, without a known truncation; would go to " + rewind.to();
    }
    return commit
        + ", histories diverge at "
        + rewind.to()
        + (rewind.estimated() ? " (estimated: no journalled election)" : "");
  }

  private static Description unchecked(Finding<GroupCheck.UncheckedGroup> finding, Findings all) {
    return new Description(
        "unknown",
        "Their positions could not be read. For share groups, compare kafka-share-groups.sh --describe with the lost offsets in the report. One without a start offset may have lost its state in __share_group_state, and then cannot fetch: give it one with kafka-share-groups.sh --reset-offsets.",
        finding.evidence().stream()
            .map(group -> group.name() + ": " + group.type() + " group")
            .toList());
  }

  private static Description corrupt(Finding<GroupCheck.CorruptCommit> finding, Findings all) {

    List<String> lines = new ArrayList<>();
    Map<String, List<String>> byRemedy = new LinkedHashMap<>();
    for (GroupCheck.CorruptCommit commit : finding.evidence()) {
      Rewind skip = commit.skip();
      if (commit.batch().intactCopies().isEmpty()) {
        String offsets =
            skip.distance() == 0
                ? "from offset " + skip.to()
                : "offsets %d-%d".formatted(skip.commit().offset(), skip.to() - 1);
        lines.add(skip.planned().subject() + ": corrupt " + offsets);
      } else {
        PartitionHealth partition = all.health().partition(skip.id()).orElseThrow();
        byRemedy
            .computeIfAbsent(
                FaultText.corrupt(commit.batch(), partition, all.health()),
                any -> new ArrayList<>())
            .add(skip.planned().subject());
      }
    }
    List<String> affected = new ArrayList<>();
    byRemedy.forEach((remedy, commits) -> affected.add(Words.few(commits) + ": " + remedy));
    affected.addAll(lines);
    return new Description(
        "consumers stand still",
        "The batch at these commits fails its checksum on the leader, so the groups cannot pass it. "
            + (byRemedy.isEmpty()
                ? "Skipping it loses its records for them."
                : "Where a follower has it intact, they can read it once that follower leads. Skipping it (offsets --skip-corrupt) would lose its records for them."),
        affected);
  }

  private static Description rolledBack(Finding<LostCommits> finding, Findings all) {
    return new Description(
        "may read records again",
        "__consumer_offsets may have been truncated when its leader changed. A group that lost all its commits starts where auto.offset.reset says.",
        finding.evidence().stream().map(commits -> commits.group() + " " + loss(commits)).toList());
  }

  private static String loss(LostCommits commits) {
    return switch (commits.state()) {
      case POSSIBLY_LOST -> "may have lost commits in " + commits.where();
      case POSSIBLY_LOST_AND_HIDDEN ->
          "may have lost commits in %s; its latest commits cannot be checked yet, so keep it stopped"
              .formatted(commits.where());
      case ACKNOWLEDGEMENTS_POSSIBLY_LOST -> "may have lost acknowledgements in " + commits.where();
      case NO_COMMIT_LEFT ->
          "has no commit left in some partitions: auto.offset.reset decides where it starts";
      case PAST_SALVAGED_COMMITS ->
          "is not behind the commits saved from %s, so this matters only if one of them was a reset of its offsets"
              .formatted(commits.where());
      case BEHIND_SALVAGED_COMMITS ->
          "is %d offsets behind its salvaged commits".formatted(commits.offsets());
    };
  }

  private static Description movedOn(Finding<RepairResult> finding, Findings all) {
    return new Description(
        "may have skipped records",
        "Their present commits are valid in the new history, so they are not rewound.",
        finding.evidence().stream()
            .map(result -> result.subject() + ": " + result.detail())
            .toList());
  }

  private static Description beforeLogStart(Finding<Rewind> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (Rewind rewind : finding.evidence()) {
      lines.add(
          "%s: missed offsets %d-%d"
              .formatted(rewind.planned().subject(), rewind.commit().offset(), rewind.to() - 1));
    }
    return new Description(
        "missed " + Words.count(-distance(finding.evidence()), "offset"),
        "Records were deleted before these groups read them. With auto.offset.reset=none their consumers fail, and with latest they skip the rest too.",
        lines);
  }

  private static Description oldEpoch(Finding<Rewind> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (Rewind rewind : finding.evidence()) {
      lines.add(
          "%s: committed %d, its epoch ends at %d"
              .formatted(rewind.planned().subject(), rewind.commit().offset(), rewind.to()));
    }
    return new Description(
        "may repeat records or fail",
        "These commits carry a leader epoch that ended before them. Some clients always do that, and ignore it. A Java consumer goes back to the end of that epoch, or fails with auto.offset.reset=none. It means a truncation only if somebody else elected a leader uncleanly, or a leader came back without its last records. Then groups without an epoch may skip records there too.",
        lines);
  }
}
