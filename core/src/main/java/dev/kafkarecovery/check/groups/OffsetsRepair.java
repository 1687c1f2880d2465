package dev.kafkarecovery.check.groups;

import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Action;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Rewinds consumer groups to the offset where the histories diverge. */
public final class OffsetsRepair implements Repair {
  /** Rewinds the groups whose commits belong to truncated records. */
  public record RewindRequest(Set<String> groups, UncertainCommitPolicy uncertain)
      implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      Findings found = input.findings();
      Predicate<String> chosen = RepairRequest.among(groups);
      return new OffsetsRepair(
          input,
          GroupCheck.rewinds(found).stream().filter(rewind -> chosen.test(rewind.group())).toList(),
          found.evidence(GroupCheck.UNCHECKED).stream()
              .filter(group -> chosen.test(group.name()))
              .toList(),
          uncertain);
    }

    @Override
    public Arguments arguments() {
      String choice =
          switch (uncertain) {
            case SKIP -> "";
            case REWIND -> " --uncertain rewind";
            case KEEP -> " --uncertain keep";
          };
      return new Arguments("offsets" + choice, "--group", groups);
    }

    /** Whether to risk repeating records or skipping them is a decision. */
    @Override
    public Optional<RepairRequest> unattended() {
      return uncertain == UncertainCommitPolicy.SKIP ? Optional.of(this) : Optional.empty();
    }

    @Override
    public boolean mayMissWork(Findings findings) {
      return findings.anyUnread()
          || !GroupCheck.unreadCommits(findings).isEmpty()
          || findings.health().topic(ClusterHealth.OFFSETS).stream()
              .anyMatch(PartitionHealth::belowMinIsr);
    }

    @Override
    public Findings narrowed(Findings findings, FindingKind<?> kind, String group) {
      return findings.only(
          kind, group, List.of(GroupCheck.WILL_SKIP, GroupCheck.UNCERTAIN, GroupCheck.UNCHECKED));
    }
  }

  /** Moves the commits that only this cause speaks against. */
  public record ResetRequest(Rewind.Cause cause, Set<String> groups) implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      Predicate<String> chosen = RepairRequest.among(groups);
      List<Rewind> resets =
          GroupCheck.changes(input.findings(), cause).stream()
              .filter(rewind -> chosen.test(rewind.group()))
              .toList();
      return new OffsetsRepair(input, resets, List.of(), UncertainCommitPolicy.REWIND);
    }

    @Override
    public Arguments arguments() {
      String option =
          switch (cause) {
            case CORRUPT -> "--skip-corrupt";
            case RESTORED -> "--skip-restored";
            case BEFORE_LOG_START -> "--to-log-start";
            case OLD_EPOCH, DIVERGED -> "--to-epoch-end";
          };
      return new Arguments("offsets " + option, "--group", groups);
    }

    /** Only its owners know whether a group can skip or repeat these records. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }
  }

  private final RecoveryContext context;
  private final RepairInput.Recheck recheck;
  private final Findings findings;
  private final List<Rewind> rewinds = new ArrayList<>();
  private final List<RepairEvent> kept = new ArrayList<>();
  private final List<RepairResult> changes = new ArrayList<>();

  private OffsetsRepair(
      RepairInput input,
      List<Rewind> chosen,
      List<GroupCheck.UncheckedGroup> unchecked,
      UncertainCommitPolicy uncertain) {
    context = input.context();
    recheck = input.recheck();
    findings = input.findings();
    for (Rewind rewind : chosen) {
      if (rewind.certain() || uncertain == UncertainCommitPolicy.REWIND) {
        Optional<String> blocker = blocker(rewind, findings.health());
        changes.add(blocker.map(rewind.planned()::skipped).orElse(rewind.planned()));
        if (blocker.isEmpty()) {
          rewinds.add(rewind);
        }
      } else if (uncertain == UncertainCommitPolicy.KEEP) {
        changes.add(RepairResult.planned(new KeepCommit(rewind)));
        kept.add(
            new RepairEvent.CommitClosed(
                rewind.group(),
                rewind.id(),
                Optional.of(
                    new GroupCommit(rewind.commit().offset(), rewind.commit().epoch(), ""))));
      } else {
        changes.add(
            rewind
                .planned()
                .skipped(
                    "the commit may be valid: decide with --uncertain rewind or --uncertain keep"));
      }
    }
    for (GroupCheck.UncheckedGroup group : unchecked) {
      RepairResult change = RepairResult.planned(new AcceptGroup(group.type(), group.name()));
      changes.add(
          uncertain == UncertainCommitPolicy.KEEP
              ? change
              : change.skipped("check it with its own tool, then accept it with --uncertain keep"));
      if (uncertain == UncertainCommitPolicy.KEEP) {
        kept.add(new RepairEvent.Accepted(group.name()));
      }
    }
  }

  /** Why the coordinator would refuse this rewind. */
  private static Optional<String> blocker(Rewind rewind, ClusterHealth health) {
    if (rewind.distance() == 0 && rewind.cause() != Rewind.Cause.DIVERGED) {
      return Optional.of(
          "the damage hides where the batch ends: choose an offset with kafka-consumer-groups.sh --reset-offsets");
    }
    if (rewind.active()) {
      return Optional.of("the group is active: stop all its consumers first");
    }
    return rewind
        .unwritable(health)
        .map(partition -> partition.id() + " is below its minimum ISR: move its replicas first");
  }

  /** The check that it rests on. */
  public Findings findings() {
    return findings;
  }

  public List<Rewind> rewinds() {
    return rewinds;
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Consent consent() {
    if (!rewinds.stream().allMatch(Rewind::certain)) {
      return Consent.typed(
          (rewinds.get(0).distance() < 0 ? "skip " : "rewind ")
              + rewinds.stream().map(Rewind::group).distinct().count());
    }
    return kept.isEmpty() ? Consent.YES : Consent.typed("keep " + kept.size());
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> {
          run.report(
              changes.stream()
                  .filter(result ->
                      result.action() == Action.KEEP
                          && result.status() == RepairResult.Status.PLANNED)
                  .map(RepairResult::done)
                  .toList(),
              kept);
          if (!rewinds.isEmpty()) {
            rewind(run, stop);
          }
        });
  }

  private void rewind(RepairRun run, BooleanSupplier stop) throws InterruptedException {
    Findings now = recheck.run();
    Map<RepairResult, Rewind> current = new HashMap<>();
    for (Rewind.Cause cause : Rewind.Cause.values()) {
      GroupCheck.changes(now, cause).forEach(rewind -> current.put(rewind.planned(), rewind));
    }
    Map<String, List<Rewind>> byGroup = new TreeMap<>();
    for (Rewind reviewed : rewinds) {
      Rewind same = current.get(reviewed.planned());
      if (same == null) {
        run.remember(
            reviewed
                .planned()
                .skipped("the commit changed, or could not be read again: check again"));
      } else {
        blocker(same, now.health())
            .ifPresentOrElse(
                why -> run.remember(same.planned().skipped(why)),
                () -> byGroup.computeIfAbsent(same.group(), any -> new ArrayList<>()).add(same));
      }
    }
    Map<Rewind, Answer> sent = new LinkedHashMap<>();
    for (var group : byGroup.entrySet()) {
      if (stop.getAsBoolean()) {
        break;
      }
      run.sending(group.getValue().stream().map(Rewind::planned).toList(), List.of());
      Map<TopicPartition, GroupCommit> commits =
          group.getValue().stream().collect(Collectors.toMap(Rewind::id, OffsetsRepair::newCommit));
      boolean share = group.getValue().get(0).share();
      Answer answer = run.cluster().commit(group.getKey(), share, commits, run.limit());
      group.getValue().forEach(rewind -> sent.put(rewind, answer));
    }
    Map<Rewind, Long> seen = new HashMap<>();
    run.await(() -> {
      Map<String, Map<TopicPartition, GroupCommit>> after = new HashMap<>();
      run.cluster()
          .groups(now.health(), run.limit())
          .groups()
          .forEach(group -> after.put(group.name(), group.commits()));
      for (Rewind rewind : sent.keySet()) {
        GroupCommit commit = after.getOrDefault(rewind.group(), Map.of()).get(rewind.id());
        if (commit != null) {
          seen.put(rewind, commit.offset());
        }
      }
      // A commit whose reply was lost may still be on its way.
      return sent.entrySet().stream()
          .noneMatch(entry ->
              entry.getValue().status() == Answer.Status.UNKNOWN
                  && seen.getOrDefault(entry.getKey(), -1L) != entry.getKey().to());
    });
    List<RepairResult> results = new ArrayList<>();
    List<RepairEvent> closed = new ArrayList<>();
    sent.forEach((rewind, answer) -> {
      RepairResult result = result(rewind, answer, seen.get(rewind));
      results.add(result);
      if (result.success()) {
        closed.add(new RepairEvent.CommitClosed(rewind.group(), rewind.id(), Optional.empty()));
      }
    });
    run.report(results, closed);
  }

  private static GroupCommit newCommit(Rewind rewind) {
    return new GroupCommit(rewind.to(), OptionalInt.empty(), rewind.commit().metadata());
  }

  /**
   * @param offset what the group has committed now; null if that could not be read
   */
  private static RepairResult result(Rewind rewind, Answer answer, @Nullable Long offset) {
    // A reset to the same offset cannot be seen, so only the answer shows it.
    if (offset != null
        && offset == rewind.to()
        && (rewind.distance() != 0 || answer.status() == Answer.Status.DONE)) {
      return rewind.planned().done();
    }
    if (offset != null && answer.status() == Answer.Status.DONE) {
      return rewind
          .planned()
          .as(
              RepairResult.Status.UNVERIFIED,
              "a consumer has committed offset %d since: stop it, and check again"
                  .formatted(offset));
    }
    return answer.error().equals("UNKNOWN_MEMBER_ID")
        ? rewind
            .planned()
            .as(
                RepairResult.Status.FAILED,
                "the group is active: stop all its consumers, then run it again")
        : RepairRun.notInPlace(rewind.planned(), answer);
  }

  /** An uncertain commit stays. */
  private record KeepCommit(Rewind rewind) implements RepairChange {
    @Override
    public Action action() {
      return Action.KEEP;
    }

    @Override
    public String subject() {
      return rewind.planned().subject();
    }

    @Override
    public String change() {
      return "stays at %d; may skip offsets from %d"
          .formatted(rewind.commit().offset(), rewind.to());
    }
  }

  /** A group whose positions cannot be read is no longer listed. */
  private record AcceptGroup(String type, String group) implements RepairChange {
    @Override
    public Action action() {
      return Action.KEEP;
    }

    @Override
    public String subject() {
      return "%s group %s".formatted(type, group);
    }

    @Override
    public String change() {
      return "not checked";
    }
  }
}
