package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.execute.ExecutionSettings;
import dev.kafkarecovery.history.IncidentReport;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.text.FindingText;
import dev.kafkarecovery.text.RepairReview;
import dev.kafkarecovery.text.RepairText;
import dev.kafkarecovery.text.ReportText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.IncidentLog;
import dev.kafkarecovery.workflow.MoveProgress;
import dev.kafkarecovery.workflow.MoveWorkflow;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.Repair;
import dev.kafkarecovery.workflow.RepairCheck;
import dev.kafkarecovery.workflow.SalvageTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the commands of bin/kafka-repair share: a picocli mixin with their options. */
final class RepairRunner {
  private static final Duration CONNECT = Duration.ofSeconds(30);
  private static final int GAUGE = 20;

  /** Makes the proposal of one command. */
  interface Proposer {
    RepairReview propose(
        RecoveryContext context, Findings findings, BrokerDisks disks, Output output)
        throws InterruptedException;
  }

  /** The document of {@code --output json}. The findings are missing if the check failed. */
  record Document(
      int version,
      String clusterId,
      int exitStatus,
      boolean dryRun,
      Optional<Boolean> applicationsWork,
      Optional<Boolean> finished,
      Optional<List<FindingsOutput.Row>> findings,
      List<RepairResult> changes,
      List<String> warnings) {}

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();
  @Mixin private final ChangeOptions change = new ChangeOptions();

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Append to this journal, and read earlier steps from it.")
  private @Nullable Path journal;

  @Option(
      names = "--output",
      paramLabel = "table|markdown|json",
      description = "Format of standard output.")
  private Output.Format format = Output.Format.table;

  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private volatile String clusterId = "";
  private volatile Optional<Findings> findings = Optional.empty();
  private volatile List<RepairResult> changes = List.of();

  boolean dryRun() {
    return change.dryRun();
  }

  int check(Environment environment) throws InterruptedException {
    Output output = output(environment);
    try (Cluster cluster = connection.open(environment)) {
      Findings found = new RepairCheck(context(environment, cluster, Optional.empty())).run();
      output.title(
          "%s on %s"
              .formatted(Words.count(found.health().partitions().size(), "partition"), name()));
      show(found, output, /* details= */ true);
      return finish(environment, output, found.applicationsWork());
    }
  }

  int report(Environment environment) throws InterruptedException {
    Output output = new Output(environment, format);
    try (Cluster cluster = connection.open(environment)) {
      RecoveryContext context = context(environment, cluster, Optional.empty());
      Findings found = new RepairCheck(context).run();
      Optional<IncidentReport> report =
          context
              .report()
              .map(
                  one ->
                      one.checked(
                          new RepairHistory.LastCheck(
                              found.health().cluster().takenAt(), found.rows())));
      if (report.isEmpty()) {
        output.error(
            "No incident of %s is in this user's journals of the last 14 days. Name a journal with --journal."
                .formatted(name()));
        return ExitStatus.FAILED;
      }
      ReportText text = new ReportText(report.get(), name());
      switch (format) {
        case table -> output.lines(text.summary());
        case markdown ->
            new Output(environment, Output.Format.table).lines(text.markdown().lines().toList());
        case json -> output.rawDocument(report.get().json());
      }
      if (!context.readOnly()) {
        Journals.writeReport(
            context.log(),
            report.get(),
            connection,
            format == Output.Format.table ? output : Output.withoutResults(environment));
      }
      return ExitStatus.FINE;
    }
  }

  /**
   * Checks, reviews, applies and checks again.
   *
   * @param what the change, for messages; empty to stop after the review
   * @param open the findings that mean that this command has not done its job
   */
  int repair(
      Environment environment,
      Optional<String> what,
      Optional<Path> salvage,
      Predicate<Findings> open,
      Proposer proposer)
      throws InterruptedException {
    connection.properties();
    what.ifPresent(words -> change.checkMayChange(environment, words));
    Output output = output(environment);
    BrokerDisks disks = connection.disks();
    try (Cluster cluster = connection.open(environment, disks)) {
      RecoveryContext context = context(environment, cluster, salvage);
      if (what.isPresent()) {
        change.checkMayChangeCluster(environment, clusterId);
        Journals.store(journal, environment).check();
      }
      RepairCheck check = new RepairCheck(context);
      Findings found = check.afterChange();
      RepairReview review = proposer.propose(context, found, disks, output);
      Repair repair = review.repair();
      changes = repair.changes();
      boolean success = RepairText.problems(changes).isEmpty();
      print(review, output);
      if (repair.planned() == 0) {
        output.line(
            success && !open.test(found) ? "Nothing to change." : "Nothing can be changed now.");
      } else if (dryRun() || what.isEmpty()) {
        output.line(
            "%s%s would be made."
                .formatted(
                    dryRun() ? "Dry run: " : "Nothing was sent: ",
                    Words.count(repair.planned(), "change")));
      } else if (!change.yes()
          && !repair
              .consent()
              .map(wanted -> output.ask(review.question(wanted)).equals(wanted))
              .orElseGet(() -> output.agreed(review.action() + "?"))) {
        output.error("Not confirmed: nothing was sent.");
        success = false;
      } else {
        success = apply(repair, environment, output);
        found = check.afterChange();
        context
            .report()
            .ifPresent(report -> Journals.writeReport(context.log(), report, connection, output));
      }
      show(found, output, /* details= */ false);
      return finish(environment, output, success && !open.test(found));
    }
  }

