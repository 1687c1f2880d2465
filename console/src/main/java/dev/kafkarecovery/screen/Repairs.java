package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Finding.Kind;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.FindingText;
import dev.kafkarecovery.text.RepairReview;
import dev.kafkarecovery.text.RepairText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.MoveProgress;
import dev.kafkarecovery.workflow.MoveWorkflow;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.RepairCheck;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/** Checks the cluster in the background, shows the findings as steps, and runs their repairs. */
final class Repairs {
  /** A slow check is followed by a pause of this many times its duration. */
  private static final int REST = 3;

  private static final long SLOW_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Duration OLD = Duration.ofMinutes(1);

  /** A check, worded in the background so that drawing stays fast. */
  private record Shown(
      Findings findings, List<Finding> found, List<StepRow> rows, List<String> done) {
    long count(Kind kind) {
      return found.stream().filter(one -> one.kind() == kind).mapToLong(Finding::count).sum();
    }
  }

  private record Running(Kind kind, RepairReview review) {}

  private final App app;
  private final Session session;
  private final Executor background;
  private final RepairReviews reviews;
  private final List<Running> running = new CopyOnWriteArrayList<>();
  private final Map<String, List<String>> failures = new ConcurrentHashMap<>();
  private final AtomicBoolean checking = new AtomicBoolean();
  private volatile Optional<RepairCheck> check = Optional.empty();
  private volatile Optional<Shown> shown = Optional.empty();
  private volatile Optional<String> trouble = Optional.empty();
  private volatile long restUntil = System.nanoTime();
  private volatile boolean any;

  Repairs(App app, Session session, BrokerDisks disks, Executor background) {
    this.app = app;
    this.session = session;
    this.background = background;
    reviews = new RepairReviews(app, session, this, disks, background);
  }

  /** Begins anew on this cluster. */
  void connect(RecoveryContext context) {
    check = Optional.of(new RepairCheck(context));
    shown = Optional.empty();
  }

  /** Checks again, unless a check is under way or the last one was slow. */
  void refresh() {
    if (System.nanoTime() - restUntil >= 0 && checking.compareAndSet(false, true)) {
      background.execute(
          () -> {
            try {
              check(/* afterChange= */ false);
            } finally {
              checking.set(false);
            }
          });
    }
  }

