package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.replicas.IsrGrowth;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.text.findings.FindingText;
import dev.kafkarecovery.text.results.RecordTotalsText;
import dev.kafkarecovery.text.results.ReportText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.steps.FindingStepText;
import dev.kafkarecovery.tui.widget.Jobs;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks in the background whether applications work, and keeps the last result. */
public final class CheckPresenter {
  /** A slow check is followed by a pause of this many times its duration. */
  private static final int REST = 3;

  private static final Duration SLOW = Duration.ofSeconds(1);
  private static final Duration OLD = Duration.ofMinutes(1);

  /** A next step, worded in the background so that drawing stays fast. */
  record FindingRow(
      Finding<?> finding, String problem, String effect, String label, List<String> details) {
    FindingKind<?> kind() {
      return finding.kind();
    }
  }

  /**
   * What the incident has cost.
   *
   * @param internal that of Kafka's own topics
   * @param remarks what the sums do not cover
   */
  public record Result(RecordTotals net, RecordTotals internal, List<String> remarks) {
    /** Abandoned records are left out by default, although they may have been acknowledged. */
    public boolean whole() {
      return net.nothingMissing()
          && !net.reasonsLeftOut().containsKey(RecordStatus.ABANDONED)
          && !net.reasonsLeftOut().containsKey(RecordStatus.OUT_OF_ORDER);
    }
  }

  private record Checked(
      Findings findings,
      List<FindingRow> steps,
      List<String> done,
      Optional<String> limit,
      List<PartitionHealth> catchingUp,
      boolean salvageMissing,
      Optional<Result> result) {
    long count(FindingKind<?> kind) {
      return findings.evidence(kind).size();
    }
  }

  private final ConsoleContext console;

  private final List<Runnable> listeners = new ArrayList<>();

  private Optional<Checked> last = Optional.empty();
  private Optional<String> trouble = Optional.empty();
  private Deadline rest = Deadline.after(Duration.ZERO);
  private List<String> earlier = List.of();
  private boolean changed;
  private boolean checking;
  private boolean askingMetadata;

  /** Of the last check. On a slow line, one can be {@link #OLD} before it ends. */
  private Instant endedAt = Instant.MIN;

  public CheckPresenter(ConsoleContext console) {
    this.console = console;
  }

  /** Runs after each check that gave findings. */
  void onChecked(Runnable listener) {
    listeners.add(listener);
  }

  /** Begins again on the present cluster. */
  public void connect() {
    last = Optional.empty();
  }

  /** Checks again, unless a check is under way, or the last one was slow and still holds. */
  public void refresh() {
    if ((rest.passed() || overtaken()) && !checking) {
      checking = true;

      console
          .jobs()
          .start(
              this::run,
              took -> {
                checking = false;
                rest =
                    Deadline.after(
                            took.compareTo(SLOW) < 0 ? Duration.ZERO : took.multipliedBy(REST))
                        .atMost(OLD.dividedBy(4));
              });
    } else if (!checking && trouble.isEmpty()) {
      endRestIfIsrGrew();
    }
  }

  /** Followers often catch up within seconds, and the metadata alone shows that. */
  private void endRestIfIsrGrew() {
    List<PartitionHealth> awaited = last.map(Checked::catchingUp).orElse(List.of());
    if (askingMetadata || awaited.isEmpty()) {
      return;
    }
    askingMetadata = true;
    Cluster cluster = console.context().cluster();
    console
        .jobs()
        .start(
            () -> IsrGrowth.since(awaited, cluster),
            grown -> {
              askingMetadata = false;
              if (grown) {
                rest = Deadline.after(Duration.ZERO);
                refresh();
              }
            },
            failure -> askingMetadata = false);
  }

  /** Whether brokers or leaders have come or gone since the last check, which succeeded. */
  private boolean overtaken() {
    return trouble.isEmpty()
        && console.state().advice().steps().stream()
            .anyMatch(step -> step.action() == Action.CHECK);
  }

  /** The check that follows an operation, for that operation's job. */
  Jobs.Task<Duration> afterChange() {

    changed = true;
    return this::run;
  }

  /** One at a time, so that results arrive in order. Gives the time that it took. */
  private synchronized Duration run() throws InterruptedException {
    long begun = Ticker.SYSTEM.nanoTime();
    try {
      Checked checked = worded(console.state().collector().check(Collector.Scope.CONFIRMED));
      console
          .jobs()
          .post(() -> {
            if (!changed) {
              earlier = checked.done();
            }
            last = Optional.of(checked);

            endedAt = console.app().clock().instant();
            trouble = Optional.empty();
            console.state().evidenceChanged();
            listeners.forEach(Runnable::run);
          });
    } catch (RuntimeException e) {
      DebugLog.failure("a check", e);
      console.jobs().post(() -> trouble = Optional.of(RunText.cause(e)));
      console.jobs().post(console.state()::evidenceChanged);
    }
    return Ticker.SYSTEM.since(begun);
  }

