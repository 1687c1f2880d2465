package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.cli.options.ChangeOptions;
import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.FindingsOutput;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingText;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.results.RepairText;
import dev.kafkarecovery.text.reviews.RepairReview;
import dev.kafkarecovery.text.steps.AdviceStepText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What the check, the report and the repairs share: a picocli mixin with their options. */
public final class RepairRunner {

  private static final int GAUGE = 20;

  /** What a command does with its proposal before that is shown. */
  public interface Inspection {
    void of(Repair repair, Findings findings, Output output);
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
      Optional<List<FindingsOutput.Stopped>> stoppedBrokers,
      List<RepairResult> changes,
      List<String> warnings) {}

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Mixin public final ConnectionOptions connection = new ConnectionOptions();
  @Mixin public final ChangeOptions change = new ChangeOptions();

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Append to this journal, and read earlier steps from it.")
  public @Nullable Path journal;

  @Option(
      names = "--output",
      paramLabel = "table|markdown|json",
      description = "Format of standard output.")
  public Output.Format format = Output.Format.table;

  public final List<String> warnings = new CopyOnWriteArrayList<>();
  public volatile String clusterId = "";

  private volatile Optional<Advice> checked = Optional.empty();
  private volatile List<RepairResult> changes = List.of();

  public boolean dryRun() {
    return change.dryRun();
  }

  /**
   * Journals which brokers are down, and tells of the journals and of declarations that this run
   * lacks.
   */
  public void journalBrokers(
      RecoveryContext context, Findings found, Set<Integer> lost, Output output) {
    ClusterSnapshot cluster = context.log().lastSeen().brokers(found.health().cluster());
    List<String> notices =
        new ArrayList<>(
            found.unread(UnreadSource.Source.JOURNAL).stream().map(JournalText::unread).toList());
    if (!lost.containsAll(found.health().downBrokers())) {
      Journals.declaredEarlier(
              context.log().history(), cluster, lost, found.offline().nodes(), /* applied= */ false)
          .ifPresent(notices::add);
    }
    try {
      context.remember(List.of(), List.of());
    } catch (FileException e) {
      notices.add(JournalText.notRecorded(e));
    }
    warnings.addAll(notices);
    notices.forEach(output::error);
  }

  /**
   * Checks, reviews, applies and checks again.
   *
   * @param what the change, for messages; empty to stop after the review
   * @param salvage where the supplied disks are saved before a move; empty to leave them alone
   */
  public int repair(
      Environment environment,
      Optional<String> what,
      Optional<Path> salvage,
      RepairRequest request,
      Inspection inspection)
      throws InterruptedException {
    connection.properties();
    what.ifPresent(words -> change.checkMayChange(environment, words));
    Output output = output(environment);
    OperationRunner runner =
        new OperationRunner(environment, output, change.yes(), dryRun() || what.isEmpty());
    BrokerDisks disks = connection.disks(environment);
    try (Cluster cluster = connection.open(environment, disks)) {
      Set<Integer> lost = request instanceof MoveRequest asked ? asked.lost() : Set.of();
      CommandAdvice sources =
          new CommandAdvice(environment, connection, disks, journal, output, lost);
      RecoveryContext context =
          sources.connect(
              runner.admit(
                  sources.orWithoutCluster(
                      () -> context(environment, cluster, sources, salvage, output)),
                  connection));
      if (what.isPresent()) {
        context.log().journals().check();
      }
      Advice advice = sources.readAll(Collector.Scope.of(request));
      Findings found = advice.findings().orElseThrow();
      journalBrokers(
          context,
          found,
          request instanceof MoveRequest move ? move.lost() : found.health().downBrokers(),
          output);
      Repair repair =
          sources
              .collector()
              .propose(
                  found, request, salvage.isPresent() ? disks.listing().partitions() : Set.of());
      inspection.of(repair, found, output);
      changes = repair.changes();
      RepairReview review = RepairReview.of(repair);
      List<Step> earlier = repair.planned() == 0 ? List.of() : advice.before(request);
      Review shown = review.on(name()).warning(AdviceStepText.warnings(advice, earlier));
      warnings.addAll(shown.warnings());
      runner.show(shown);
      if (repair.planned() == 0) {
        boolean done = repair.dryRun().complete() && !request.mayMissWork(found);
        output.line(done ? "Nothing to change." : "Nothing can be changed now.");
        if (!done) {
          runner.failed();
        }
      } else if (runner.run(repair, new Presenter(review, output))) {

        advice = sources.readAll(Collector.Scope.CONFIRMED);
        found = advice.findings().orElseThrow();
        context
            .report()
            .ifPresent(report -> Journals.writeReport(context.log(), report, connection, output));
      }
      if (request.mayMissWork(found)) {
        runner.failed();
      }
      show(advice, output, /* details= */ false);
      return finish(output, runner.status());
    }
  }

