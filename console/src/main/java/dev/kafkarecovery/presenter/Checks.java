package dev.kafkarecovery.presenter;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.debug.DebugLog;
import dev.kafkarecovery.finding.Finding;
import dev.kafkarecovery.finding.Findings;
import dev.kafkarecovery.finding.Kind;
import dev.kafkarecovery.history.IncidentReport;
import dev.kafkarecovery.history.NetResult;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.FindingText;
import dev.kafkarecovery.text.RepairText;
import dev.kafkarecovery.text.ReportText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.StepText;
import dev.kafkarecovery.time.Deadline;
import dev.kafkarecovery.time.Ticker;
import dev.kafkarecovery.ui.Jobs;
import dev.kafkarecovery.ui.TextScreen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks in the background whether applications work, and keeps the last result. */
public final class Checks {
  /** A slow check is followed by a pause of this many times its duration. */
  private static final int REST = 3;

  private static final Duration SLOW = Duration.ofSeconds(1);
  private static final Duration OLD = Duration.ofMinutes(1);

  /** A next step, worded in the background so that drawing stays fast. */
  record Step(
      Finding<?> finding, String problem, String effect, String label, List<String> details) {
    Kind<?> kind() {
      return finding.kind();
    }
  }

  /**
   * What the incident has cost.
   *
   * @param remarks what the sums do not cover, and since when applications can write
   * @param finished whether no repair is left
   */
  public record Result(NetResult net, List<String> remarks, boolean finished) {}

  private record Checked(
      Findings findings,
      List<Step> steps,
      List<String> done,
      String verdict,
      Optional<Result> result) {
    long count(Kind<?> kind) {
      return findings.evidence(kind).size();
    }
  }

  private final Desk desk;

  private final List<Runnable> listeners = new ArrayList<>();

  private Optional<Checked> last = Optional.empty();
  private Optional<String> trouble = Optional.empty();
  private Deadline rest = Deadline.after(Duration.ZERO);
  private boolean checking;

  public Checks(Desk desk) {
    this.desk = desk;
  }

  /** Runs after each check that gave findings. */
  void onChecked(Runnable listener) {
    listeners.add(listener);
  }

  /** Begins anew on the present cluster. */
  public void connect() {
    last = Optional.empty();
  }

  /** Checks again, unless a check is under way or the last one was slow. */
  public void refresh() {
    if (rest.passed() && !checking) {
      checking = true;

      desk.jobs()
          .start(
              this::run,
              took -> {
                checking = false;
                rest =
                    Deadline.after(
                            took.compareTo(SLOW) < 0 ? Duration.ZERO : took.multipliedBy(REST))
                        .atMost(OLD.dividedBy(4));
              });
    }
  }

  /** The check that follows an operation, for that operation's job. */
  Jobs.Task<Duration> afterChange() {

    return this::run;
  }

  /** One at a time, so that results arrive in order. Gives the time that it took. */
  private synchronized Duration run() throws InterruptedException {
    long begun = Ticker.SYSTEM.nanoTime();
    try {
      Checked checked = worded(desk.incident().collector().check(Collector.Scope.CONFIRMED));
      desk.jobs()
          .post(
              () -> {
                last = Optional.of(checked);
                trouble = Optional.empty();
                desk.incident().evidenceChanged();
                listeners.forEach(Runnable::run);
              });
    } catch (RuntimeException e) {
      DebugLog.failure("a check", e);
      desk.jobs().post(() -> trouble = Optional.of(RunText.cause(e)));
      desk.jobs().post(desk.incident()::evidenceChanged);
    }
    return Ticker.SYSTEM.since(begun);
  }

  private static Checked worded(Findings findings) {
    List<Step> steps = new ArrayList<>();
    for (Finding<?> finding : findings.all()) {
      FindingText text = FindingText.of(finding, findings, "");
      String label = new StepText(finding.step(), findings).label();
      steps.add(new Step(finding, text.problem(), text.effect(), label, text.details()));
    }
    return new Checked(
        findings,
        steps,
        RepairText.totals(
            findings.history().results().stream()
                .map(RepairHistory.Entry::result)
                .filter(RepairResult::success)
                .toList()),
        FindingText.verdict(findings.summaries()),
        resultOf(findings));
  }

