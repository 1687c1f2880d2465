package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.RememberedDisks;
import dev.kafkarecovery.operation.ResumedIncident;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.partitions.JournalText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Resumes what earlier consoles decided, and journals what this one sees and decides. */
public final class ResumePresenter {
  /**
   * What was read of the journals when the console connected.
   *
   * @param disks the brokers whose disks are read again
   * @param supplied the events for the disks of the options
   * @param led the partitions of the incident that have a leader
   */
  public record Resumed(
      ResumedIncident earlier,
      Set<Integer> disks,
      List<IncidentEvent> supplied,
      Map<TopicPartition, PartitionState> led,
      List<String> problems) {}

  private record Batch(
      RecoveryContext context, List<IncidentEvent> decisions, List<LeaderChoice> leaders) {}

  private final ConsoleContext console;
  private final BrokerDisks disks;
  private final Set<String> recordedDisks = new HashSet<>();

  /** Jobs run in any order, and decisions must be journalled in theirs. */
  private final Queue<Batch> unwritten = new ConcurrentLinkedQueue<>();

  private Optional<Instant> resumedFrom = Optional.empty();
  private boolean connected;
  private boolean failed;

  public ResumePresenter(ConsoleContext console, CheckPresenter checks, BrokerDisks disks) {
    this.console = console;
    this.disks = disks;
    console.state().choices().recordWith(this::record);
    checks.onChecked(() -> checks.findings().ifPresent(this::follow));
  }

  /** Reads the journals, and opens the disks that they name. Blocks. */
  public static Resumed read(
      RecoveryContext context, ClusterSnapshot snapshot, BrokerDisks disks, Duration timeLimit)
      throws InterruptedException {
    ResumedIncident earlier = ResumedIncident.of(context, snapshot);
    List<String> problems =
        new ArrayList<>(earlier.unread().stream().map(JournalText::unread).toList());
    context.log().journals().missing().map(JournalText::missing).ifPresent(problems::add);
    earlier.overtaken().forEach(broker -> problems.add(JournalText.overtaken(broker)));
    RememberedDisks remembered = RememberedDisks.open(earlier.disks(), disks, snapshot.clusterId());
    remembered.failed().forEach((disk, why) -> problems.add(JournalText.diskNotResumed(disk, why)));
    List<IncidentEvent> supplied =
        remembered.news(disks.listing().localDirectories(), earlier.disks());
    Set<TopicPartition> back = new HashSet<>(earlier.outages().keySet());
    snapshot.partitions().forEach(partition -> back.remove(partition.id()));
    return new Resumed(
        earlier, remembered.opened(), supplied, led(context.cluster(), back, timeLimit), problems);
  }

  /** Those of these partitions that have a leader. */
  public static Map<TopicPartition, PartitionState> led(
      Cluster cluster, Set<TopicPartition> ids, Duration timeLimit) throws InterruptedException {
    return ids.isEmpty()
        ? Map.of()
        : cluster
            .snapshot(Targets.of(ids).with(Targets.Disks.IN_BACKGROUND), timeLimit)
            .partitions()
            .stream()
            .filter(partition -> !partition.offline())
            .collect(Collectors.toMap(PartitionState::id, partition -> partition));
  }

  /** Takes over what was read, once the incident has its first snapshot. */
  public void resume(Resumed resumed) {
    ConsoleState state = console.state();
    connected = true;
    resumed.earlier().disks().forEach(disk -> recordedDisks.add(disk.directory()));

    recordedDisks.addAll(disks.listing().localDirectories().keySet());
    unwritten.add(new Batch(console.context(), resumed.supplied(), List.of()));
    state.choices().resume(resumed.earlier());
    state.resume(resumed.earlier().outages(), resumed.led());
    Optional<String> taken = JournalText.resumed(resumed.earlier(), resumed.disks());
    resumedFrom = resumed.earlier().since();
    List<String> sentences = Stream.concat(taken.stream(), resumed.problems().stream()).toList();
    sentences.forEach(console::event);
    if (!sentences.isEmpty()) {
      console
          .app()
          .say(
              sentences.size() == 1
                  ? sentences.get(0)
                  : "l shows all: " + String.join(" ", sentences));
    }
  }

  /** When the incident was first seen, if that was before this console started. */
  public Optional<Instant> resumedFrom() {
    return resumedFrom;
  }

  /** Takes in a look at the cluster. */
  public void see(ClusterSnapshot snapshot) {
    for (int broker : console.state().choices().endDeclarations(snapshot)) {
      tell(JournalText.servesAgain(broker));
    }
    record();
  }

  /** Takes over the lost brokers and the disks that commands have journalled meanwhile. */
  private void follow(Findings found) {
    if (!connected) {
      return;
    }
    Choices choices = console.state().choices();
    Set<Integer> lost = found.offline().lost();
    choices.endResumed(id -> !lost.contains(id)).forEach(id -> tell(JournalText.noLongerLost(id)));
    choices.adopt(lost).forEach(id -> tell(JournalText.declaredElsewhere(id)));
    ClusterSnapshot now = found.health().cluster();
    List<Declarations.Disk> added = new ArrayList<>();
    for (Declarations.Disk disk : found.incident().declarations(now).disks(now)) {
      if (recordedDisks.add(disk.directory())) {
        added.add(disk);
      }
    }
    if (!added.isEmpty()) {
      console
          .jobs()
          .start(
              () -> RememberedDisks.open(added, disks, now.clusterId()),
              opened ->
                  opened
                      .failed()
                      .forEach((disk, why) -> tell(JournalText.diskNotResumed(disk, why))));
    }
  }

  private void tell(String sentence) {
    console.event(sentence);
    console.app().say(sentence);
  }

  /** Journals the decisions and disks that are new. */
  public void record() {
    if (!connected) {
      return;
    }
    Choices choices = console.state().choices();
    List<IncidentEvent> decisions = new ArrayList<>(choices.takeDeclarations());
    disks
        .listing()
        .localDirectories()
        .forEach((directory, broker) -> {
          if (recordedDisks.add(directory)) {
            decisions.add(new IncidentEvent.DiskSupplied(broker, directory, Optional.empty()));
          }
        });
    unwritten.add(new Batch(console.context(), decisions, choices.takeLeaders()));
    console.jobs().start(this::flush, problem -> problem.ifPresent(this::warnOnce));
  }

  private void warnOnce(String problem) {
    if (!failed) {
      failed = true;
      tell(problem);
    }
  }

  /** Writes what waits for it; gives why it could not. From any thread. */
  public synchronized Optional<String> flush() {
    Optional<String> problem = Optional.empty();
    for (Batch next = unwritten.poll(); next != null; next = unwritten.poll()) {
      try {
        next.context().remember(next.decisions(), next.leaders());
      } catch (FileException e) {
        problem = Optional.of(JournalText.notRecorded(e));
      }
    }
    return problem;
  }

  /** Whether a later console can resume the decisions. */
  public boolean keeps() {
    return connected && !failed && console.connection().readOnly().isEmpty();
  }
}
