package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.PlanFile;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.store.TextFile;
import dev.kafkarecovery.text.partitions.PlanFileText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The files that a command was asked to write.
 *
 * @param plan {@code -} for standard output
 */
public record RecoveryFiles(
    @Nullable Path plan, @Nullable Path snapshot, boolean overwrite, boolean dryRun) {
  boolean writesPlan() {
    return plan != null;
  }

  public boolean planToStandardOutput() {
    return plan != null && plan.toString().equals("-");
  }

  /** Refuses files that cannot be written, before anything is connected to. */
  public void check(String planOption) {
    checkWritable(planToStandardOutput() ? null : plan, planOption);
    checkWritable(snapshot, "--save-snapshot");
  }

  private void checkWritable(@Nullable Path file, String option) {
    if (file != null) {
      try {
        TextFile.checkWritable(file, overwrite);
      } catch (FileException e) {
        String hint = !overwrite && Files.isRegularFile(file) ? " (--overwrite replaces it)" : "";
        throw new UsageException("%s: %s%s".formatted(option, e.getMessage(), hint), e);
      }
    }
  }

  void sayNoSnapshot(Output output) {
    if (snapshot != null) {
      output.error("No snapshot was saved: that needs a broker that answers.");
    }
  }

  void saveSnapshot(SnapshotFile.Saved seen, Map<Integer, StartAdvice> verdicts, Output output) {
    if (snapshot != null && !dryRun) {
      SnapshotFile.write(snapshot, seen, verdicts, overwrite);
      output.line("snapshot: " + snapshot);
    }
  }

  /**
   * @param connection the options that the next command needs
   */
  void writePlan(
      RecoveryPlan made,
      String connection,
      Environment environment,
      Output output,
      JsonReport report) {
    int size = made.elections().size();
    if (dryRun || plan == null) {
      output.line(PlanFileText.dryRun(size));
    } else if (planToStandardOutput()) {
      environment.out().print(PlanFile.text(made));
    } else {
      PlanFile.write(plan, made, overwrite);
      report.planFile(plan.toString());
      output.line(PlanFileText.written(size, plan));
      // The two tools of KIP-1275 name each other.
      output.line(environment.withNames(PlanFileText.nextStep(connection, plan)));
    }
  }
}