  private Checked worded(Findings findings) {
    List<FindingRow> steps = new ArrayList<>();
    for (Finding<?> finding : findings.all()) {
      FindingText text = FindingText.of(finding, findings, "");
      String label = new FindingStepText(finding.step(), findings).label();
      steps.add(
          new FindingRow(
              finding,
              text.problem(),
              text.effect(),
              label,
              console.kafkaTools().complete(text.details())));
    }
    Optional<IncidentReport> report = findings.report();
    return new Checked(
        findings,
        steps,
        report.map(ReportText::changes).orElse(List.of()),
        FindingText.limit(findings),
        IsrGrowth.awaited(findings.health()),
        findings.evidence(UnfinishedCheck.NOT_RESTORED).stream()
            .anyMatch(saved -> saved.filesMissing() || !Files.isDirectory(saved.directory())),
        report.filter(known -> !known.topics().isEmpty()).map(CheckPresenter::resultOf));
  }

  private static Result resultOf(IncidentReport report) {
    RecordTotals net = report.net();
    ReportText text = new ReportText(report, "");
    RecordTotals internal = RecordTotals.of(report.topics(/* internal= */ true));
    List<String> remarks = text.briefLimits(net);
    text.reminders(net).forEach(reminder -> remarks.add("To do: " + reminder));
    return new Result(net, internal, remarks);
  }

  /** Empty without an incident. */
  public Optional<Result> result() {
    return last.flatMap(Checked::result);
  }

  /** Returns the account of the records; {@link RecordSum#NONE} if there is nothing to count. */
  public RecordSum sum(RecordsAtRisk offline, boolean anyWithoutNextLeader) {
    boolean firstCheckRuns = last.isEmpty() && checking;
    if (!firstCheckRuns && result().isEmpty() && console.state().decisions().isEmpty()) {
      return RecordSum.NONE;
    }
    // Records that have just left the table are in no term until the next check.
    if (console.connection().live().isPresent()
        && last.filter(checked ->
                checked.count(ReplicaCheck.OFFLINE) <= console.state().decisions().size())
            .isEmpty()) {
      return RecordSum.COUNTING;
    }

    RecordTotals net = result().map(Result::net).orElse(RecordTotals.NONE);
    RecordTotals internal = result().map(Result::internal).orElse(RecordTotals.NONE);
    List<RecordTotalsText.Part> terms = new RecordTotalsText(net).terms(internal, offline);
    String remark = terms.isEmpty() ? RecordTotalsText.NO_LOSS_SEEN : "";
    if (last.filter(Checked::salvageMissing).isPresent()) {
      remark = "A SALVAGE FOLDER IS MISSING";
    } else if (anyWithoutNextLeader) {
      remark = "not counted where the next leader is unknown";
    }
    return new RecordSum(terms, offline.unknown() || net.unknown() || internal.unknown(), remark);
  }

  /** Empty before the first check. */
  public Optional<Findings> findings() {
    return last.map(Checked::findings);
  }

  List<FindingRow> steps() {
    return last.map(Checked::steps).orElse(List.of());
  }

  /** What earlier runs had changed in this incident. */
  public List<String> earlier() {
    return earlier;
  }

  /** The last check in a few lines, for the terminal after the console has closed. */
  public List<String> summary() {
    return last.stream()
        .flatMap(checked ->
            Stream.concat(
                Stream.of(
                    "", "At the last check: " + FindingText.verdict(console.state().advice())),
                checked.steps().stream().map(step -> "- " + step.problem())))
        .toList();
  }

  /** The command for the step with this key, after a comment that says when to run it. */
  public Optional<List<String>> command(String key, String connection) {
    return steps().stream()
        .filter(step -> step.kind().code().equals(key))
        .findFirst()
        .map(step ->
            new FindingStepText(step.finding().step(), findings().orElseThrow())
                .forShell(connection))
        .filter(lines -> !lines.isEmpty());
  }

  /** Those of {@link #notWritable} that are internal. */
  long internalNotWritable() {
    return last.map(checked -> checked.count(ReplicaCheck.INTERNAL_BELOW_MIN_ISR)).orElse(0L);
  }

  public long notWritable() {
    return last.map(checked ->
            checked.count(ReplicaCheck.BELOW_MIN_ISR)
                + checked.count(ReplicaCheck.INTERNAL_BELOW_MIN_ISR))
        .orElse(0L);
  }

  /** Why the last check may no longer hold; empty if it is recent. */
  public Optional<String> outdated() {
    if (trouble.isPresent()) {
      return Optional.of("the check failed: " + trouble.get());
    }
    boolean recent = last.isPresent() && endedAt.plus(OLD).isAfter(console.app().clock().instant());
    return recent ? Optional.empty() : Optional.of("checking ...");
  }

  /** What was checked, and what was not. */
  public List<String> coverage() {
    List<String> lines = new ArrayList<>();
    lines.add(FindingText.verdict(console.state().advice()));
    last.flatMap(Checked::limit).ifPresent(lines::add);
    return lines;
  }
}
