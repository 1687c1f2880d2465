package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.progress.InvalidOptionException;
import dev.kafkarecovery.progress.RecoveryWatch;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.Binding;
import dev.kafkarecovery.ui.Jobs;
import java.util.List;
import java.util.Optional;

/** Keeps the incident's log recovery up to date, also when the sources change. */
final class ProgressMonitor {
  private final App app;
  private final Incident incident;
  private final ProgressSources sources;
  private final Jobs jobs;
  private volatile Optional<RecoveryWatch> watch = Optional.empty();
  private List<Broker> absent = List.of();
  private boolean selected;

  ProgressMonitor(App app, Incident incident, ProgressSources sources, Jobs jobs) {
    this.app = app;
    this.incident = incident;
    this.sources = sources;
    this.jobs = jobs;
    restart();
  }

  void see(ClusterSnapshot snapshot) {
    absent = snapshot.brokers().stream().filter(broker -> !broker.live()).toList();
    if (!selected) {
      selected = true;
      sources.editor().ifPresent(editor -> select(editor, snapshot.clusterId()));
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
      incident.event(sentence);
      app.say(sentence);
      restart();
    }
  }

  private void restart() {
    close();
    watch =
        sources.apply(
            known ->
                app.post(() -> watch.ifPresent(current -> incident.recovery(current.latest()))));
    watch.ifPresent(current -> current.watch(absent));
  }

  /** Whether to suggest a source for this broker. One that is being asked needs none. */
  boolean needsSource(Broker broker) {
    Optional<BrokerRecovery> known = Optional.ofNullable(incident.recovery().get(broker.id()));
    return sources.editor().isPresent()
        && (watch.isEmpty() || known.isPresent())
        && broker.needsProgressSource(known);
  }

  Binding binding() {
    return Binding.of(
            'p',
            "",
            "set the source of log recovery progress (JMX or exporter)",
            () ->
                app.open(
                    new ProgressSourceScreen(
                        app,
                        incident.snapshot().orElseThrow(),
                        sources.editor().orElseThrow(),
                        jobs,
                        this::restart)))
        .unless(
            () ->
                sources.editor().isEmpty()
                    ? Optional.of("A saved snapshot has no log recovery progress.")
                    : incident.snapshot().isEmpty()
                        ? Optional.of(StatusText.NO_METADATA)
                        : Optional.empty());
  }

  void close() {
    watch.ifPresent(RecoveryWatch::close);
  }
}