  private static Optional<Result> resultOf(Findings findings) {
    Optional<IncidentReport> report =
        findings.has(ReplicaCheck.OFFLINE) ? Optional.empty() : findings.report();
    if (report.isEmpty() || report.get().topics().isEmpty()) {
      return Optional.empty();
    }
    ReportText text = new ReportText(report.get(), "");
    NetResult net = report.get().net();
    List<String> remarks = new ArrayList<>();

    remarks.addAll(text.limits(net));
    if (findings.applicationsWork()) {
      text.writable().ifPresent(remarks::add);
    }
    return Optional.of(new Result(net, remarks, findings.finished()));
  }

  /** Empty while partitions are offline, and without an incident. */
  public Optional<Result> result() {
    return last.flatMap(Checked::result);
  }

  /** Empty before the first check. */
  public Optional<Findings> findings() {
    return last.map(Checked::findings);
  }

  List<Step> steps() {
    return last.map(Checked::steps).orElse(List.of());
  }

  /** What was repaired in this incident. */
  public List<String> done() {
    return last.map(Checked::done).orElse(List.of());
  }

  /** The last check in a few lines, for the terminal after the console has closed. */
  public List<String> summary() {
    return last.stream()
        .flatMap(
            one ->
                Stream.concat(
                    Stream.of("", "At the last check: " + one.verdict()),
                    one.steps().stream().map(step -> "- " + step.problem())))
        .toList();
  }

  /** The command for the step with this key, after a comment that says when to run it. */
  public Optional<List<String>> command(String key, String connection) {
    return steps().stream()
        .filter(step -> step.kind().code().equals(key))
        .findFirst()
        .map(
            step ->
                new StepText(step.finding().step(), findings().orElseThrow()).forShell(connection))
        .filter(lines -> !lines.isEmpty());
  }

  /** Those of {@link #notWritable} that are internal, and have a row of their own. */
  public long internalNotWritable() {
    return last.map(one -> one.count(ReplicaCheck.INTERNAL_BELOW_MIN_ISR)).orElse(0L);
  }

  public long notWritable() {
    return last.map(
            one ->
                one.count(ReplicaCheck.BELOW_MIN_ISR)
                    + one.count(ReplicaCheck.INTERNAL_BELOW_MIN_ISR))
        .orElse(0L);
  }

  /**
   * The line under the table once no partition is offline.
   *
   * @param busy whether any step is open or running
   */
  public TextScreen.Line verdict(boolean busy) {
    Optional<Checked> recent =
        last.filter(
            one ->
                one.count(ReplicaCheck.OFFLINE) == 0
                    && one.findings()
                        .health()
                        .cluster()
                        .takenAt()
                        .plus(OLD)
                        .isAfter(desk.app().clock().instant()));
    if (trouble.isPresent() || recent.isEmpty()) {
      return new TextScreen.Line(
          trouble
              .map(why -> "Applications could not be checked: " + why)
              .orElse("Checking whether applications work ..."),
          Role.WAITING);
    }
    boolean clear = recent.get().findings().finished();
    if (clear && (busy || !desk.incident().advice().steps().isEmpty())) {
      return new TextScreen.Line(FindingText.UNFINISHED, Role.WAITING);
    }
    Optional<String> unsearched = FindingText.unsearched(recent.get().findings());
    if (!clear) {
      return new TextScreen.Line(
          recent.get().verdict() + unsearched.map(hint -> " " + hint).orElse(""), Role.WAITING);
    }
    List<String> sentences = new ArrayList<>(List.of(recent.get().verdict()));
    FindingText.limit(recent.get().findings()).ifPresent(sentences::add);
    Optional<NetResult> net = recent.get().result().map(Result::net);
    if (net.isPresent() && !net.get().nothingLost()) {
      sentences.add("l shows the report by topic.");
    }
    // Abandoned records are left out by default, although they may have been acknowledged.
    boolean whole =
        net.map(
                sums ->
                    sums.nothingMissing()
                        && !sums.reasonsLeftOut().containsKey(Fate.ABANDONED)
                        && !sums.reasonsLeftOut().containsKey(Fate.OUT_OF_ORDER))
            .orElse(true);
    boolean mayHideMore = unsearched.isPresent() && recent.get().findings().history().anyElection();
    return new TextScreen.Line(
        String.join(" ", sentences), whole && !mayHideMore ? Role.DONE : Role.TEXT);
  }
}
