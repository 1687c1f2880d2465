package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Jobs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Keeps the incident's log recovery up to date, also when the sources change. */
final class ProgressMonitor {
  /** The pause between two comparisons while a disk is still being read. */
  private static final long POLL_MS = 1_000;

  private final App app;
  private final ConsoleState state;
  private final ProgressSources sources;
  private final Jobs jobs;
  private volatile Optional<RecoveryWatch> watch = Optional.empty();
  private List<Broker> absent = List.of();
  private final Map<Integer, BrokerRecovery> earlier = new HashMap<>();
  private boolean selected;

  private boolean searching;
  private boolean searched;
  private boolean searchAgain;
  private boolean outdated;

  ProgressMonitor(App app, ConsoleState state, ProgressSources sources, Jobs jobs) {
    this.app = app;
    this.state = state;
    this.sources = sources;
    this.jobs = jobs;
    restart();
  }

  /** Watches all brokers that are known, since none answers. */
  void seeNoCluster() {
    if (!state.withoutCluster() && anySeenToStop()) {
      state.collector().forgetCluster();
      // The main screen now tells of the outage.
      app.say("");
      state.evidenceChanged();
      // No broker gets a verdict before the disks are compared with each other.
      absent = List.of();
      earlier.clear();
      restart();
    }
    if (!state.withoutCluster()) {
      absent = withLastSeen(List.of());
      watch.ifPresent(current -> current.watch(absent));
    } else if (!searching) {
      compareDisks();
    }
  }

  /**
   * Whether a disk shows that a broker of the last snapshot has stopped, and is not just out of
   * reach.
   */
  private boolean anySeenToStop() {
    for (int id : state.snapshot().map(ClusterSnapshot::liveIds).orElse(Set.of())) {
      if (state
          .recovery(id)
          .filter(node -> node.start().diskChecked() && !node.runs())
          .isPresent()) {
        return true;
      }
    }
    return false;
  }

  private List<Broker> withLastSeen(List<Broker> found) {
    Map<Integer, Broker> all = new TreeMap<>();
    found.forEach(broker -> all.put(broker.id(), broker));
    state
        .snapshot()
        .ifPresent(last -> last.brokers().forEach(broker -> all.put(broker.id(), fenced(broker))));
    return List.copyOf(all.values());
  }

  /** Compares the disks again after a save, which has outdated their last comparison. */
  void differencesSaved() {
    compareDisks();
    outdated = searching;
  }

  /** Whether the advice still lists differences that may be saved by now. */
  boolean comparisonOutdated() {
    return outdated && state.withoutCluster();
  }

  /** Compares the disks with each other, unless a broker has answered. */
  void compareDisks() {
    searchAgain = searching;
    if (!searching && state.withoutCluster()) {
      searching = true;
      boolean polling = !stopped().beingRead().isEmpty();
      jobs.start(
          () -> {
            Thread.sleep(polling ? POLL_MS : 0);
            sources.readStopped(state.collector());
            return state.collector().stoppedNodes();
          },
          found -> {
            searching = false;
            outdated &= searchAgain;
            if (state.withoutCluster()) {
              searched = true;
              state.evidenceChanged();
              absent = withLastSeen(found);
              watch.ifPresent(current -> current.watch(absent));
            }
            if (searchAgain || !stopped().beingRead().isEmpty()) {
              compareDisks();
            }
          },
          failure -> {
            searching = false;
            outdated = false;
            app.say(Words.capital(RunText.cause(failure)));
          });
    }
  }

  /** What is known before any broker has answered. */
  StoppedCluster stopped() {
    return state.advice().stopped();
  }

  /** Whether the first search of the sources for brokers has yet to end. */
  boolean looking() {
    return !searched && sources.editor().filter(ProgressSources.Editor::any).isPresent();
  }

  /** What to say while no broker is known. */
  String hint() {
    return looking()
        ? "Looking for the brokers' logs and disks ..."
        : "If the brokers are down, press p to read their logs and disks.";
  }

