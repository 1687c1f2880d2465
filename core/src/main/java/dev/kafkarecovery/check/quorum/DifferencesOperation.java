package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.Outcome;
import dev.kafkarecovery.operation.salvage.WholeLogs;
import dev.kafkarecovery.salvage.SalvageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Saves the records that differ between stopped brokers' disks. It asks no cluster. */
public record DifferencesOperation(
    JournalStore journals, BrokerDisks disks, StoppedCluster stopped, Path directory)
    implements Operation<Void, DifferencesOperation.Saved> {
  /**
   * What was saved.
   *
   * @param problems a sentence for each host or disk that was not compared
   */
  public record Saved(WholeLogs.Result result, List<String> problems) implements Outcome {
    @Override
    public boolean complete() {
      return result.failed().isEmpty() && problems.isEmpty();
    }
  }

  @Override
  public Consent consent() {
    return Consent.NONE;
  }

  @Override
  public Saved dryRun() throws InterruptedException {
    return run(/* write= */ false, () -> false);
  }

  @Override
  public Saved apply(Consumer<Void> progress, BooleanSupplier stop) throws InterruptedException {
    try {
      return run(/* write= */ true, stop);
    } catch (SalvageException e) {
      // A range that fails is part of the result, so this is a refusal of the disks or the
      // directory.
      throw new NotStartedException(e);
    }
  }

  private Saved run(boolean write, BooleanSupplier stop) throws InterruptedException {
    List<String> problems = new ArrayList<>(stopped.problems());
    try {
      WholeLogs.Result result =
          new DifferingLogs(id -> new IncidentLog(journals, id))
              .save(
                  disks,
                  stopped.named().brokers(),
                  directory,
                  write,
                  stop,
                  why -> problems.add("Not compared: %s.".formatted(why)));
      return new Saved(result, problems);
    } catch (SalvageException e) {
      throw problems.isEmpty()
          ? e
          : new SalvageException(String.join(" ", problems) + " Nothing was saved", e);
    }
  }
}
