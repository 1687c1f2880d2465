package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionSettings;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.text.ProposalText;
import dev.kafkarecovery.text.ReportText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.workflow.BrokerWait;
import dev.kafkarecovery.workflow.ElectionWorkflow;
import dev.kafkarecovery.workflow.EmptyReplicasWorkflow;
import dev.kafkarecovery.workflow.IncidentLog;
import dev.kafkarecovery.workflow.Proposal;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.SalvageTarget;
import dev.kafkarecovery.workflow.Workflow;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reviews proposals, runs their workflows in the background, and keeps the incident report. */
final class Changes {
  private final App app;
  private final Session session;
  private final Incident incident;
  private final ConsoleProgram.Setup setup;
  private final Executor background;
  private final List<RunningChange> runs = new CopyOnWriteArrayList<>();

  /** The screens of the runs whose end was not taken in yet. */
  private final Map<RunningChange, Screen> going = new HashMap<>();

  private @Nullable RecoveryContext context;
  private String clusterId = "";
  private volatile List<String> report = List.of();
  private volatile boolean stopped;

  Changes(App app, Session session, ConsoleProgram.Setup setup, Executor background) {
    this.app = app;
    this.session = session;
    this.incident = session.incident();
    this.setup = setup;
    this.background = background;
  }

  /**
   * Takes in a snapshot that the incident has seen.
   *
   * @param returned partitions that got a leader without an election from here
   */
  void see(ClusterSnapshot snapshot, List<ElectionResult> returned) {
    if (setup.cluster().isEmpty()) {
      return;
    }
    String name = session.clusterName();
    boolean first = !clusterId.equals(snapshot.clusterId());
    if (first) {
      clusterId = snapshot.clusterId();
      IncidentLog log = new IncidentLog(setup.journals(), clusterId);
      context =
          new RecoveryContext(
              setup.cluster().get(),
              log,
              session.readOnly(),
              setup
                  .salvage()
                  .apply(clusterId)
                  .map(
                      directory ->
                          new SalvageTarget(
                              directory,
                              /* folderPerRun= */ true,
                              setup.settings().electWithoutSalvage())),
              ExecutionSettings.DEFAULT);
      session.repairs().connect(context);
    }
    RecoveryContext current = context();
    List<IncidentEvent.Offline> outages = current.log().observe(snapshot);
    if (first || !outages.isEmpty() || !returned.isEmpty()) {
      background.execute(() -> witness(current, outages, returned, snapshot.takenAt(), name));
    } else if (!electing()) {
      session.repairs().refresh();
    }
  }

  RecoveryContext context() {
    return Objects.requireNonNull(context);
  }

  private ClusterSnapshot snapshot() {
    return incident.snapshot().orElseThrow();
  }

  /** Opens the review of these partitions' elections. */
  void reviewElections(Collection<TopicPartition> partitions) {
    ElectionWorkflow workflow = new ElectionWorkflow(context(), BrokerWait.NONE);
    review(
        workflow,
        workflow.propose(
            incident.plan(partitions), snapshot(), incident.decisions(), OptionalLong.empty()));
  }

  /** Opens the review of empty replicas for those of these partitions that have lost all. */
  void reviewEmptyReplicas(Collection<TopicPartition> partitions) {
    EmptyReplicasWorkflow workflow = new EmptyReplicasWorkflow(context());
    review(
        workflow,
        workflow.propose(
            snapshot(),
            incident.idle(partitions),
            Set.copyOf(incident.lostBrokers()),
            incident.notes()));
  }

