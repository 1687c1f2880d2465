package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.node.disk.BrokerDisks;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Ends a save or a restore with the next step where no broker may answer. Only verbs do so. */
public record NextStep(
    Environment environment,
    ConnectionOptions connection,
    ConfigFile config,
    @Nullable Path journal,
    Output output) {

  /**
   * For a command that needed no cluster. Asks the one that the options name, if any.
   *
   * @param byDisks whether the disks alone may give the step. They do not show which whole logs are
   *     unsaved, and could advise the start that deletes those
   */
  public void print(Contexts contexts, boolean byDisks) throws InterruptedException {
    if (wanted() && !(connection.namesCluster() && printedByCluster(contexts))) {
      printWithoutCluster(byDisks);
    }
  }

  /** For a command that ends because its cluster could not be read. */
  public void printAfter(ClusterException failure) throws InterruptedException {
    if (wanted() && failure.kind() == ClusterException.Kind.CONNECTION) {
      printWithoutCluster(/* byDisks= */ true);
    }
  }

  private boolean wanted() {
    return !environment.released() && !environment.stop().requested();
  }

  /** False if no broker answers. */
  private boolean printedByCluster(Contexts contexts) throws InterruptedException {
    try {
      BrokerDisks disks = connection.disksOfAnyNode(environment);
      try (Cluster cluster = connection.open(environment, disks)) {
        CommandAdvice.of(
                environment, connection, config, disks, journal, contexts.identify(cluster), output)
            .printNext();
      }
    } catch (ClusterException e) {
      if (e.kind() == ClusterException.Kind.CONNECTION) {
        return false;
      }
      unknown(e);
    } catch (UsageException e) {
      unknown(e);
    }
    return true;
  }

  private void printWithoutCluster(boolean byDisks) throws InterruptedException {
    try {
      // The verdicts stay out of standard output, which has the command's own result.
      CommandAdvice sources =
          new CommandAdvice(
              environment,
              connection,
              connection.disksOfAnyNode(environment),
              journal,
              Output.forPossibleJson(environment),
              Set.of());
      List<String> lines = byDisks ? sources.withoutCluster() : List.of();
      (lines.isEmpty() ? sources.next(sources.advice()) : lines).forEach(output::error);
    } catch (ClusterException | UsageException e) {
      unknown(e);
    }
  }

  private void unknown(RuntimeException cause) {
    output.error("The next step is unknown: %s.".formatted(cause.getMessage()));
  }
}