  /** The last snapshot, or else one of the brokers that the sources tell of. */
  ClusterSnapshot brokers() {
    return state
        .snapshot()
        .filter(last -> !state.withoutCluster())
        .orElseGet(() ->
            new ClusterSnapshot(
                "",
                app.clock().instant(),
                absent,
                0,
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
  }

  void see(ClusterSnapshot snapshot) {
    absent = state.collector().stoppedNodes();
    if (!selected) {
      selected = true;
      sources.editor().ifPresent(editor -> select(editor, snapshot.clusterId()));
    }
    if (searched) {
      searched = false;
      // Verdicts from while no broker answered would stand until their next reading.
      restart();
      earlier
          .values()
          .removeIf(
              node -> node.start().verdict().filter(StartVerdict::onlyUncompared).isPresent());
    }
    watch.ifPresent(current -> current.watch(absent));
  }

  private void select(ProgressSources.Editor editor, String clusterId) {
    try {
      if (editor.select(clusterId)) {
        restart();
      }
    } catch (InvalidOptionException e) {
      String sentence =
          "A saved progress source is ignored: %s (%s)".formatted(e.getMessage(), editor.file());
      state.event(sentence);
      app.say(sentence);
      restart();
    }
  }

  /** What the earlier sources told stands until the new ones have been read. */
  private void take(Map<Integer, BrokerRecovery> latest) {
    earlier
        .keySet()
        .removeIf(id ->
            absent.stream().noneMatch(broker -> broker.id() == id)
                || Optional.ofNullable(latest.get(id))
                    .filter(node -> !node.start().pending())
                    .isPresent());
    Map<Integer, BrokerRecovery> all = new TreeMap<>(latest);
    all.putAll(earlier);
    state
        .choices()
        .endResumed(BrokerRecovery.startingSoundly(all)::contains)
        .forEach(id -> app.say(JournalText.noLongerLost(id)));
    if (state.collector().takeNodes(all)) {
      jobs.start(
          () -> state.collector().readJournals(failure -> {}), history -> state.evidenceChanged());
    }
    state.evidenceChanged();
  }

  /** Withdraws a broker's verdict, since more is known of its disk now. */
  void judgeAgain(int broker) {
    sourcesChanged();
    earlier.remove(broker);
  }

  private void restart() {
    close();
    earlier.putAll(state.recovery());
    watch =
        sources.apply(known -> app.post(() -> watch.ifPresent(current -> take(current.latest()))));
    watch.ifPresent(current -> current.watch(absent));
  }

  /**
   * Whether to suggest a source for this broker. One that is being asked needs none, nor does one
   * whose disk shows that it is down.
   */
  boolean needsSource(Broker broker) {
    Optional<BrokerRecovery> known = state.recovery(broker.id());
    return sources.editor().isPresent()
        && !(sources.editor().get().any() && earlier.containsKey(broker.id()))
        && (!sources.editor().get().any()
            || known.filter(node -> !node.start().pending()).isPresent())
        && known.filter(node -> node.start().diskChecked()).isEmpty()
        && broker.needsProgressSource(known);
  }

  Binding binding() {
    return binding(/* onlyShell= */ false);
  }

  Binding binding(boolean onlyShell) {
    return Binding.of(
            'p',
            "",
            "set a source: a shell, a broker's log, JMX or an exporter",
            () -> editSources(onlyShell))
        .unless(() ->
            sources.editor().isEmpty()
                ? Optional.of("A saved snapshot has no log recovery progress.")
                : Optional.empty());
  }

  void close() {
    watch.ifPresent(RecoveryWatch::close);
  }

  private void editSources(boolean onlyShell) {
    app.open(
        new ProgressSourceScreen(
            app, brokers(), sources.editor().orElseThrow(), jobs, this::sourcesChanged, onlyShell));
  }

  private void sourcesChanged() {
    restart();
    compareDisks();
  }

  private static Broker fenced(Broker broker) {
    return new Broker(
        broker.id(), broker.host(), broker.port(), broker.rack(), Broker.State.FENCED);
  }
}
