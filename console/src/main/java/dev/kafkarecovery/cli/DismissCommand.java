package dev.kafkarecovery.cli;

import dev.kafkarecovery.check.unfinished.DismissRepair;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.run.RepairRunner;
import dev.kafkarecovery.journal.repairs.Unfinished;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "<work>",
    description = "Leaves unfinished work as it is, so that check stops listing it.",
    footer = "applications --bootstrap-server b1:9092")
final class DismissCommand extends VerbCommand {
  /** What {@code dismiss} takes. */
  enum Work {
    records,
    unsaved,
    folders,
    settings,
    journals,
    applications,
    keys
  }

  @Parameters(
      paramLabel = "<work>",
      description =
          "records (not restored), unsaved (records on brokers), folders (left by --whole-logs), settings (temporary), journals (damaged), applications (whose steps are done), or keys (replaced by a restore).")
  private Work work = Work.records;

  @Option(
      names = "--only",
      paramLabel = "<name>",
      description =
          "A salvage directory, folder, topic, broker ID, journal, application or connector. Can be repeated.")
  private @Nullable Set<String> only;

  @Mixin private final RepairRunner run = new RepairRunner();

  DismissCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() throws InterruptedException {
    return run.repair(
        environment,
        Optional.of("dismissing findings"),
        Optional.empty(),
        new DismissRepair.Request(
            Unfinished.valueOf(work.name().toUpperCase(Locale.ROOT)), RepairRunner.given(only)),
        (repair, found, output) ->
            RepairRunner.warnUnmatched(
                only, any -> repair.planned() > 0, "No finding is about '%s'.", output));
  }
}
