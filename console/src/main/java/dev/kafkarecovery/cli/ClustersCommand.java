package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.store.SettingsWriter;
import dev.kafkarecovery.text.Sanitizer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Also bin/kafka-recovery-clusters. */
@Command(
    name = "kafka-recovery-clusters",
    customSynopsis = "",
    description = {
      "Lists the configured clusters, or chooses the one for commands that name none.",
      "KAFKA_RECOVERY_CLUSTER goes before that choice. See docs/setup/install.md."
    },
    footer = "--names")
public final class ClustersCommand extends VerbCommand {
  private static final String ACTION = "use <name> | unset";

  @Option(names = "--use", paramLabel = "<name>", description = "Make this the current cluster.")
  private @Nullable String use;

  @Option(names = "--unset", description = "Have no current cluster.")
  private boolean unset;

  @Option(names = "--names", description = "Print only the names, for completion.")
  private boolean names;

  @Parameters(
      paramLabel = ACTION,
      hideParamSyntax = true,
      description = "Make a cluster the current one, or have none.")
  private List<String> action = List.of();

  ClustersCommand(Environment environment) {
    super(environment);
  }

  public static void main(String[] arguments) {
    Commands.main(ClustersCommand::new, arguments, () -> {});
  }

  @Override
  List<String> notInVerb() {
    return List.of("--use", "--unset");
  }

  @Override
  List<String> notReleased() {
    return List.of(ACTION);
  }

  private void readAction() {
    if (action.isEmpty()) {
      return;
    }
    refuse("with use or unset", List.of("--names"));
    if (action.equals(List.of("unset"))) {
      unset = true;
    } else if (action.size() == 2 && action.get(0).equals("use")) {
      use = action.get(1);
    } else {
      throw new UsageException("write clusters, clusters use NAME, or clusters unset");
    }
  }

  @Override
  public Integer call() {
    readAction();
    ConfigFile config = config();
    Output output = new Output(environment, Output.Format.table);
    Map<String, String> places = config.places();
    if (use != null && unset) {
      throw new UsageException("specify either --use or --unset");
    }
    if (use != null && !places.containsKey(use)) {
      throw new UsageException(
          "%s has no cluster %s with an address; it has %s"
              .formatted(
                  config.file(),
                  use,
                  places.isEmpty() ? "none" : String.join(", ", places.keySet())));
    }
    if (use != null || unset) {
      SettingsWriter.set(config.file(), ConfigFile.CURRENT, use == null ? "" : use);
      output.line(
          use == null
              ? "There is no current cluster."
              : "The current cluster is %s.".formatted(use));
      if (config.currentByVariable()) {
        output.error(
            "In this shell it is %s, because %s is set."
                .formatted(config.current(), ConfigFile.VARIABLE));
      }
    } else if (names) {
      places.keySet().forEach(output::line);
    } else if (places.isEmpty()) {
      output.line(
          "%s has no cluster. Add a line such as cluster.prod.bootstrap-server=b1:9092 or cluster.prod.kubernetes=kafka with cluster.prod.kube-context=NAME. The contexts of your kubeconfig are not listed here."
              .formatted(config.file()));
    } else {
      int width = places.keySet().stream().mapToInt(String::length).max().orElse(0);
      places.forEach((name, place) ->
          output.line(
              "%s %s%s  %s"
                  .formatted(
                      name.equals(config.current()) ? "*" : " ",
                      name,
                      " ".repeat(width - name.length()),
                      Sanitizer.withoutCredentials(place))));
    }
    return ExitStatus.FINE;
  }
}