  private final class Presenter implements OperationRunner.Presenter<MoveProgress, RepairOutcome> {
    private final RepairReview review;
    private final Output output;

    Presenter(RepairReview review, Output output) {
      this.review = review;
      this.output = output;
    }

    @Override
    public String action() {
      return review.action();
    }

    @Override
    public void starting() {
      // What a second signal would print.
      changes =
          changes.stream()
              .map(result ->
                  result.status() == RepairResult.Status.PLANNED
                      ? result.as(RepairResult.Status.UNVERIFIED, "see the journal")
                      : result)
              .toList();
    }

    @Override
    public Optional<String> gauge(MoveProgress progress) {
      int filled = (int) (progress.fraction() * GAUGE);
      return Optional.of(
          "[%s%s] %3d %%  %s"
              .formatted(
                  "#".repeat(filled),
                  ".".repeat(GAUGE - filled),
                  (int) (progress.fraction() * 100),
                  RepairText.progress(progress)));
    }

    @Override
    public void predicted(RepairOutcome outcome) {
      output.line(
          "%s%s would be made."
              .formatted(
                  dryRun() ? "Dry run: " : "Nothing was sent: ",
                  Words.count(review.repair().planned(), "change")));
    }

    @Override
    public void applied(RepairOutcome outcome) {
      List<String> said = RepairText.problems(review.repair().changes());
      changes = outcome.results();
      RepairText.problems(changes).stream()
          .filter(line -> !said.contains(line))
          .forEach(output::error);
      output.lines(RepairText.totals(changes));
    }
  }

  public RecoveryContext context(
      Environment environment,
      Cluster cluster,
      CommandAdvice sources,
      Optional<Path> salvage,
      Output output)
      throws InterruptedException {
    RecoveryContext context =
        change
            .contexts(environment, journal)
            .savingTo(log ->
                salvage.map(directory ->
                    new SalvageTarget(
                        directory, /* folderPerRun= */ true, /* bestEffort= */ false)))
            .identify(cluster);
    clusterId = context.log().clusterId();
    if (context.readOnly().isPresent()) {
      connection.hosts().repeatSources();
    }
    var unused = sources.selectSavedSources(ConfigFile.of(command), clusterId);
    context
        .log()
        .journals()
        .missing()
        .map(JournalText::missing)
        .ifPresent(notice -> {
          warnings.add(notice);
          output.error(notice);
        });
    return context;
  }

  public String name() {
    return connection.clusterName().isEmpty() ? clusterId : connection.clusterName();
  }

  /** The status for the exit code and the JSON. The older programs go by the findings alone. */
  public static Advice.Status status(Advice advice, Environment environment) {
    if (!environment.released()) {
      return advice.status();
    }
    Findings found = advice.findings().orElseThrow();
    if (!found.applicationsWork()) {
      return Advice.Status.BLOCKED;
    }
    return found.finished() ? Advice.Status.DONE : Advice.Status.STEPS_REMAIN;
  }

  public void show(Advice advice, Output output, boolean details) {
    checked = Optional.of(advice);
    advice.findings().flatMap(FindingText::limit).ifPresent(warnings::add);
    AdviceStepText.unread(advice).ifPresent(warnings::add);
    AdviceStepText.undeclared(advice).ifPresent(warnings::add);
    new FindingsOutput(advice, connection.withAllSources(journal), connection.kafkaTools())
        .print(output, details);
  }

  public Output output(Environment environment) {
    Output output = new Output(environment, format);
    environment
        .stop()
        .finalOutput((reason, status) -> {
          warnings.add(reason);
          output.document(() -> document(status, output.environment()));
        });
    return output;
  }

  public int finish(Output output, int status) {
    output.document(() -> document(status, output.environment()));
    return status;
  }

  private Document document(int status, Environment environment) {

    String options =
        environment.released() ? connection.asTyped(journal) : connection.withAllSources(journal);
    return new Document(
        1,
        clusterId,
        status,
        dryRun(),
        checked.map(advice -> status(advice, environment).applicationsWork()),
        checked.map(advice -> status(advice, environment) == Advice.Status.DONE),
        checked.map(advice ->
            new FindingsOutput(advice, options, connection.kafkaTools()).rows(environment)),
        checked.map(advice -> FindingsOutput.stopped(advice, environment)),
        changes,
        environment.withNames(warnings));
  }

  public static void alone(String option, boolean combined) {
    if (combined) {
      throw new UsageException(
          option + " is a repair of its own: run it without the options of other repairs");
    }
  }

  public static Set<String> given(@Nullable Set<String> names) {
    return names == null ? Set.of() : names;
  }

  /** Not an error, so that a command can be repeated after it has succeeded. */
  public static void warnUnmatched(
      @Nullable Set<String> names, Predicate<String> matched, String message, Output output) {
    given(names).stream()
        .filter(matched.negate())
        .forEach(name -> output.error(message.replace("%s", name)));
  }
}
