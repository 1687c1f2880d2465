package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.text.Verb;
import java.util.Map;
import java.util.TreeSet;

/** A released program whose commands are verbs now, some under other names. */
abstract class LegacyProgram extends VerbCommand {
  LegacyProgram(Environment environment) {
    super(environment);
  }

  abstract Map<String, Verb> commands();

  @Override
  public Integer call() {
    throw new UsageException(
        "specify a command: %s (--help shows more)"
            .formatted(String.join(", ", new TreeSet<>(commands().keySet()))));
  }
}
