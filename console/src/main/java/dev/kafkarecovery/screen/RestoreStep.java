package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.history.IncidentHistory;
import dev.kafkarecovery.history.Unrestored;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.restore.RestoreOptions;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.RestoreReview;
import dev.kafkarecovery.text.RestoreText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.RestoreProgress;
import dev.kafkarecovery.workflow.RestoreProposal;
import dev.kafkarecovery.workflow.RestoreWorkflow;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The step that writes the incident's salvaged records back. */
final class RestoreStep {
  static final String KEY = Finding.Kind.NOT_RESTORED.name();

  /**
   * What the journal says.
   *
   * @param optional records that are left out unless the operator chooses them
   * @param waitsFor the repair that should come first
   * @param warnings about the repairs that are open in the records' partitions
   */
  private record Status(
      List<Unrestored> pending, long optional, Optional<String> waitsFor, List<String> warnings) {}

  private final App app;
  private final Session session;
  private final Executor background;
  private final SalvageRun run;
  private final AtomicBoolean reading = new AtomicBoolean();
  private volatile Status status = new Status(List.of(), 0, Optional.empty(), List.of());
  private Supplier<List<StepRow>> runningRows = List::of;

  /** The findings at which the journal was last read. */
  private List<Object> readAt = List.of();

  RestoreStep(App app, Session session, Executor background) {
    this.app = app;
    this.session = session;
    this.background = background;
    run = new SalvageRun(app, session, background);
  }

  SalvageRun run() {
    return run;
  }

  /** Follows the last check of the cluster. */
  void see() {
    RecoveryContext context = session.changes().context();
    if (!run.running() && reading.compareAndSet(false, true)) {
      background.execute(
          () -> {
            try {
              session.repairs().findings().ifPresent(found -> follow(context, found));
            } finally {
              reading.set(false);
            }
          });
    }
  }

  private synchronized void follow(RecoveryContext context, Findings found) {
    List<Object> now = List.of(found.notRestored(), found.partitions(Finding.Kind.OFFLINE).size());
    if (!now.equals(readAt)) {
      readAt = now;
      readJournal(context);
    }
    Set<TopicPartition> ids = new HashSet<>();
    status.pending().forEach(one -> ids.addAll(one.partitions()));
    Map<String, String> open = new LinkedHashMap<>();
    if (found.rewinds().stream().anyMatch(one -> ids.contains(one.id()))) {
      open.put(
          "the rewind", "Rewind the consumer groups first, or they will skip restored records.");
    }
    if (found.partitions(Finding.Kind.BELOW_MIN_ISR).stream()
        .anyMatch(one -> ids.contains(one.id()))) {
      open.put("the move", "Partitions below min ISR accept no records.");
    }
    if (found.transactions().stream().anyMatch(one -> ids.contains(one.open().id()))) {
      open.put(
          "the abort",
          "read_committed consumers will not reach the records until the blocking transactions have ended.");
    }
    status =
        new Status(
            status.pending(),
            status.optional(),
            open.keySet().stream().findFirst(),
            List.copyOf(open.values()));
    app.post(() -> {});
  }

  private synchronized void readJournal(RecoveryContext context) {
    IncidentHistory history = context.log().history();
    Map<Fate, Long> totals = history.salvage().totals();
    status =
        new Status(
            history.unrestored(),
            RestoreReview.KEYS.keySet().stream()
                .mapToLong(fate -> totals.getOrDefault(fate, 0L))
                .sum(),
            status.waitsFor(),
            status.warnings());
  }

  List<StepRow> rows() {
    if (run.running()) {
      return runningRows.get();
    }
    Status known = status;
    Runnable review =
        () -> review(RestoreOptions.intoSource(Set.of(), RestoreOptions.Timestamps.CHECK));
    if (known.pending().isEmpty()) {
      return known.optional() == 0
          ? List.of()
          : List.of(
              row(
                  known.optional(),
                  "left out",
                  "restore if wanted",
                  Role.DIM,
                  /* ready= */ false,
                  List.of(
                      "Nothing needs to be done. Restoring these could repeat records, or bring back ones that were dropped, deleted or never committed. They stay in the salvage directory, and the review shows them."),
                  review));
    }
    Set<String> topics = new TreeSet<>();
    known.pending().forEach(one -> topics.addAll(one.topics()));
    Optional<String> waitsFor =
        session.collect().open() ? Optional.of("collecting") : known.waitsFor();
    List<String> details = new ArrayList<>(known.warnings());
    details.add(
        "Topics: %s. The review compares the records with them, and shows a preview."
            .formatted(Words.few(topics)));
    known
        .pending()
        .forEach(
            one ->
                details.add(
                    "%s in %s"
                        .formatted(
                            Words.count(one.records(), "record"), Words.place(one.directory()))));
    return List.of(
        run.afterwards(
            row(
                known.pending().stream().mapToLong(Unrestored::records).sum(),
                missing(topics),
                "restore" + waitsFor.map(step -> ", after " + step).orElse(""),
                Role.WAITING,
                waitsFor.isEmpty(),
                details,
                review)));
  }

  private static String missing(Set<String> topics) {
    return "missing from " + Words.count(topics.size(), "topic");
  }