  private void print(RepairReview review, Output output) {
    boolean any = review.repair().planned() > 0;
    if (any) {
      output.title(review.action() + " on " + name());
      RepairText.planned(changes).forEach(line -> output.line("- " + line));
      output.line("");
      output.lines(review.remarks());
    }
    if (any || review.repair() instanceof MoveWorkflow) {
      warnings.addAll(review.warnings());
      review.warnings().forEach(output::error);
    }
    RepairText.problems(changes).forEach(output::error);
  }

  private boolean apply(Repair repair, Environment environment, Output output)
      throws InterruptedException {
    List<String> said = RepairText.problems(changes);
    // What a second signal would print.
    changes =
        changes.stream()
            .map(
                one ->
                    one.status() == RepairResult.Status.PLANNED
                        ? one.as(RepairResult.Status.UNVERIFIED, "see the journal")
                        : one)
            .toList();
    environment.stop().sending();
    ScheduledExecutorService gauge = Executors.newSingleThreadScheduledExecutor();
    try {
      var unused =
          gauge.scheduleWithFixedDelay(
              () -> repair.progress().map(RepairRunner::gauge).ifPresent(output::error),
              2,
              5,
              TimeUnit.SECONDS);
      changes = repair.apply(environment.stop()::requested);
    } finally {
      gauge.shutdownNow();
    }
    environment.stop().idle();
    RepairText.problems(changes).stream()
        .filter(line -> !said.contains(line))
        .forEach(output::error);
    output.lines(RepairText.totals(changes));
    return changes.stream().allMatch(RepairResult::success);
  }

  private static String gauge(MoveProgress progress) {
    int filled = (int) (progress.fraction() * GAUGE);
    return "[%s%s] %3d %%  %s"
        .formatted(
            "#".repeat(filled),
            ".".repeat(GAUGE - filled),
            (int) (progress.fraction() * 100),
            RepairText.progress(progress));
  }

  private RecoveryContext context(Environment environment, Cluster cluster, Optional<Path> salvage)
      throws InterruptedException {
    clusterId = cluster.snapshot(Targets.of(Set.of()), CONNECT).clusterId();
    boolean readOnly =
        dryRun()
            || change.readOnly()
            || new ConfigFile(environment.variables()).readOnly(clusterId).isPresent();
    return new RecoveryContext(
        cluster,
        new IncidentLog(Journals.store(journal, environment), clusterId),
        Optional.of("this run is read-only").filter(any -> readOnly),
        salvage.map(
            directory ->
                new SalvageTarget(directory, /* folderPerRun= */ true, /* bestEffort= */ false)),
        ExecutionSettings.DEFAULT);
  }

  private String name() {
    return connection.clusterName().isEmpty() ? clusterId : connection.clusterName();
  }

  private void show(Findings found, Output output, boolean details) {
    findings = Optional.of(found);
    FindingText.limit(found).ifPresent(warnings::add);
    FindingsOutput.of(found, connection, journal).print(output, details);
  }

  private Output output(Environment environment) {
    Output output = new Output(environment, format);
    environment
        .stop()
        .lastWords(
            (reason, status) -> {
              warnings.add(reason);
              output.document(() -> document(status));
            });
    return output;
  }

  private int finish(Environment environment, Output output, boolean success) {
    int status = environment.stop().status().orElse(success ? ExitStatus.FINE : ExitStatus.FAILED);
    output.document(() -> document(status));
    return status;
  }

  private Document document(int status) {
    return new Document(
        1,
        clusterId,
        status,
        dryRun(),
        findings.map(Findings::applicationsWork),
        findings.map(Findings::finished),
        findings.map(found -> FindingsOutput.of(found, connection, journal).rows()),
        changes,
        warnings);
  }
}
