package dev.kafkarecovery.cli;

import dev.kafkarecovery.check.transactions.AbandonedIdsRepair;
import dev.kafkarecovery.check.transactions.ProducerEpochRepair;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.check.transactions.TransactionsRepair;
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
    customSynopsis = "",
    description = "Aborts hanging transactions.",
    footer = "--bootstrap-server b1:9092")
final class TransactionsCommand extends VerbCommand {

  @Option(
      names = "--fence",
      paramLabel = "<transactional-id>",
      description = "Also abort this Ongoing transaction, whose producer is gone. Can be repeated.")
  private @Nullable Set<String> fence;

  @Option(
      names = "--abandon",
      paramLabel = "<transactional-id>",
      description = "Only record that this stuck ID is no longer used. Can be repeated.")
  private @Nullable Set<String> abandon;

  @Option(
      names = "--raise-epochs",
      description = "Only fence the IDs that were rolled back, until their producers can write.")
  private boolean raise;

  @Mixin private final RepairRunner run = new RepairRunner();

  TransactionsCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (raise) {
      RepairRunner.alone("--raise-epochs", fence != null || abandon != null);
      return run.repair(
          environment,
          Optional.of("fencing producers"),
          Optional.empty(),
          new ProducerEpochRepair.Request(),
          (repair, found, output) -> {});
    }
    if (fence != null && abandon != null) {
      throw new UsageException(
          "--fence and --abandon cannot be combined: run them one after the other");
    }
    return run.repair(
        environment,
        Optional.of("aborting transactions"),
        Optional.empty(),
        abandon == null
            ? new TransactionsRepair.Request(RepairRunner.given(fence))
            : new AbandonedIdsRepair.Request(abandon),
        (repair, found, output) -> {
          RepairRunner.warnUnmatched(
              abandon,
              found.subjects(TransactionCheck.STUCK_IDS)::contains,
              "'%s' is not listed as stuck.",
              output);
          RepairRunner.warnUnmatched(
              fence,
              id ->
                  found.openTransactions().stream()
                      .anyMatch(transaction -> transaction.name().equals(id)),
              "'%s' has no open transaction in any partition, and is not fenced.",
              output);
        });
  }
}
