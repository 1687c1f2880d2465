package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.StandardInput;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Version;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** bin/kafka-elect-leaders.sh: elects the leaders that a plan designates. */
@Command(
    name = "kafka-elect-leaders",
    description = "Elects the leaders that a plan designates, and verifies each.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Example:",
      "  ${bin}kafka-elect-leaders.sh --bootstrap-server b1:9092 --path-to-json-file plan.json",
      "",
      Commands.EXIT_STATUS,
      ""
    },
    versionProvider = Version.class,
    customSynopsis =
        "${bin}kafka-elect-leaders.sh --bootstrap-server <host:port,...> --path-to-json-file"
            + " <file> [options]",
    sortOptions = false)
public final class ElectLeadersCommand extends ApplyCommand {
  ElectLeadersCommand(Environment environment) {
    super(environment);
  }

  public static void main(String[] arguments) {
    Commands.main(ElectLeadersCommand::new, arguments);
  }

  @Option(
      names = "--path-to-json-file",
      paramLabel = "<file>",
      converter = StandardInput.class,
      description =
          "The plan: {\"partitions\":[{\"topic\":\"foo\",\"partition\":1,\"designatedLeader\":0}]}.")
  void setPlan(Path plan) {
    file = plan;
  }
}
