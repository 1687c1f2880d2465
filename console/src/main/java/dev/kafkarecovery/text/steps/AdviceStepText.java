package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.SourceReading;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingText;
import dev.kafkarecovery.text.findings.ReplicaFindingText;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.nodes.RestartText;
import dev.kafkarecovery.text.partitions.CostText;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.partitions.OfflineCaseText;
import dev.kafkarecovery.text.records.DifferencesText;
import dev.kafkarecovery.text.records.SegmentText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** A step of the advisor in words, the same in the console and in every command. */
public record AdviceStepText(Advice advice, Step step) {

  public static final String LOST_WITHOUT_SAVE =
      "their records are lost, unless they are saved from a disk";
  static final String CONTROLLERS = "a majority of the controllers, or ZooKeeper";

  /** Warns if the command of a move would give up stopped brokers that nobody has declared lost. */
  public static Optional<String> undeclared(Advice advice) {
    Set<Integer> brokers = new TreeSet<>();
    for (Step step : advice.steps()) {
      brokers.addAll(step.movesFrom());
    }
    brokers.retainAll(advice.nodes().keySet());
    brokers.removeAll(advice.lost());
    return brokers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "The command of the move gives up %s, which nobody has declared lost. A broker that returns deletes the moved replicas."
                .formatted(Words.brokers(brokers)));
  }

  /** Names the sources that failed, since their step comes last and may not be printed yet. */
  public static Optional<String> unread(Advice advice) {
    return advice.failedSources().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "This check is incomplete. Not read, or not in full: %s."
                .formatted(failedSources(advice)));
  }

  private static String failedSources(Advice advice) {
    return Words.few(advice.failedSources().stream().map(AdviceStepText::name).distinct().toList());
  }

  /** What a review says of the open steps that belong before its change. */
  public static List<Notice> notices(Advice advice, List<Step> earlier) {
    List<Notice> notices = new ArrayList<>();
    for (Step step : earlier) {
      AdviceStepText text = new AdviceStepText(advice, step);
      List<String> sentences = new ArrayList<>(List.of("Before this change, " + text.sentence()));
      if (step.action() == Action.HOLD_POD || step.action() == Action.RESTORE_HOLD) {
        sentences.addAll(new StepCommands(advice, step, "").lines());
      }
      String gain =
          advice.returnWhole(step) > 0 && step.action() != Action.KEEP_DOWN
              ? (step.hasOffer() || advice.cost(step).allSaved()
                  ? ": the records then stay in place"
                  : ": it may avoid a loss")
              : "";
      notices.add(new Notice("First " + text.what() + gain, sentences, step.partitions()));
    }
    return notices;
  }

  /** The same as sentences. */
  public static List<String> warnings(Advice advice, List<Step> earlier) {
    return Notice.sentences(notices(advice, earlier));
  }

  /** What to do, and why. */
  public String sentence() {
    String why = why();
    return what()
        + (why.isEmpty() ? "" : ": " + why)
        + "."
        + (caveat().isEmpty() ? "" : " " + caveat());
  }

  /** What to know before taking the step, in sentences; may be empty. */
  public String caveat() {
    return new CaveatText(advice, step).sentences();
  }

  private boolean judgedAgain() {
    return advice.risks(step.nodes(), StartRisk.Kind.BEING_READ).size() == step.nodes().size();
  }

  /**
   * Warns of a restart that overtakes the reading of a disk, where other replicas would follow that
   * broker. A pod has its hold instead.
   */
  public Optional<String> restartWarning() {
    boolean outsidePods = step.nodes().stream().allMatch(node -> advice.pod(node).isEmpty());
    boolean uncompared =
        step.action() == Action.READ_DISK || step.action() == Action.SETTLE_VERDICT;
    List<TopicPartition> ids = uncompared && outsidePods ? step.replicated() : List.of();
    return ids.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Until the disks are read, turn off automatic restarts. If a broker returns with fewer records than another replica, that truncates them too, in %s."
                .formatted(Words.few(ComputedList.of(ids, TopicPartition::toString), 3)));
  }

  /** Returns what replaces the reading of a disk where only a provider has access. */
  String onManagedService() {
    if (!advice.startMayTruncate(step.nodes())) {
      return "On a managed service, ask the provider for the broker with its data, wait, and check again.";
    }
    boolean anyRewind = advice.steps().stream().anyMatch(other -> other.stage() == Stage.REWINDS);
    return step.partitionCount() > 0 || !anyRewind
        ? "On a managed service, have the provider copy the volume before it starts the broker."
        : "On a managed service, do the rewinds that are ready, then have the provider copy the volume and start the broker.";
  }

  public String what() {
    boolean endsQuorum = step.action().stops() && advice.quorumNeeds(step.nodes());
    return (endsQuorum ? "at the cost of the quorum, " : "") + action();
  }

  private String action() {
    String brokers = Words.brokers(step.nodes());
    String partitions = Words.count(step.partitionCount(), "partition");
    return switch (step.action()) {
      case HOLD_POD -> "hold " + pods() + " now";
      case RESTORE_HOLD ->
          (PodText.restoreHolds(podList()).isEmpty()
                  ? "do not rely on the hold of "
                  : "restore the hold of ")
              + pods();
      case AWAIT_VOTER ->
          "let %s start, or read %s %s".formatted(pods(), its(), one("disk", "disks"));
      case STOP_STARTING -> "stop %s now, and %s automatic restarts".formatted(brokers, its());
      case STOP_EMPTY_LEADER -> "stop " + brokers + " before you start another";
      case ADD_READER -> "add a reader to " + pods();
      case KEEP_ALL_DOWN -> "keep all brokers down";
      case RESTORE_CONTROLLER -> "bring back a controller";
      case START_CONTROLLERS -> "bring back " + CONTROLLERS;
      case SAVE_DIFFERENCES -> DifferencesText.STEP;
      case START -> "start " + brokers;
      case START_AT_RISK, START_UNCOMPARED ->
          "start %s, although that is not proven safe".formatted(brokers);
      case SAVE ->
          "save %s before %s %s"
              .formatted(
                  unsaved(),
                  brokers,
                  new RecoveringText(advice).anySavesWhileLoading(step.nodes())
                      ? one("serves", "serve")
                      : one("starts", "start"));
      case SAVE_LATER -> "keep " + brokers + " down until another broker serves";
      case FIX -> "fix " + brokers;
      case FIX_LOG -> "keep %s down and fix %s logs".formatted(brokers, its());
      case SUPPLY_DIRS -> "add the other log directories of " + brokers;
      case REPAIR_DIRS ->
          advice.needsRestart(step)
              ? RestartText.step(advice, step.nodes())
              : "make the logs of " + brokers + " readable";
      case AWAIT_VERDICT -> "wait for the verdict on " + brokers;
      case READ_DISK ->
          advice.unsaved().doubted().keySet().containsAll(step.nodes())
              ? "find the logs of " + brokers + " that an election went without"
              : "check whether %s %s safe to start".formatted(brokers, one("is", "are"));
      case SETTLE_VERDICT -> "check what the verdict on " + brokers + " leaves unknown";
      case CHECK_PROCESS ->
          suspected().isEmpty()
              ? "wait for %s, or find out why %s not serve"
                  .formatted(brokers, one("it does", "they do"))
              : "correct the cause in the log of " + brokers;
      case WAIT -> OfflineCaseText.waitFor(step.nodes(), advice.recovery()) + " for " + brokers;
      case AWAIT_ANSWER -> "wait a minute for " + brokers + " to answer";
      case INSPECT ->
          step.forbidsUncleanElections()
              ? new UncleanElectionText(step.partitions()).step()
              : "inspect " + partitions + " before electing";
      case COPY_SEGMENTS -> SegmentText.STEP;
      case ELECT -> election(Words.count(step.partitionCount(), "leader"));
      case KEEP_DOWN ->
          judgedAgain()
                  || step.groups().stream()
                      .anyMatch(group -> group.isElectedBeforeStartOf(step.nodes()))
              ? "wait for a verdict that lets %s start".formatted(brokers)
              : "keep %s down, and do what %s verdict asks for".formatted(brokers, its());
      case DECLARE_LOST ->
          "only if %s will not come back, declare it lost".formatted(one("", "one of ") + brokers);
      case RECREATE -> "create empty replicas for " + partitions;
      case AWAIT_LEADER -> "wait for the leaders that you chose or approved, or choose others";
      case AWAIT_ELECTIONS -> "wait for the elections that are under way";
      case CHECK ->
          advice.cluster().isPresent()
              ? "check whether applications work"
              : advice.recovery().isEmpty()
                  ? "check the connection, or add the disks of the stopped brokers"
                  : "correct any cause that the log shows, and check the node's disk before a start";
      case FINDING -> repair(step.finding().orElseThrow().step());
      case RESTORE_ORDER -> "restore the replica order";
      case END_HOLD -> "remove or release " + pods();
      case READ_SOURCES -> "make %s readable".formatted(failedSources(advice));
      case SEARCH_ELECTIONS -> "search for other elections";
      case RESUME_OPERATOR -> "resume " + PodText.pausedOwners(advice.paused());
    };
  }

  /** Its reason or its cost, as a clause; may be empty. */
  public String why() {
    return switch (step.action()) {
      case HOLD_POD -> "Kubernetes starts a pod as soon as it can, and that start may lose records";
      case RESTORE_HOLD -> PodText.whyNotInForce(podList());
      case AWAIT_VOTER ->
          "a hold would end the controller quorum, and a start after this election truncates records that were not saved";
      case STOP_STARTING -> whyStop();
      case STOP_EMPTY_LEADER ->
          "it lost the records of %s, and the other replicas would truncate to its log"
              .formatted(Words.count(step.partitionCount(), "partition"));
      case ADD_READER -> "no disk can be read without one";
      case KEEP_ALL_DOWN -> "one has met a quorum that lost its metadata";
      case RESTORE_CONTROLLER -> "nothing can be elected without one";
      case START_CONTROLLERS ->
          "%s could not reach one. If they run, check the settings and the network"
              .formatted(Words.brokers(step.nodes()));
      case SAVE_DIFFERENCES -> "a start may truncate them";
      case SAVE ->
          advice.onlyJournalled(step)
              ? "an earlier run saw some that the disk may no longer have. Dismiss those if no disk has them"
              : "a start may truncate unsaved records";
      case SAVE_LATER ->
          "%s on it are not saved. If it has to start first, copy its disk".formatted(unsaved());
      case START, START_AT_RISK, START_UNCOMPARED, FIX, READ_DISK, SETTLE_VERDICT, WAIT -> gain();
      case CHECK_PROCESS -> suspected().isEmpty() ? gain() : suspected();
      case AWAIT_VERDICT -> one("its disk is", "their disks are") + " being read";
      case FIX_LOG, SUPPLY_DIRS, REPAIR_DIRS ->
          step.groups().isEmpty()
              ? "its replicas then need no move"
              : "that may reduce the loss in " + Words.count(step.partitionCount(), "partition");
      case AWAIT_ANSWER ->
          "if not, check that %s, runs, and that --bootstrap-server reaches a broker that runs, with any login in --command-config"
              .formatted(CONTROLLERS);
      case INSPECT ->
          step.forbidsUncleanElections()
              ? UncleanElectionText.REASON
              : OfflineCaseText.cause(step.offlineCase().orElseThrow());
      case COPY_SEGMENTS -> "Kafka may delete them after an election";
      case ELECT -> cost(step.loss());
      case KEEP_DOWN ->
          judgedAgain()
              ? "it is being worked out"
              : "a start would lose records, or harm the quorum";
      case RECREATE ->
          step.anyOnDisk()
              ? "readable records are saved first, and any others are lost"
              : LOST_WITHOUT_SAVE;
      case AWAIT_LEADER -> "they cannot lead now";
      case FINDING -> FindingText.problem(step.finding().orElseThrow()) + ofOtherBrokersToo();
      case RESTORE_ORDER -> "an earlier run has changed it. Wait if that run is still going on";
      case RESUME_OPERATOR -> "it is still paused";
      case END_HOLD -> "Kubernetes does not start a held pod";
      case READ_SOURCES -> "more steps or losses may show there";
      case SEARCH_ELECTIONS ->
          "other partitions may have been elected too, and their groups would skip records";
      case DECLARE_LOST, AWAIT_ELECTIONS, CHECK -> "";
    };
  }

  /** Why each source of {@link Action#READ_SOURCES} failed, where that is known. */
  public List<String> failures() {
    List<String> lines = new ArrayList<>();
    for (SourceReading source : advice.failedSources()) {
      if (!source.detail().isEmpty() && source.kind() != SourceReading.Kind.JOURNAL) {
        lines.add("%s: %s.".formatted(Words.capital(name(source)), source.detail()));
      }
    }
    return lines;
  }

  private static String name(SourceReading source) {
    String owner = source.node() == SourceReading.NO_NODE ? "" : " of node " + source.node();
    return switch (source.kind()) {
      case METADATA -> "the metadata of all topics";
      case METADATA_LOG -> "the metadata log" + owner;
      case SERVER_LOG -> "the server log" + owner;
      case DISK -> "the disk" + owner;
      case PROGRESS -> "the state" + owner;
      case JOURNAL -> "the journal " + source.detail();
    };
  }

  /** Returns the first cause that each log of the step's nodes suggests; may be empty. */
  String suspected() {
    return step.nodes().stream()
        .flatMap(node -> advice.start(node).suspects().stream().limit(1))
        .map(StartFault::clause)
        .distinct()
        .collect(Collectors.joining("; "));
  }

  private String whyStop() {
    if (step.onlyAvertsUncleanElections(advice.nodes())) {
      return "Kafka would elect it, unless you turn off unclean elections before it serves";
    }
    if (advice.onlyElectedUnread(step.nodes())) {
      return "it may truncate unsaved records";
    }
    if (step.nodes().stream()
        .map(id -> Objects.requireNonNull(advice.nodes().get(id)))
        .allMatch(advice.starting()::onlyNeedsSave)) {
      return "it may truncate unsaved records, and its gauge does not show ample time to save them first";
    }
    boolean onlyStuck =
        step.nodes().stream()
            .map(id -> Objects.requireNonNull(advice.nodes().get(id)))
            .allMatch(node -> node.outcome().has(StartRisk.Kind.STUCK) && !node.warns());
    return onlyStuck
        ? "its start is stuck on a fault that needs a repair"
        : "this start would lose records";
  }

  private String repair(FindingStep next) {
    String label = new FindingStepText(next, advice.findings().orElseThrow()).label();
    boolean mayReturn = !advice.lost().containsAll(step.movesFrom());
    return mayReturn
        ? "only if %s will not come back, %s"
            .formatted(ReplicaFindingText.givenUp(next, advice.findings().orElseThrow()), label)
        : label
            + (next.action() == FindingAction.MOVE
                ? " off " + ReplicaFindingText.givenUp(next, advice.findings().orElseThrow())
                : "");
  }

  /** The finding of a move also counts the replicas of the brokers that it does not give up. */
  private String ofOtherBrokersToo() {
    if (step.movesFrom().isEmpty()) {
      return "";
    }
    Set<Integer> others = new TreeSet<>();
    for (Object counted : step.finding().orElseThrow().evidence()) {
      if (counted instanceof ReplicaCheck.Affected affected) {
        others.addAll(affected.partition().down());
      }
    }
    others.removeAll(step.movesFrom());
    return others.isEmpty() ? "" : ", counting " + Words.brokers(others);
  }

  /** What the return of its nodes brings. */
  private String gain() {
    if (step.stage() == Stage.CONTROLLER) {
      return "it is a controller, and no broker serves without a majority of them";
    }
    if (step.action() == Action.START_UNCOMPARED) {
      return advice.controllersRan()
          ? "any unread broker that stopped later comes first"
          : "controllers and any unread broker that stopped later come first";
    }
    if (step.stage() == Stage.UNREAD) {
      return "an election went without %s logs, which may have unsaved records".formatted(its());
    }
    if (advice.onlyElectedUnread(step.nodes())) {
      return "it must not start before its disk is compared";
    }
    int whole = advice.returnWhole(step);
    int others = step.partitionCount() - whole;
    List<String> gains = new ArrayList<>();
    if (whole > 0) {
      Set<Integer> awaited = step.alsoAwaited();
      boolean shownIntact = step.action() == Action.START && advice.unverified(step).isEmpty();
      String intact = shownIntact ? "" : " if %s logs are complete".formatted(its());
      gains.add(
          (step.loss().abandoned() > 0 ? "no new loss in " : "no loss in ")
              + (others > 0 ? Words.number(whole) + " of " : "")
              + Words.count(step.partitionCount(), "partition")
              + (awaited.isEmpty()
                  ? intact
                  : intact + ", with %s where needed".formatted(Words.brokers(awaited))));
    }
    if (others > 0) {
      gains.add(
          "%s may still lack records"
              .formatted(whole > 0 ? Words.number(others) : Words.count(others, "partition")));
    }
    boolean onlyReduces = gains.size() == 1 && others > 0 && step.stage() == Stage.OTHER_LOGS;
    return onlyReduces
        ? "that may reduce the loss in " + Words.count(others, "partition")
        : String.join("; ", gains);
  }

  private String election(String leaders) {
    OfflineCase offlineCase = step.offlineCase().orElseThrow();
    String brokers = Words.brokers(offlineCase.actOn());
    if (advice.restartHarms(offlineCase)) {
      return "elect only %s, before any restart of %s"
          .formatted(Words.partitions(step.partitions()), brokers);
    }
    return switch (offlineCase.step()) {
      case KEEP_DOWN_AND_ELECT -> "keep %s down, and elect %s".formatted(brokers, leaders);
      case KEEP_DOWN ->
          "keep %s down, and elect only %s".formatted(brokers, Words.partitions(step.partitions()));
      case FIX_LOG ->
          "if the logs of %s cannot be fixed, elect only %s"
              .formatted(brokers, Words.partitions(step.partitions()));
      case REPAIR -> "if %s cannot be repaired, elect %s".formatted(brokers, leaders);
      case WAIT, WAIT_FOR_MORE -> "if you cannot wait, save and elect %s now".formatted(leaders);
      default -> "elect " + leaders;
    };
  }

  private String cost(DataLoss loss) {
    if (!loss.none()) {
      return new CostText(advice.cost(step)).brief();
    }
    if (loss.abandoned() == 0) {
      return "nothing is lost";
    }
    return "no current record is lost, but %s %s truncated"
        .formatted(
            LossText.records(loss, loss.abandoned(), "abandoned record"),
            Words.are(loss.abandoned()));
  }

  private String unsaved() {
    return "up to " + Words.count(advice.unsavedOffsets(step.nodes()), "record");
  }

  private String pods() {
    return PodText.named(podList());
  }

  private List<NodePod> podList() {
    return step.nodes().stream().map(node -> advice.pod(node).orElseThrow()).toList();
  }

  private String its() {
    return one("its", "their");
  }

  private String one(String singular, String plural) {
    return step.nodes().size() == 1 ? singular : plural;
  }
}
