package dev.kafkarecovery.text.reviews;

import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.ApplicationFindingText;
import dev.kafkarecovery.text.findings.GroupFindingText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The review of changes to committed offsets. */
final class OffsetsReview {
  private static final String ASSIGNED =
      "Consumers that assign their own partitions do not show as active: stop them too.";

  private OffsetsReview() {}

  static RepairReview of(OffsetsRepair offsets) {
    List<Rewind> rewinds = offsets.rewinds();
    List<String> warnings = new ArrayList<>();
    GroupFindingText.unreadGroups(offsets.findings()).ifPresent(warnings::add);
    if (offsets.planned() > rewinds.size()) {
      warnings.add(
          "The groups that are kept as they are may skip records. The check stops asking about them, and the report names them.");
    }
    if (rewinds.isEmpty()) {
      return new RepairReview(
          offsets,
          offsets.planned() > 0
              ? "Keep " + Words.count(offsets.planned(), "position")
              : "Rewind groups",
          warnings,
          List.of());
    }
    Map<String, List<Rewind>> groups =
        rewinds.stream()
            .collect(Collectors.groupingBy(Rewind::group, TreeMap::new, Collectors.toList()));
    List<String> remarks = new ArrayList<>();
    groups.forEach((group, own) ->
        remarks.add(
            own.get(0).cause() == Rewind.Cause.RESTORED
                ? ApplicationFindingText.skip(group, own)
                : cost(group, own)));
    if (rewinds.get(0).distance() >= 0) {
      remarks.add("A group may get records that it had read, now or from a later restore.");
    }
    remarks.add("Their other commits stay. " + ASSIGNED);
    if (rewinds.get(0).distance() < 0) {
      if (rewinds.get(0).cause() == Rewind.Cause.CORRUPT) {
        warnings.add(
            "THESE GROUPS NEVER READ THE SKIPPED RECORDS. The batch stays corrupt for other groups. If the check names an intact copy, move the leadership there instead.");
      }
      return new RepairReview(
          offsets,
          "Move %s forward".formatted(Words.count(groups.size(), "group")),
          warnings,
          remarks);
    }
    List<Rewind> uncertain = rewinds.stream().filter(rewind -> !rewind.certain()).toList();
    long twice = uncertain.stream().mapToLong(Rewind::again).sum();
    if (twice > 0) {
      warnings.add(
          "Uncertain commits may be valid. If so, their groups process up to %s twice."
              .formatted(Words.count(twice, "record")));
    }
    partitions(uncertain, rewind -> rewind.commit().offset() > rewind.logEnd())
        .ifPresent(ids ->
            warnings.add(
                "The commits beyond the log end of %s are not valid: if they are kept, their groups can skip records."
                    .formatted(ids)));
    partitions(rewinds, Rewind::estimated)
        .ifPresent(ids ->
            warnings.add(
                "No journalled election explains the commits on %s. Those offsets come from the leader's epochs; if there was an election, the histories may diverge earlier."
                    .formatted(ids)));
    partitions(rewinds, Rewind::staleEpoch)
        .ifPresent(ids ->
            warnings.add(
                "Commits on %s carry a leader epoch that ended before the histories diverge. It is taken to be stale; if an earlier unclean election is not journalled, go back further by hand."
                    .formatted(ids)));
    String verb = uncertain.size() == rewinds.size() ? "Rewind uncertain commits of " : "Rewind ";
    return new RepairReview(offsets, verb + Words.count(groups.size(), "group"), warnings, remarks);
  }

  private static String cost(String group, List<Rewind> own) {
    long distance = own.stream().mapToLong(Rewind::distance).sum();
    long again = own.stream().mapToLong(Rewind::again).sum();
    return "%s %s%s."
        .formatted(
            group,
            distance < 0
                ? "skips " + Words.count(-distance, "offset")
                : "goes back " + Words.count(distance, "offset"),
            again == 0
                ? ""
                : ", and gets up to %s that it would pass over"
                    .formatted(Words.count(again, "record")));
  }

  private static Optional<String> partitions(List<Rewind> rewinds, Predicate<Rewind> wanted) {
    return Optional.of(
            rewinds.stream()
                .filter(wanted)
                .map(rewind -> rewind.id().toString())
                .distinct()
                .toList())
        .filter(ids -> !ids.isEmpty())
        .map(Words::few);
  }
}
