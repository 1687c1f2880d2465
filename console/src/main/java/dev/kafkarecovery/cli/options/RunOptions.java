package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.salvage.UnfinishedSave;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the tools that elect have in common: a picocli mixin. */
public final class RunOptions extends ChangeOptions {
  @Option(
      names = "--max-loss",
      paramLabel = "<records>",
      description = "Maximum records each partition may lose, e.g. 0.")
  private @Nullable Long maxLoss;

  @Option(
      names = "--salvage-dir",
      paramLabel = "<dir>",
      description = "Where truncated records are saved first, or none.")
  private @Nullable Path salvageDir;

  @Option(
      names = "--recovery-election-attempts",
      paramLabel = "<n>",
      description = "Retries of an election after a transient failure. Default: 3.")
  private int attempts = 3;

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Append to this journal, and read earlier steps from it.")
  private @Nullable Path journal;

  @Option(
      names = "--output",
      paramLabel = "table|markdown|json",
      description = "Format of standard output.")
  private Output.Format output = Output.Format.table;

  @Mixin private final JsonVersion jsonVersion = new JsonVersion();
  @Mixin private final LegacyOptions.Election legacy = new LegacyOptions.Election();

  public JsonVersion jsonVersion() {
    return jsonVersion;
  }

  public Output.Format format() {
    return output;
  }

  public @Nullable Path journal() {
    return journal;
  }

  /** Empty for any loss. */
  public OptionalLong maxLoss() {
    return maxLoss == null ? OptionalLong.empty() : OptionalLong.of(maxLoss);
  }

  /** What the elections of this command work with. */
  public RecoveryContext context(Environment environment, Cluster cluster, ClusterSnapshot seen) {
    RecoveryContext context =
        contexts(environment, journal)
            .savingTo(log -> salvage(environment, log))
            .withRetries(attempts)
            .open(cluster, seen.clusterId());
    context.log().observe(seen);
    return context;
  }

  /** The verbs save by default, as the console does. The released programs only when told to. */
  private Optional<SalvageTarget> salvage(Environment environment, IncidentLog log) {
    boolean saves =
        salvageDir == null ? !environment.released() : !salvageDir.toString().equals("none");
    if (!saves) {
      return Optional.empty();
    }
    Optional<Path> directory = Optional.ofNullable(salvageDir);
    if (directory.isEmpty()) {
      directory =
          log.history()
              .salvage()
              .sharedDirectory()
              .or(() -> UnfinishedSave.in(Journals.salvageFolder(environment, log.clusterId())));
    }
    return Optional.of(
        new SalvageTarget(
            directory.orElse(Journals.salvageFolder(environment, log.clusterId())),
            /* folderPerRun= */ directory.isEmpty(),
            legacy.withoutSalvage));
  }

  @Override
  public void checkMayChange(Environment environment, String what) {
    if (attempts < 0) {
      throw new UsageException("--recovery-election-attempts must not be negative: " + attempts);
    }
    if (maxLoss != null && maxLoss < 0) {
      throw new UsageException("--max-loss must not be negative: " + maxLoss);
    }
    super.checkMayChange(environment, what);
  }
}
