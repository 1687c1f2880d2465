package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionListener;
import dev.kafkarecovery.execute.ExecutionSettings;
import dev.kafkarecovery.execute.PlanExecutor;
import dev.kafkarecovery.execute.RecordSaver;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.FileJournal;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.salvage.BestEffortSaver;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/** Elections under way, on a thread of their own. Can be looked at from any thread. */
final class ElectionRun implements Runnable, ExecutionListener {
  private final Cluster cluster;
  private final Clock clock;
  private final RecoveryPlan plan;
  private final Optional<ClusterSnapshot> seen;
  private final Supplier<FileJournal> journals;
  private final Optional<Path> salvage;
  private final boolean withoutSalvage;
  private final Runnable changed;
  private final Queue<ElectionResult> news = new ConcurrentLinkedQueue<>();
  private volatile Step step = Step.CHECKING;
  private final Set<TopicPartition> settled = ConcurrentHashMap.newKeySet();
  private volatile boolean stop;
  private volatile boolean running = true;
  private final List<String> notes = new CopyOnWriteArrayList<>();
  private volatile Optional<RecoveryReport> report = Optional.empty();

  /**
   * @param salvage where to save what is removed; empty for nowhere
   * @param changed called from any thread when there is something new to look at
   */
  ElectionRun(
      Cluster cluster,
      Clock clock,
      RecoveryPlan plan,
      Optional<ClusterSnapshot> seen,
      Supplier<FileJournal> journals,
      Optional<Path> salvage,
      boolean withoutSalvage,
      Runnable changed) {
    this.cluster = cluster;
    this.clock = clock;
    this.plan = plan;
    this.seen = seen;
    this.journals = journals;
    this.salvage = salvage;
    this.withoutSalvage = withoutSalvage;
    this.changed = changed;
  }

  @Override
  public void run() {
    try (FileJournal journal = journals.get()) {
      execute(journal);
    } catch (FileException e) {
      notes.add("Nothing was sent: " + e.getMessage());
    } catch (RuntimeException e) {
      notes.add("The elections ended by a fault of this tool: " + e);
    } finally {
      running = false;
      changed.run();
    }
  }

  private void execute(FileJournal journal) {
    String clusterId = plan.clusterId().orElse("");
    try (Salvager salvager =
        salvage.isPresent() ? new Salvager(salvage.get(), clusterId, cluster::readLog) : null) {
      report =
          Optional.of(
              new PlanExecutor(
                      cluster,
                      clock,
                      journal,
                      ExecutionSettings.DEFAULT,
                      Optional.<RecordSaver>ofNullable(salvager)
                          .map(saver -> withoutSalvage ? new BestEffortSaver(saver) : saver),
                      plan,
                      this,
                      () -> stop)
                  .run(seen));
      if (salvager != null && salvager.bytesWritten() > 0) {
        notes.add(
            "Removed records were saved first. To see them: bin/kafka-salvage list "
                + Words.path(salvage.orElseThrow()));
      }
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
    settled.add(result.id());
    changed.run();
  }

  /** Results that were not taken yet, oldest first. */
  Optional<ElectionResult> nextResult() {
    return Optional.ofNullable(news.poll());
  }

  RecoveryPlan plan() {
    return plan;
  }

  Step step() {
    return step;
  }

  int settled() {
    return settled.size();
  }

  /** Those of whose election nothing is known yet, or ever where it could not begin. */
  List<TopicPartition> unsettled() {
    return plan.elections().stream()
        .map(PlannedElection::id)
        .filter(id -> !settled.contains(id))
        .toList();
  }

  /** Empty until it has ended, and where nothing could be sent. */
  Optional<RecoveryReport> report() {
    return report;
  }

  /** What else there is to know, as sentences. */
  List<String> notes() {
    return notes;
  }

  /** No new election starts from now on; what was sent is still verified. */
  void stop() {
    stop = true;
  }

  boolean running() {
    return running;
  }
}