  private void review(Workflow workflow, Proposal proposal) {
    if (proposal.plan().elections().isEmpty()) {
      if (!proposal.unsent().isEmpty()) {
        app.open(
            TextScreen.of(app, RunText.NOTHING_TO_SEND, new ProposalText(proposal).rejected()));
      }
      return;
    }
    ReviewScreen screen =
        new ReviewScreen(app, session, proposal, agreed -> apply(workflow, agreed));
    app.open(screen);
    RecoveryContext current = context();
    background.execute(
        () -> {
          try {
            Proposal complete = proposal.withClients(current);
            app.post(() -> screen.show(complete));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  private void apply(Workflow workflow, Proposal proposal) {
    RunningChange run = new RunningChange(proposal, () -> app.post(this::takeResults));
    Screen screen = new ElectionScreen(app, session, run);
    runs.add(run);
    going.put(run, screen);
    incident.electing(proposal.plan());
    Runnable conclude = conclusion();
    background.execute(() -> run.run(workflow, () -> stopped, conclude));
    app.open(screen);
  }

  /** What follows each change, on its thread: a new check and a new report. */
  Runnable conclusion() {
    RecoveryContext current = context();
    String name = session.clusterName();
    return () -> {
      if (!stopped) {
        session.repairs().check(/* afterChange= */ true);
      }
      writeReport(current, name);
    };
  }

  private void takeResults() {
    for (RunningChange run : List.copyOf(going.keySet())) {
      boolean ended = !run.running();
      for (var next = run.nextResult(); next.isPresent(); next = run.nextResult()) {
        incident.result(next.get(), run.proposal());
      }
      if (ended) {
        incident.ended(
            run.proposal().partitions().stream()
                .filter(id -> !run.results().containsKey(id))
                .toList());
        if (!app.isOpen(Objects.requireNonNull(going.remove(run)))) {
          app.say(RunText.FINISHED);
        }
      }
    }
  }

  /** Journals what was seen, unless read-only, and brings the report up to date. */
  private synchronized void witness(
      RecoveryContext current,
      List<IncidentEvent.Offline> outages,
      List<ElectionResult> returned,
      Instant at,
      String name) {
    try {
      current.witnessed(outages, returned, at);
    } catch (FileException e) {
      app.post(() -> incident.event(ReportText.notRecorded(e)));
    }
    session.repairs().refresh();
    if (!returned.isEmpty() && !current.readOnly()) {
      writeReport(current, name);
    } else {
      current.log().report().ifPresent(found -> report = new ReportText(found, name).summary());
    }
  }

  private synchronized void writeReport(RecoveryContext current, String name) {
    current
        .report()
        .ifPresent(
            found -> {
              ReportText text = new ReportText(found, name);
              List<String> lines = new ArrayList<>(text.summary());
              try {
                lines.add(3, ReportText.location(current.log().write(found, text::markdown)));
              } catch (FileException e) {
                lines.add(3, ReportText.notWritten(e));
              }
              report = lines;
            });
  }

  /** How the last run ended, and the incident report as of the last change. */
  List<String> report() {
    return runs.isEmpty() ? report : report(runs.get(runs.size() - 1));
  }

  List<String> report(RunningChange run) {
    return Stream.of(run.outcome(), List.of(""), report).flatMap(List::stream).toList();
  }

  /** Whether anything was begun from this console. */
  boolean any() {
    return !runs.isEmpty()
        || session.repairs().any()
        || session.salvageRuns().anyMatch(SalvageRun::any);
  }

  boolean running() {
    return electing()
        || session.repairs().running()
        || session.salvageRuns().anyMatch(SalvageRun::running);
  }

  boolean stopped() {
    return stopped;
  }

  boolean electing() {
    return runs.stream().anyMatch(RunningChange::running);
  }

  /** Nothing new is sent from now on; elections that were sent are still verified. */
  void stop() {
    stopped = true;
  }

  /** True if a run broke off, or the last attempt for a partition did not succeed. */
  boolean failed() {
    Map<TopicPartition, ElectionResult> last = new HashMap<>();
    runs.forEach(run -> last.putAll(run.results()));
    return !runs.stream().allMatch(RunningChange::clean)
        || session.repairs().failed()
        || session.salvageRuns().anyMatch(SalvageRun::failed)
        || last.values().stream().anyMatch(one -> !one.code().outcome().success());
  }
}
