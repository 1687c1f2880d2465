package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionListener;
import dev.kafkarecovery.execute.ExecutionListener.Step;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.execute.RecoveryReport.Note;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.workflow.Proposal;
import dev.kafkarecovery.workflow.Workflow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A proposal that is being applied, as the screens see it. Can be read from any thread. */
final class RunningChange implements ExecutionListener {
  private final Proposal proposal;
  private final Runnable changed;
  private final Queue<ElectionResult> news = new ConcurrentLinkedQueue<>();
  private final Map<TopicPartition, ElectionResult> results = new ConcurrentHashMap<>();
  private volatile Step step = Step.CHECKING;
  private volatile boolean running = true;
  private volatile boolean clean;
  private volatile List<String> outcome = List.of();

  /**
   * @param changed called from any thread when there is something new to show
   */
  RunningChange(Proposal proposal, Runnable changed) {
    this.proposal = proposal;
    this.changed = changed;
  }

  /**
   * Blocks until it has ended.
   *
   * @param afterwards done before it counts as ended
   */
  void run(Workflow workflow, BooleanSupplier stop, Runnable afterwards) {
    try {
      RecoveryReport report = workflow.apply(proposal, this, stop).report();
      clean = report.orders().isEmpty();
      // The report cannot tell of a journal that failed.
      outcome =
          Stream.concat(
                  Stream.of(RunText.totals(report, proposal)),
                  report.notes().stream()
                      .filter(note -> note.kind() == Note.Kind.JOURNAL)
                      .map(ResultText::note))
              .toList();
      afterwards.run();
    } catch (FileException | SalvageException | ClusterException e) {
      outcome = List.of(RunText.nothingSent(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      outcome = List.of(RunText.INTERRUPTED);
    } catch (RuntimeException e) {
      outcome = List.of(ResultText.note(new Note(Note.Kind.FAULT, e.toString())));
    } finally {
      running = false;
      changed.run();
    }
  }

  @Override
  public void onStep(Step next) {
    step = next;
    changed.run();
  }

  @Override
  public void onResult(ElectionResult result) {
    news.add(result);
    results.put(result.id(), result);
    changed.run();
  }

  /** Results that were not taken yet, oldest first. */
  Optional<ElectionResult> nextResult() {
    return Optional.ofNullable(news.poll());
  }

  Proposal proposal() {
    return proposal;
  }

  Step step() {
    return step;
  }

  Map<TopicPartition, ElectionResult> results() {
    return results;
  }

  /** How it ended, as sentences. */
  List<String> outcome() {
    return outcome;
  }

  /** Whether it ran to its end and left no replica order changed. */
  boolean clean() {
    return clean;
  }

  boolean running() {
    return running;
  }
}