  private static StepRow row(
      long records,
      String effect,
      String next,
      Role role,
      boolean ready,
      List<String> details,
      Runnable action) {
    return new StepRow(
        KEY,
        StepRow.order(Finding.Kind.NOT_RESTORED),
        Words.count(records, "salvaged record"),
        effect,
        next,
        role,
        OptionalDouble.empty(),
        ready,
        details,
        Optional.of(action));
  }

  private void review(RestoreOptions options) {
    AtomicBoolean cancelled = new AtomicBoolean();
    Screen waiting =
        new TextScreen(
            app,
            () -> "Review",
            width ->
                TextScreen.wrap(
                    List.of("Comparing the salvaged records with their topics ..."), width)) {
          @Override
          List<Binding> bindings() {
            return List.of(
                Binding.of(
                    Key.Kind.ESCAPE,
                    "cancel",
                    "change nothing",
                    () -> {
                      cancelled.set(true);
                      app.close(this);
                    }));
          }
        };
    app.open(waiting);
    RecoveryContext context = session.changes().context();
    List<String> warnings = new ArrayList<>(status.warnings());
    if (session.collect().open()) {
      warnings.add(
          "The disks may hold more records. Collect them first, so that all return in order.");
    }
    background.execute(
        () -> {
          Supplier<Screen> next =
              propose(
                  context, options, warnings, () -> cancelled.get() || session.changes().stopped());
          app.post(
              () -> {
                boolean wanted = app.isOpen(waiting);
                app.close(waiting);
                if (wanted) {
                  app.open(next.get());
                }
              });
        });
  }

  private Supplier<Screen> propose(
      RecoveryContext context,
      RestoreOptions options,
      List<String> warnings,
      BooleanSupplier stop) {
    try {
      RestoreWorkflow workflow = new RestoreWorkflow(context);
      Optional<Salvage> salvage =
          workflow.incidentSalvage(why -> warnings.add("Not included: " + why + "."));
      if (salvage.isPresent()) {
        RestoreProposal proposal = workflow.propose(salvage.get(), options, stop);
        return () -> screen(context, proposal, warnings);
      }
    } catch (SalvageException | ClusterException e) {
      warnings.add(0, RunText.nothingSent(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return () -> TextScreen.of(app, RunText.NOTHING_TO_SEND, warnings);
  }

  private Screen screen(RecoveryContext context, RestoreProposal proposal, List<String> warnings) {
    RestoreReview text = new RestoreReview(proposal);
    return new ConsentScreen(
        app,
        new SalvagePage(
                text.action() + " on " + session.clusterName(),
                Stream.concat(Stream.of(text.effect(), ""), text.classes().stream()).toList(),
                Stream.of(
                        warnings,
                        RestoreText.warnings(proposal),
                        RestoreText.blocked(proposal, RestoreReview::advice))
                    .flatMap(List::stream)
                    .toList(),
                text.preview(app.clock().instant()))
            .text(app),
        text.consent(),
        session.readOnly(),
        choices(proposal),
        () -> apply(context, proposal));
  }

  private List<Binding> choices(RestoreProposal proposal) {
    RestoreOptions options = proposal.options();
    List<Binding> choices = new ArrayList<>();
    RestoreReview.KEYS.forEach(
        (fate, key) -> {
          Set<Fate> other = new HashSet<>(options.included());
          if (other.remove(fate) || (proposal.skipped().containsKey(fate) && other.add(fate))) {
            choices.add(
                choice(
                    key,
                    RestoreReview.label(fate),
                    RestoreOptions.intoSource(other, options.timestamps())));
          }
        });
    if (options.timestamps() == RestoreOptions.Timestamps.RENEW) {
      choices.add(
          choice(
              't', "original timestamps", options.withTimestamps(RestoreOptions.Timestamps.CHECK)));
    } else if (proposal.needsNewTimestamps() || run.failed()) {
      choices.add(
          choice('t', "new timestamps", options.withTimestamps(RestoreOptions.Timestamps.RENEW)));
    }
    return choices;
  }

  private Binding choice(char key, String label, RestoreOptions other) {
    return Binding.of(
        Key.ctrl(key),
        label,
        "review with or without: " + label,
        () -> {
          app.close(app.top());
          review(other);
        });
  }

  private void apply(RecoveryContext context, RestoreProposal proposal) {
    RestoreProgress progress = new RestoreProgress();
    long total = proposal.records();
    Instant begun = app.clock().instant();
    StepRow row =
        row(
            total,
            missing(proposal.topics()),
            "",
            Role.WAITING,
            /* ready= */ false,
            List.of(),
            run::offerStop);
    runningRows =
        () -> {
          long done = Math.min(total, progress.acknowledged());
          String left =
              done == 0 || done == total
                  ? ""
                  : Words.about(
                      Duration.between(begun, app.clock().instant())
                          .multipliedBy(total - done)
                          .dividedBy(done));
          return List.of(
              row.showing(
                  left,
                  OptionalDouble.of((double) done / Math.max(1, total)),
                  List.of(
                      "Restored %s. c stops it."
                          .formatted(RestoreText.progress(progress, total)))));
        };
    run.start(
        stop -> {
          new RestoreWorkflow(context).apply(proposal, progress, stop);
          readJournal(context);
          return new SalvageRun.Outcome(
              RestoreText.result(progress.acknowledged(), total, progress.obstacles().isEmpty()),
              RestoreText.obstacles(progress.obstacles(), RestoreReview::advice));
        });
  }
}
