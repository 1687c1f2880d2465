package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Version;
import dev.kafkarecovery.text.Verb;
import java.util.Map;
import picocli.CommandLine.Command;

/** bin/kafka-salvage: saves, shows and puts back the records that elections remove. */
@Command(
    name = "kafka-salvage",
    description = "Saves records that elections truncate, shows them, and produces them again.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Examples:",
      "  ${bin}kafka-salvage list incident-42 --verify",
      "  ${bin}kafka-salvage collect incident-42 --log-dirs /mnt/broker-3/kafka-logs \\",
      "      --bootstrap-server b1:9092",
      "  ${bin}kafka-salvage produce incident-42 --into-source-topic --bootstrap-server b1:9092 \\",
      "      --skip-abandoned --skip-possibly-resent --skip-open-transactions",
      "",
      Commands.EXIT_STATUS,
      ""
    },
    versionProvider = Version.class,
    customSynopsis = {
      "${bin}kafka-salvage (collect | list | print | produce) <dir> [options]",
      "       ${bin}kafka-salvage segments [options]"
    },
    sortOptions = false)
public final class SalvageCommand extends LegacyProgram {
  SalvageCommand(Environment environment) {
    super(environment);
  }

  public static void main(String[] arguments) {
    Commands.main(SalvageCommand::new, arguments);
  }

  @Override
  Map<String, Verb> commands() {
    return Map.of(
        "collect",
        Verb.SAVE,
        "list",
        Verb.SAVED_LIST,
        "print",
        Verb.SAVED_PRINT,
        "produce",
        Verb.RESTORE,
        "segments",
        Verb.SEGMENTS);
  }
}
