package dev.kafkarecovery.cli;

import dev.kafkarecovery.check.brokers.CoordinatorRepair;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.check.groups.UncertainCommitPolicy;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.run.RepairRunner;
import dev.kafkarecovery.journal.repairs.Rewind;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "",
    description = "Rewinds consumer groups to the offset where the histories diverge.",
    footer = "--group billing --bootstrap-server b1:9092")
final class OffsetsCommand extends VerbCommand {
  /** The values of {@code --uncertain}. */
  enum Choice {
    rewind,
    keep
  }

  @Option(
      names = "--group",
      paramLabel = "<group>",
      description = "Only this group. Can be repeated.")
  private @Nullable Set<String> groups;

  @Option(
      names = "--uncertain",
      paramLabel = "rewind|keep",
      description =
          "For commits that fit both histories: risk repeating records, or skipping them.")
  private @Nullable Choice uncertain;

  @Option(
      names = "--to-log-start",
      description = "Only move commits whose records were deleted to the oldest record.")
  private boolean toStart;

  @Option(
      names = "--skip-corrupt",
      description = "Only move commits past the corrupt batch that they stand at.")
  private boolean skipCorrupt;

  @Option(
      names = "--skip-restored",
      description = "Only move stopped groups past restored records that they had read.")
  private boolean skipRestored;

  @Option(
      names = "--to-epoch-end",
      description = "Only rewind commits with an old leader epoch to the end of that epoch.")
  private boolean toEpochEnd;

  @Option(
      names = "--refresh-coordinators",
      description = "Only make coordinators that show old commits show the latest.")
  private boolean refresh;

  @Mixin private final RepairRunner run = new RepairRunner();

  OffsetsCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (refresh) {
      RepairRunner.alone(
          "--refresh-coordinators",
          skipRestored
              || toStart
              || skipCorrupt
              || toEpochEnd
              || uncertain != null
              || groups != null);
      return run.repair(
          environment,
          Optional.of("refreshing coordinators"),
          Optional.empty(),
          new CoordinatorRepair.Request(),
          (repair, found, output) -> {});
    }
    Map<Rewind.Cause, String> resets = new LinkedHashMap<>();
    if (toStart) {
      resets.put(Rewind.Cause.BEFORE_LOG_START, "--to-log-start");
    }
    if (skipCorrupt) {
      resets.put(Rewind.Cause.CORRUPT, "--skip-corrupt");
    }
    if (toEpochEnd) {
      resets.put(Rewind.Cause.OLD_EPOCH, "--to-epoch-end");
    }
    if (skipRestored) {
      resets.put(Rewind.Cause.RESTORED, "--skip-restored");
    }
    if (!resets.isEmpty()) {
      Rewind.Cause cause = resets.keySet().iterator().next();
      RepairRunner.alone(resets.values().iterator().next(), resets.size() > 1 || uncertain != null);
      return run.repair(
          environment,
          Optional.of("changing offsets"),
          Optional.empty(),
          new OffsetsRepair.ResetRequest(cause, RepairRunner.given(groups)),
          (repair, found, output) ->
              RepairRunner.warnUnmatched(
                  groups,
                  group ->
                      GroupCheck.changes(found, cause).stream()
                          .anyMatch(rewind -> rewind.group().equals(group)),
                  "Group '%s' has no such commit.",
                  output));
    }

    UncertainCommitPolicy choice =
        uncertain == null
            ? UncertainCommitPolicy.SKIP
            : uncertain == Choice.keep ? UncertainCommitPolicy.KEEP : UncertainCommitPolicy.REWIND;
    return run.repair(
        environment,
        Optional.of("rewinding groups"),
        Optional.empty(),
        new OffsetsRepair.RewindRequest(RepairRunner.given(groups), choice),
        (repair, found, output) ->
            RepairRunner.warnUnmatched(
                groups,
                group ->
                    found.subjects(GroupCheck.UNCHECKED).contains(group)
                        || GroupCheck.rewinds(found).stream()
                            .anyMatch(rewind -> rewind.group().equals(group)),
                "No commit of group '%s' was found to need a rewind, or there is no such group.",
                output));
  }
}
