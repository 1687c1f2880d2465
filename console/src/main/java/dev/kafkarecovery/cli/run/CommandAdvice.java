package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.ConfiguredSources;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.RememberedDisks;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.nodes.FaultText;
import dev.kafkarecovery.text.nodes.LostBrokerText;
import dev.kafkarecovery.text.nodes.VerdictText;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.steps.AdviceStepText;
import dev.kafkarecovery.text.steps.NextStepsText;
import dev.kafkarecovery.text.steps.StartText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives the collector a command's sources, and prints what the advisor makes of them. */
public final class CommandAdvice {
  private final Environment environment;
  private final ConnectionOptions connection;
  private final BrokerDisks disks;
  private final @Nullable Path journal;
  private final Output output;
  private final Set<Integer> lost;
  private final Collector collector;
  private Advice last;
  private boolean journalsDisks;
  private RememberedDisks remembered = RememberedDisks.NONE;

  /**
   * @param lost the brokers that the options declare lost
   */
  public CommandAdvice(
      Environment environment,
      ConnectionOptions connection,
      BrokerDisks disks,
      @Nullable Path journal,
      Output output,
      Set<Integer> lost) {
    this(environment, connection, disks, journal, output, lost, Optional.empty());
  }

  /**
   * @param missingJournal the journal, if this command was to read it and it does not exist
   */
  public CommandAdvice(
      Environment environment,
      ConnectionOptions connection,
      BrokerDisks disks,
      @Nullable Path journal,
      Output output,
      Set<Integer> lost,
      Optional<Path> missingJournal) {
    this.environment = environment;
    this.connection = connection;
    this.disks = disks;
    this.journal = journal;
    this.output = output;
    this.lost = lost;
    collector = new Collector(disks, connection.named(missingJournal));
    Journals.recallProofs(disks, journal, environment);
    last = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(lost));
  }

  /** For a command that has its context, and takes no lost brokers. */
  public static CommandAdvice of(
      Environment environment,
      ConnectionOptions connection,
      ConfigFile config,
      BrokerDisks disks,
      @Nullable Path journal,
      RecoveryContext context,
      Output output)
      throws InterruptedException {
    CommandAdvice sources =
        new CommandAdvice(environment, connection, disks, journal, output, Set.of());
    var unusedSaved = sources.selectSavedSources(config, context.log().clusterId());
    var unused = sources.connect(context);
    return sources;
  }

  Collector collector() {
    return collector;
  }

  /** Takes the sources that were saved for this cluster ID; true if there are any. */
  public boolean selectSavedSources(ConfigFile config, String clusterId) {
    try {
      return new ConfiguredSources(
              connection, config, environment, disks, journal, id -> Optional.empty())
          .select(clusterId);
    } catch (InvalidOptionException e) {
      output.error(
          "A saved progress source is ignored: %s (%s)".formatted(e.getMessage(), config.file()));
      return true;
    }
  }

  /**
   * Turns to the cluster that has answered; gives its context with the files to search for
   * elections.
   */
  public RecoveryContext connect(RecoveryContext opened) throws InterruptedException {
    RecoveryContext context = opened.searching(connection.electionSources(disks));
    var unused = collector.connect(context, connection.errorLog(disks));
    List<Declarations.Disk> journalled =
        collector.recall(broker -> output.error(JournalText.overtaken(broker)));
    if (!environment.released()) {
      journalsDisks = context.readOnly().isEmpty();
      remembered = RememberedDisks.open(journalled, disks, context.log().clusterId());
      remembered
          .failed()
          .forEach((disk, why) -> output.error(JournalText.diskNotResumed(disk, why)));

      disks
          .listing()
          .localDirectories()
          .forEach((directory, broker) -> {
            if (remembered.opened().contains(broker)) {
              output.error(JournalText.diskResumed(broker, directory));
            }
          });
    }
    return context;
  }

  /** Whether {@link #connect} has opened disks, so that earlier snapshots lack their logs. */
  public boolean remembersDisks() {
    return !remembered.opened().isEmpty();
  }

  /** Whether any file is known in which a check could find elections by others. */
  boolean hasFiles() {
    return hasNodeSource() || !connection.hosts().metadataLogs().isEmpty();
  }

  private boolean hasNodeSource() {
    return connection.hasNodeSource() || !disks.nodes().isEmpty();
  }

  /**
   * Journals the lost brokers and the disks of a verb for later ones. The older programs neither
   * give nor take them.
   */
  void remember() {
    try {
      if (!environment.released()) {
        collector.remember(lost, remembered);
      }
    } catch (FileException e) {
      output.error(JournalText.notRecorded(e));
    }
  }

  /** Null if no source tells of the brokers that do not serve. The caller closes it. */
  public @Nullable RecoveryWatch watch(Consumer<Map<Integer, BrokerRecovery>> listener) {
    return hasNodeSource() ? connection.recoveryWatch(environment, disks, listener) : null;
  }

  /**
   * Returns the brokers that count as lost. Only a declared one without an open disk may be
   * starting.
   */
  public Set<Integer> readLost(IncidentHistory history, ClusterSnapshot now)
      throws InterruptedException {
    Declarations declared = history.declarations(now);
    List<Broker> unread = new ArrayList<>();
    declared.unended(now).forEach(one -> now.broker(one.broker()).ifPresent(unread::add));
    unread.removeIf(broker -> disks.brokers().contains(broker.id()));
    try (RecoveryWatch watch = unread.isEmpty() ? null : watch(known -> {})) {
      if (watch == null) {
        return declared.lostBrokers(now, Map.of());
      }
      watch.watch(unread);
      return declared.lostBrokers(
          now, watch.await(node -> !node.start().pending(), Collector.READ_LIMIT));
    }
  }

  /** By what has been read so far. */
  Advice advice() {
    Set<Integer> declared = collector.declaredLost();
    declared.addAll(lost);
    return advise(declared);
  }

  private Advice advise(Set<Integer> declared) {
    last = Advisor.advise(collector.evidence(), OperatorChoices.ofLost(declared), last);
    // The quorum's steps read running nodes too.
    boolean needsQuorum =
        last.steps().stream().anyMatch(step -> step.stage() == Stage.CONTROLLER)
            || last.nodes().values().stream()
                .anyMatch(node -> node.outcome().has(StartRisk.Kind.METADATA_OLDER));
    Map<String, Integer> leftOut = new HashMap<>(disks.listing().localDirectories());
    leftOut
        .values()
        .removeIf(id ->
            needsQuorum
                || last.cluster()
                    .flatMap(seen -> seen.broker(id))
                    .filter(Broker::serving)
                    .isEmpty());
    // The journal keeps an old copy until the right directories are named, which then replace it.
    disks
        .listing()
        .localDirectories()
        .forEach((directory, id) -> {
          if (journalsDisks && disks.oldCopy(id).isPresent()) {
            leftOut.put(directory, id);
          }
        });
    connection.leaveOut(leftOut.keySet());
    if (last.cluster().isPresent()) {
      connection.stillStopped(last.nodes().keySet());
    }
    environment
        .envelope()
        .ifPresent(json -> json.advised(last, this::options, connection.kafkaTools()));
    return last;
  }

  /** The advice if only the brokers are lost that the options name. */
  Advice adviceAsTyped() {
    return advise(lost);
  }

  /** Reads every source again. */
  public Advice readAll(Collector.Scope scope) throws InterruptedException {
    try (RecoveryWatch watch = watch(known -> {})) {
      var unused = collector.readAll(watch, scope);
    }
    remember();
    return advice();
  }

  /** The same for a command that goes on if the cluster cannot be read. */
  Advice tryToReadAll() throws InterruptedException {
    try {
      return readAll(Collector.Scope.CONFIRMED);
    } catch (ClusterException | UsageException e) {
      output.error("The cluster could not be checked: %s.".formatted(e.getMessage()));
      collector.forgetCluster();
      return advice();
    }
  }

  /** Adds the findings to what has been read, if the cluster answers. */
  Advice withFindings() throws InterruptedException {
    try {
      // The steps for offline partitions come before anything that a second check could change.
      boolean anyOffline = !advice().partitions().decisions().isEmpty();
      var unused = collector.check(anyOffline ? Collector.Scope.ONCE : Collector.Scope.CONFIRMED);
    } catch (ClusterException e) {
      output.error("Applications were not checked: %s.".formatted(e.getMessage()));
    }
    return advice();
  }

  /**
   * Reads the nodes while no broker answers; empty if no source tells of them. The JSON has a step
   * even then.
   */
  public Optional<Advice> readWithoutCluster() throws InterruptedException {
    collector.forgetCluster();
    try (RecoveryWatch watch = watch(known -> {})) {
      if (watch != null) {
        collector.readJournals(
            connection.stopped(disks),
            Journals.store(journal, environment),
            id -> !environment.released() && Contexts.mayJournal(connection, id));
        collector.readNodes(watch, Collector.Patience.ESTIMATES);
      }
    }
    return Optional.of(advice()).filter(any -> hasNodeSource());
  }

  /** Prints all that is known while no broker answers, and gives those lines. */
  public List<String> withoutCluster() throws InterruptedException {
    Advice advice = readWithoutCluster().orElse(null);
    if (advice == null) {
      return List.of();
    }
    List<String> lines =
        new ArrayList<>(AdviceLine.plain(new StartText(advice, options()).withoutCluster()));
    lines.addAll(VerdictText.verified(advice, connection.verified()));
    lines.add("");
    lines.addAll(next(advice));
    return print(lines);
  }

  /**
   * Runs a first reading of the cluster. If that fails, the steps that remain are printed before
   * its error.
   */
  public <T> T orWithoutCluster(BackgroundTask.Task<T> reading) throws InterruptedException {
    try {
      return reading.run();
    } catch (ClusterException e) {
      var unused = withoutCluster();
      throw e;
    }
  }

  /** Prints the verdict on each stopped node, and gives those lines. */
  public List<String> verdicts(Advice advice) {
    List<String> lines = new ArrayList<>(AdviceLine.plain(new StartText(advice, options()).all()));
    for (Broker broker : advice.cluster().map(ClusterSnapshot::brokers).orElse(List.of())) {
      List<StartFault> suspects = collector.errorLog().suspects(broker);
      if (!suspects.isEmpty()) {
        lines.add("");
        lines.addAll(FaultText.whileServing(broker.id(), suspects.get(0)));
      }
    }
    lines.addAll(LostBrokerText.declared(advice));
    lines.addAll(VerdictText.verified(advice, connection.verified()));
    return print(lines);
  }

  private List<String> print(List<String> lines) {
    output.verbatim(lines);
    return lines.stream().filter(line -> !line.isEmpty()).toList();
  }

  public List<String> next(Advice advice) {
    return new NextStepsText(advice, options(), connection.kafkaTools()).lines();
  }

  /** Ends a command with the next steps, unless it was told to stop. */
  public void printNext() throws InterruptedException {
    if (!environment.stop().requested()) {
      next(tryToReadAll()).forEach(output::error);
    }
  }

  /** The open steps that belong before a change of this stage, for its review. */
  List<String> warningsBefore(Stage stage) throws InterruptedException {
    Advice advice = tryToReadAll();
    return AdviceStepText.warnings(advice, advice.before(stage));
  }

  /** The options that a printed command needs. */
  public String options() {
    return connection.withAllSources(journal);
  }
}
