package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Version;
import dev.kafkarecovery.text.Verb;
import java.util.Map;
import picocli.CommandLine.Command;

/** bin/kafka-repair: finds and repairs what blocks applications after the elections. */
@Command(
    name = "kafka-repair",
    description = "Finds and repairs what still blocks applications after the elections.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Start with check. Every command ends with the next step, in a safe order:",
      "  ${bin}kafka-repair check --bootstrap-server b1:9092",
      "  ${bin}kafka-repair replicas --lost-brokers 3,4 --throttle 50MiB --bootstrap-server b1:9092",
      "",
      Commands.EXIT_STATUS,
      ""
    },
    versionProvider = Version.class,
    customSynopsis =
        "${bin}kafka-repair (check | quorum | replicas | min-isr | offsets | transactions |%n         readers | dismiss | report)"
            + "%n         --bootstrap-server <host:port,...> [options]",
    sortOptions = false)
public final class RepairCommand extends LegacyProgram {
  RepairCommand(Environment environment) {
    super(environment);
  }

  public static void main(String[] arguments) {
    Commands.main(RepairCommand::new, arguments, Commands::prepareCheck);
  }

  @Override
  Map<String, Verb> commands() {
    return Map.of(
        "check",
        Verb.CHECK,
        "quorum",
        Verb.QUORUM,
        "readers",
        Verb.READERS,
        "replicas",
        Verb.REPLICAS,
        "min-isr",
        Verb.MIN_ISR,
        "offsets",
        Verb.OFFSETS,
        "transactions",
        Verb.TRANSACTIONS,
        "report",
        Verb.REPORT,
        "dismiss",
        Verb.DISMISS);
  }
}
