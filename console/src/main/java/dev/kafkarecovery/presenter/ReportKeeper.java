package dev.kafkarecovery.presenter;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.text.ReportText;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.util.ArrayList;
import java.util.List;

/** Journals what the console sees, and keeps the incident report. */
public final class ReportKeeper {
  private final Desk desk;
  private List<String> lines = List.of();

  public ReportKeeper(Desk desk) {
    this.desk = desk;
  }

  /** The report as of the last change. */
  List<String> lines() {
    return lines;
  }

  /**
   * Journals new outages and the partitions that got a leader without an election from here, unless
   * read-only.
   *
   * @param afterwards runs once that is done
   * @return false if there was nothing new
   */
  public boolean witness(
      ClusterSnapshot snapshot, List<ElectionResult> returned, boolean first, Runnable afterwards) {
    RecoveryContext context = desk.context();
    String name = desk.connection().name();
    List<IncidentEvent.Offline> outages = context.log().observe(snapshot);
    if (!first && outages.isEmpty() && returned.isEmpty()) {
      return false;
    }
    desk.jobs()
        .start(
            () -> {
              synchronized (this) {
                try {
                  context.witnessed(outages, returned, snapshot.takenAt());
                } catch (FileException e) {
                  desk.jobs().post(() -> desk.incident().event(ReportText.notRecorded(e)));
                }
                desk.jobs().post(afterwards);
                if (returned.isEmpty() || context.readOnly().isPresent()) {
                  context
                      .log()
                      .report()
                      .ifPresent(found -> show(new ReportText(found, name).summary()));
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
    RecoveryContext context = desk.context();
    String name = desk.connection().name();
    return () -> write(context, name);
  }

  private synchronized void write(RecoveryContext context, String name) {
    context
        .report()
        .ifPresent(
            found -> {
              ReportText text = new ReportText(found, name);
              List<String> summary = new ArrayList<>(text.summary());
              try {
                summary.add(3, ReportText.location(context.log().write(found, text::markdown)));
              } catch (FileException e) {
                summary.add(3, ReportText.notWritten(e));
              }
              show(summary);
            });
  }

  private void show(List<String> summary) {
    desk.jobs().post(() -> lines = summary);
  }
}