  /** Blocks; for a background thread. */
  synchronized void check(boolean afterChange) {
    long begun = System.nanoTime();
    try {
      Findings findings =
          afterChange ? check.orElseThrow().afterChange() : check.orElseThrow().run();
      List<Finding> found = findings.rows();
      shown =
          Optional.of(
              new Shown(
                  findings,
                  found,
                  found.stream()
                      .filter(one -> one.kind() != Kind.OFFLINE)
                      .map(one -> row(new FindingText(one, findings)))
                      .toList(),
                  RepairText.totals(
                      findings.history().results().stream()
                          .map(RepairHistory.Entry::result)
                          .filter(RepairResult::success)
                          .toList())));
      failures.keySet().retainAll(found.stream().map(one -> one.kind().name()).toList());
      trouble = Optional.empty();
    } catch (ClusterException e) {
      trouble = Optional.of(String.valueOf(e.getMessage()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    long took = System.nanoTime() - begun;
    restUntil =
        System.nanoTime()
            + (afterChange || took < SLOW_NANOS ? 0 : Math.min(REST * took, OLD.toNanos() / 4));
    app.post(() -> {});
  }

  private StepRow row(FindingText text) {
    Kind kind = text.finding().kind();
    Role role =
        switch (kind.severity()) {
          case BLOCKING -> Role.OFFLINE;
          case UNKNOWN, PENDING -> Role.WAITING;
          case NOTICE -> Role.DIM;
        };
    Optional<Runnable> review = reviews.of(text);
    return new StepRow(
        kind.name(),
        StepRow.order(kind),
        FindingText.problem(text.finding()),
        text.effect(),
        text.next(),
        role,
        OptionalDouble.empty(),
        review.isPresent() && !text.waits(),
        text.details(),
        review);
  }

  /** The last check; empty before the first one. */
  Optional<Findings> findings() {
    return shown.map(Shown::findings);
  }

  List<StepRow> rows() {
    // Until something is elected, the screen belongs to the elections and to what blocks now.
    boolean early =
        !session.incident().decisions().isEmpty()
            && findings()
                .filter(found -> found.history().anyElection() || !found.settings().isEmpty())
                .isEmpty();
    Map<String, StepRow> rows = new LinkedHashMap<>();
    shown.stream()
        .flatMap(last -> last.rows().stream())
        .filter(row -> !early || row.role() == Role.OFFLINE)
        .forEach(row -> rows.put(row.key(), row));
    failures.forEach(
        (key, problems) ->
            rows.computeIfPresent(
                key,
                (same, row) ->
                    row.showing("incomplete: see below", OptionalDouble.empty(), problems)));
    for (Running run : running) {
      Optional<MoveProgress> progress = run.review().repair().progress();
      String key = run.kind().name();
      StepRow row =
          rows.getOrDefault(
              key,
              new StepRow(
                  key,
                  StepRow.order(run.kind()),
                  run.review().action(),
                  "",
                  "",
                  Role.WAITING,
                  OptionalDouble.empty(),
                  /* ready= */ false,
                  List.of(),
                  Optional.empty()));
      rows.put(
          key,
          row.showing(
              progress.map(RepairText::timeLeft).orElse("working ..."),
              progress.map(one -> OptionalDouble.of(one.fraction())).orElse(OptionalDouble.empty()),
              progress.map(RepairText::progress).stream().toList()));
    }
    return List.copyOf(rows.values());
  }

  /** What was repaired in this incident. */
  List<String> done() {
    return shown.map(Shown::done).orElse(List.of());
  }

  /** The last check in a few lines, for the terminal after the console has closed. */
  List<String> summary() {
    return shown.stream()
        .flatMap(
            last ->
                Stream.concat(
                    Stream.of("", "At the last check: " + FindingText.verdict(last.found())),
                    last.found().stream().map(one -> "- " + FindingText.problem(one))))
        .toList();
  }

  long notWritable() {
    return shown
        .map(last -> last.count(Kind.BELOW_MIN_ISR) + last.count(Kind.INTERNAL_BELOW_MIN_ISR))
        .orElse(0L);
  }

  /**
   * The line under the table once no partition is offline.
   *
   * @param otherSteps whether steps besides the repairs are open
   */
  TextScreen.Line verdict(boolean otherSteps) {
    Optional<Shown> last =
        shown.filter(
            one ->
                one.count(Kind.OFFLINE) == 0
                    && one.findings()
                        .health()
                        .cluster()
                        .takenAt()
                        .plus(OLD)
                        .isAfter(app.clock().instant()));
    if (trouble.isPresent() || last.isEmpty()) {
      return new TextScreen.Line(
          trouble
              .map(why -> "Applications could not be checked: " + why)
              .orElse("Checking whether applications work ..."),
          Role.WAITING);
    }
    boolean clear =
        last.get().found().stream()
            .allMatch(one -> one.kind().severity() == Finding.Severity.NOTICE);
    if (clear && (otherSteps || running())) {
      return new TextScreen.Line(FindingText.UNFINISHED, Role.WAITING);
    }
    return new TextScreen.Line(
        FindingText.verdict(last.get().found())
            + FindingText.limit(last.get().findings())
                .or(() -> Optional.of("Records may still be lost: l shows the report."))
                .filter(any -> clear)
                .map(limit -> " " + limit)
                .orElse(""),
        clear ? Role.DONE : Role.WAITING);
  }

  Binding lowerMinIsr(Optional<StepRow> cursor) {
    Kind kind =
        cursor.filter(row -> row.key().equals(Kind.INTERNAL_BELOW_MIN_ISR.name())).isPresent()
            ? Kind.INTERNAL_BELOW_MIN_ISR
            : Kind.BELOW_MIN_ISR;
    return Binding.of(
            'm',
            notWritable() > 0 ? "lower min ISR" : "",
            "lower min.insync.replicas of blocked %stopics for now"
                .formatted(kind == Kind.BELOW_MIN_ISR ? "" : "internal "),
            () -> reviews.minIsr(kind))
        .unless(
            () ->
                notWritable() > 0
                    ? Optional.empty()
                    : Optional.of("No partition is below its minimum ISR."));
  }

  /** Why this repair cannot be applied now. */
  Optional<String> obstacle(RepairReview review) {
    if (running.stream()
        .anyMatch(other -> other.review().repair().getClass().equals(review.repair().getClass()))) {
      return Optional.of("A repair of this kind is still running: wait for its result.");
    }
    return review.repair().planned() > 0
        ? Optional.empty()
        : Optional.of("Nothing can be changed now.");
  }

  void apply(Kind kind, RepairReview review) {
    Running run = new Running(kind, review);
    running.add(run);
    failures.remove(kind.name());
    any = true;
    Runnable conclude = session.changes().conclusion();
    background.execute(
        () -> {
          try {
            List<RepairResult> results = review.repair().apply(session.changes()::stopped);
            conclude.run();
            ended(kind, RepairText.totals(results), RepairText.problems(results));
          } catch (FileException | SalvageException | ClusterException e) {
            ended(kind, List.of(), List.of(RunText.nothingSent(e)));
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          } finally {
            running.remove(run);
          }
        });
  }

  private void ended(Kind kind, List<String> totals, List<String> problems) {
    if (!problems.isEmpty()) {
      failures.put(kind.name(), problems);
    }
    app.post(
        () -> {
          Stream.concat(problems.stream(), totals.stream())
              .forEach(
                  line ->
                      session.incident().event(Words.moment(app.clock().instant()) + "  " + line));
          app.say(
              problems.isEmpty()
                  ? String.join(" ", totals)
                  : "Incomplete (l: details). " + problems.get(0));
        });
  }

  boolean moving() {
    return running.stream().anyMatch(run -> run.review().repair() instanceof MoveWorkflow);
  }

  boolean running() {
    return !running.isEmpty();
  }

  boolean any() {
    return any;
  }

  boolean failed() {
    return !failures.isEmpty();
  }
}
