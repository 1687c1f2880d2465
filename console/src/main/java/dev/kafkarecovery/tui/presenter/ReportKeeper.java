package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.results.ReportText;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Journals what the console sees, and keeps the incident report. */
public final class ReportKeeper {
  /**
   * Metadata shows dead leaders for a while, so outages seen this soon after a silence are part of
   * it.
   */
  private static final Duration AFTERMATH = Duration.ofMinutes(10);

  private final ConsoleContext console;
  private List<String> lines = List.of();

  private List<String> brief = List.of();
  private List<FindingKind<?>> found = List.of();
  private Optional<CheckPresenter.Result> counted = Optional.empty();
  private Optional<Instant> silentSince = Optional.empty();

  /** Not journalled until a partition is seen offline: it may have been the network. */
  private Optional<IncidentEvent.Silence> silence = Optional.empty();

  private boolean refused;

  /** The brokers whose disks were compared with each other while none answered. */
  private final Set<Integer> compared = new HashSet<>();

  private final Set<Integer> seenStarting = new HashSet<>();
  private volatile boolean written;

  public ReportKeeper(ConsoleContext console, CheckPresenter checks) {
    this.console = console;
    checks.onChecked(() ->
        checked(
            checks.steps().stream().<FindingKind<?>>map(CheckPresenter.FindingRow::kind).toList(),
            checks.result()));
  }

  /** The report quotes the last check, which can change without an operation. */
  private void checked(List<FindingKind<?>> kinds, Optional<CheckPresenter.Result> result) {
    if (!kinds.equals(found) || !result.equals(counted)) {
      RecoveryContext context = console.context();
      String name = console.connection().name();
      console
          .jobs()
          .start(
              () -> {
                refresh(context, name);
                return true;
              },
              done -> {});
    }
    found = kinds;
    counted = result;
  }

  /** The report as of the last change. */
  List<String> lines() {
    return lines;
  }

  /** Its result and its path; all of it if it could not be written. */
  List<String> brief() {
    return brief;
  }

  /** Whether this console has written the report, or has tried to. */
  public boolean written() {
    return written;
  }

  /**
   * No broker answers. Mere silence counts as an outage only if the brokers that answer afterwards
   * were seen to be starting meanwhile.
   */
  public void unanswered(Instant since, boolean refused) {
    silentSince = Optional.of(since);
    this.refused |= refused;
    compared.addAll(console.state().advice().stopped().behind().keySet());
    for (BrokerRecovery broker : console.state().recovery().values()) {
      if (broker.comingBack()) {
        seenStarting.add(broker.broker());
      }
    }
  }

  /** The new outages, with the silence before them. */
  private List<IncidentEvent> news(ClusterSnapshot snapshot) {
    Instant now = snapshot.takenAt();
    silence = silence.filter(past -> now.isBefore(past.until().plus(AFTERMATH)));
    List<Integer> live =
        snapshot.brokers().stream().filter(Broker::serving).map(Broker::id).toList();
    boolean confirmed = refused || (!live.isEmpty() && seenStarting.containsAll(live));
    if (silentSince.isPresent() && confirmed) {
      boolean disksCompared =
          compared.size() > 1
              && snapshot.brokers().stream().map(Broker::id).allMatch(compared::contains);
      IncidentEvent.Silence ended =
          new IncidentEvent.Silence(
              silentSince.get(), now, Optional.of(true).filter(any -> disksCompared));
      silence = Optional.of(silence.map(ended::with).orElse(ended));
    }
    silentSince = Optional.empty();
    refused = false;
    compared.clear();
    seenStarting.clear();
    List<IncidentEvent> news = new ArrayList<>(console.context().log().observe(snapshot));
    if (!news.isEmpty()) {
      silence.ifPresent(news::add);
      silence = Optional.empty();
    }
    return news;
  }

  /**
   * Journals new outages and the partitions that got a leader without an election from here, unless
   * read-only.
   *
   * @param afterwards runs once that is done
   * @return false if there was nothing new
   */
  public boolean recordOutages(
      ClusterSnapshot snapshot, List<ElectionResult> returned, boolean first, Runnable afterwards) {
    RecoveryContext context = console.context();
    String name = console.connection().name();
    List<IncidentEvent> outages = news(snapshot);
    if (!first && outages.isEmpty() && returned.isEmpty()) {
      return false;
    }
    console
        .jobs()
        .start(
            () -> {
              synchronized (this) {
                try {
                  context.recordOutages(outages, returned, snapshot.takenAt());
                } catch (FileException e) {
                  console.jobs().post(() -> console.state().event(ReportText.notRecorded(e)));
                }
                console.jobs().post(afterwards);
                if (returned.isEmpty() || context.readOnly().isPresent()) {
                  showOnly(context, name);
                } else {
                  write(context, name);
                }
                return true;
              }
            },
            done -> {});
    return true;
  }

  /** Writes the report after an operation, for that operation's job. */
  Runnable afterChange() {
    RecoveryContext context = console.context();
    String name = console.connection().name();
    return () -> write(context, name);
  }

  private void showOnly(RecoveryContext context, String name) {
    context
        .log()
        .report()
        .ifPresent(report -> {
          ReportText text = new ReportText(report, name);
          show(text.summary(List.of()), text.result());
        });
  }

  /** From the journals as they are. */
  private synchronized void refresh(RecoveryContext context, String name) {
    if (written) {
      context.log().report().ifPresent(report -> write(context, name, report));
    } else {
      showOnly(context, name);
    }
  }

  private synchronized void write(RecoveryContext context, String name) {
    context.report().ifPresent(report -> write(context, name, report));
  }

  private synchronized void write(RecoveryContext context, String name, IncidentReport report) {
    written = true;
    ReportText text = new ReportText(report, name);
    try {
      String location = ReportText.location(context.log().write(report, text::markdown));
      List<String> result = new ArrayList<>(text.result());
      result.add(location);
      show(text.summary(List.of(location)), result);
    } catch (FileException e) {
      List<String> onlyCopy = text.summary(List.of(ReportText.notWritten(e)));
      show(onlyCopy, onlyCopy);
    }
  }

  private void show(List<String> summary, List<String> result) {
    console
        .jobs()
        .post(() -> {
          lines = summary;
          brief = result;
        });
  }
}
