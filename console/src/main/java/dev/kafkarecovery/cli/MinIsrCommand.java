package dev.kafkarecovery.cli;

import dev.kafkarecovery.check.replicas.MinIsrRepair;
import dev.kafkarecovery.check.replicas.SettingsRepair;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.RepairRunner;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "[--restore | --advance-only]",
    description = "Lowers min.insync.replicas of blocked topics while replicas are copied.",
    footer = "--topic payments --bootstrap-server b1:9092")
final class MinIsrCommand extends VerbCommand {

  @Option(
      names = "--topic",
      paramLabel = "<topic,...>",
      split = ",",
      hideParamSyntax = true,
      description = "Only these topics.")
  private @Nullable Set<String> topics;

  @Option(
      names = "--restore",
      description = "Restore the previous values where replicas have caught up.")
  private boolean restore;

  @Option(
      names = "--advance-only",
      description = "Lower nothing; only advance high watermarks that are behind.")
  private boolean advanceOnly;

  @Mixin private final RepairRunner run = new RepairRunner();

  MinIsrCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (restore && advanceOnly) {
      throw new UsageException(
          "--restore and --advance-only cannot be combined: run them one after the other");
    }
    Set<String> chosen = RepairRunner.given(topics);
    return run.repair(
        environment,
        Optional.of(advanceOnly ? "advancing high watermarks" : "changing min.insync.replicas"),
        Optional.empty(),
        restore
            ? new SettingsRepair.Request(chosen)
            : advanceOnly
                ? new MinIsrRepair.AdvanceRequest(chosen)
                : new MinIsrRepair.LowerRequest(chosen),
        (repair, found, output) -> {
          for (String topic : chosen) {
            if (topic.isEmpty() || found.health().topic(topic).isEmpty()) {
              throw new UsageException(
                  "--topic: '%s' does not exist, or DESCRIBE permission on it is missing"
                      .formatted(topic));
            }
          }
        });
  }
}
