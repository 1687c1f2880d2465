package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;

@Command(
    customSynopsis = "",
    description = {
      "Builds the class-data archive that shortens every start.",
      "Run it again after updating Java or moving the installation. It connects to no cluster."
    },
    footer = "")
final class PrepareCommand extends VerbCommand {
  PrepareCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path script = Path.of(System.getProperty("recovery.home", ""), "bin", "kafka-recovery-prepare");
    return new ProcessBuilder(script.toString()).inheritIO().start().waitFor();
  }
}
