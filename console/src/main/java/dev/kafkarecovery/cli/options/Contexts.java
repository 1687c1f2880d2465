package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.SalvageTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Builds the context of every command and of the console, and decides whether it is read-only.
 *
 * @param readOnly why nothing may be changed in the cluster with this ID; empty if it may
 * @param salvage where the records of the cluster with these journals are saved
 */
public record Contexts(
    JournalStore journals,
    Function<String, Optional<String>> readOnly,
    Function<IncidentLog, Optional<SalvageTarget>> salvage,
    ExecutionSettings settings) {
  private static final Duration CONNECT = Duration.ofSeconds(30);

  /**
   * Returns the contexts of a command that saves no records.
   *
   * @param journal the file of {@code --journal}; null for the default
   * @param refusal why the options allow no change. The configuration can forbid it too
   */
  public static Contexts of(
      Environment environment, @Nullable Path journal, Optional<String> refusal) {
    ConfigFile config = ConfigFile.withoutCluster(environment.variables());
    return new Contexts(
        Journals.store(journal, environment),
        id ->
            refusal.or(() ->
                config.readOnly(id).map(key -> "This cluster is read-only (%s).".formatted(key))),
        log -> Optional.empty(),
        ExecutionSettings.DEFAULT);
  }

  /**
   * Whether a command may journal what it sees of a cluster that does not answer, and so has no
   * context.
   */
  public static boolean mayJournal(ConnectionOptions connection, String clusterId) {
    CommandSpec command = connection.command();
    return ConfigFile.of(command).readOnly(clusterId).isEmpty()
        && Stream.of("--read-only", "--dry-run")
            .map(command::findOption)
            .noneMatch(option -> option != null && option.<Boolean>getValue());
  }

  /** For a command that never changes the cluster, and is there to write files. */
  public Contexts neverReadOnly() {
    return new Contexts(journals, id -> Optional.empty(), salvage, settings);
  }

  public Contexts savingTo(Function<IncidentLog, Optional<SalvageTarget>> target) {
    return new Contexts(journals, readOnly, target, settings);
  }

  Contexts withRetries(int retries) {
    return new Contexts(journals, readOnly, salvage, settings.withRetries(retries));
  }

  public RecoveryContext open(Cluster cluster, String clusterId) {
    IncidentLog log = new IncidentLog(journals, clusterId);
    return new RecoveryContext(
        cluster,
        log,
        readOnly.apply(clusterId),
        salvage.apply(log),
        settings,
        ElectionSources.NONE);
  }

  /** The same after a first snapshot, which also finds a broker whose metadata is current. */
  public RecoveryContext connect(Cluster cluster) throws InterruptedException {
    return open(cluster, cluster.snapshot(Targets.of(Set.of()), CONNECT).clusterId());
  }

  /**
   * The same after asking only for the ID, for a command that begins with a snapshot of its own.
   */
  public RecoveryContext identify(Cluster cluster) throws InterruptedException {
    return open(cluster, cluster.clusterId(CONNECT));
  }
}
