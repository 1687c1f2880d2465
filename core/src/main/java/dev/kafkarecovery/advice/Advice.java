package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.journal.UnsavedFolder;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.operation.UnsavedCheck;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What the {@link Advisor} has concluded, with the facts that its wording needs. */
public final class Advice {
  /**
   * How far the recovery is. The console's "Done", the status of a check and its JSON all come from
   * it.
   */
  public enum Status {
    /** No step is left. */
    DONE,
    STEPS_REMAIN,
    /** Nothing is seen to block applications, but something was not read. */
    INCOMPLETE,
    BLOCKED;

    public boolean applicationsWork() {
      return this == DONE || this == STEPS_REMAIN;
    }
  }

  private final Evidence evidence;
  private final Set<Integer> lost;
  private final Map<Integer, StartAdvice> nodes;
  private final OfflinePartitions partitions;
  private final List<Step> steps;
  private final ReturnRisks returnRisks;

  Advice(
      Evidence evidence,
      Set<Integer> lost,
      Map<Integer, StartAdvice> nodes,
      OfflinePartitions partitions,
      List<Step> steps) {
    this.evidence = evidence;
    this.lost = lost;
    this.nodes = nodes;
    this.partitions = partitions;
    this.steps = steps;
    returnRisks = new ReturnRisks(evidence, nodes);
  }

  ReturnRisks returnRisks() {
    return returnRisks;
  }

  Evidence evidence() {
    return evidence;
  }

  /** The verdict on each node that does not serve. */
  public Map<Integer, StartAdvice> nodes() {
    return nodes;
  }

  /**
   * The verdicts to show: the warnings first, then in the order of the steps. Nobody is told to
   * start a lost broker, but a warning or a remedy for one stays, and so does a pod, which needs a
   * hold or a release.
   */
  public Map<Integer, StartAdvice> shownNodes() {
    List<Integer> order = new ArrayList<>(toStop());
    nodes.values().stream().filter(StartAdvice::warns).forEach(node -> order.add(node.node()));
    steps.forEach(step -> order.addAll(step.nodes()));
    order.addAll(nodes.keySet());
    Map<Integer, StartAdvice> shown = new LinkedHashMap<>();
    for (int id : order) {
      StartAdvice node = nodes.get(id);
      boolean inPod = pod(id).isPresent();
      if (node != null && (!lost.contains(id) || node.warns() || node.faulty() || inPod)) {
        shown.put(id, node);
      }
    }
    return shown;
  }

  public OfflinePartitions partitions() {
    return partitions;
  }

  /** All that is left to do. The first is the next. */
  public List<Step> steps() {
    return steps;
  }

  public Status status() {
    boolean anyBlocking =
        findings().stream()
            .flatMap(found -> found.all().stream())
            .anyMatch(finding -> finding.severity() == Severity.BLOCKING);
    if (anyBlocking || !partitions.decisions().isEmpty()) {
      return Status.BLOCKED;
    }
    if (findings().filter(Findings::applicationsWork).isEmpty() || !allRead()) {
      return Status.INCOMPLETE;
    }
    return steps.isEmpty() ? Status.DONE : Status.STEPS_REMAIN;
  }

  /** Whether the findings are current, and every source and replica that they need was read. */
  public boolean allRead() {
    return failedSources().isEmpty()
        && evidence.beingRead().isEmpty()
        && steps.stream()
            .noneMatch(step ->
                step.action() == Action.CHECK
                    || (step.stage() == Stage.UNREAD && step.finding().isEmpty()));
  }

  /** The sources of {@link Action#READ_SOURCES}. */
  public List<SourceReading> failedSources() {
    return new ClosingSteps(evidence, lost).failedSources();
  }

  /** Whether this step is about sources that all failed for want of a reader in their pods. */
  public boolean needsReaders(Step step) {
    return step.action() == Action.READ_SOURCES
        && failedSources().stream()
            .allMatch(source -> pod(source.node()).filter(NodePod::needsReader).isPresent());
  }

  /** The nodes of all steps with one of these actions, in the order of the steps. */
  public List<Integer> nodesTo(Action... actions) {
    List<Action> wanted = List.of(actions);
    return steps.stream()
        .filter(step -> wanted.contains(step.action()))
        .flatMap(step -> step.nodes().stream())
        .distinct()
        .toList();
  }

  /** The next step, and those that it must not hide. */
  public List<Step> upcoming() {
    List<Step> upcoming = new ArrayList<>();
    boolean hidden = false;
    for (Step step : foreseeable()) {
      if (!hidden || starting().isChoice(step)) {
        upcoming.add(step);
      }
      hidden |= !step.mayNeverEnd();
    }
    return upcoming;
  }

  /** The whole way as far as it is known, without the steps that an earlier one includes. */
  public List<Step> outline() {
    List<Step> outline = new ArrayList<>();
    boolean moves = false;
    boolean elects = false;
    for (Step step : foreseeable()) {
      boolean included =
          (moves && step.movesReplicas()) || (elects && step.action() == Action.SAVE);
      boolean mayEndWithMove =
          moves
              && step.finding()
                  .filter(found -> found.step().after().contains(Stage.OFFLINE_REPLICAS))
                  .isPresent();
      // While partitions are offline, the way to give up a broker is to declare it lost.
      boolean premature =
          !outline.isEmpty()
              && !partitions.decisions().isEmpty()
              && step.stage().compareTo(Stage.OFFLINE_REPLICAS) >= 0
              && !step.movesFrom().isEmpty()
              && Collections.disjoint(step.movesFrom(), lost);
      if (!included && !mayEndWithMove && !premature) {
        outline.add(step);
      }
      moves |= step.movesReplicas();
      elects |= step.stage() == Stage.ELECTIONS && !step.insteadOfWaiting();
    }
    return outline;
  }

  /**
   * A step that gives partitions a leader can change every verdict, so no start is listed after
   * one.
   */
  private List<Step> foreseeable() {
    List<Step> upcoming = new ArrayList<>();
    boolean verdictsHold = true;
    for (Step step : steps) {
      boolean needless =
          step.stage() == Stage.LOSSLESS_ELECTIONS
              && upcoming.stream()
                  .anyMatch(start ->
                      start.stage() == Stage.SAFE_STARTS
                          && start.groups().containsAll(step.groups()));
      // A repair may bring back the very logs whose absence calls for an election.
      boolean awaitsFix =
          step.stage() == Stage.ELECTIONS
              && upcoming.stream()
                  .anyMatch(fix ->
                      fix.action() == Action.FIX
                          && !Collections.disjoint(
                              fix.nodes(), step.offlineCase().orElseThrow().actOn()));

      if (!needless && !awaitsFix && (verdictsHold || !step.action().starts())) {
        upcoming.add(step);
      }
      boolean givesLeaders =
          !step.groups().isEmpty() && (step.action().starts() || step.action() == Action.ELECT);
      verdictsHold &= !givesLeaders && step.action() != Action.START_UNCOMPARED;
    }
    return upcoming;
  }

  /** Of electing leaders for the step's partitions now, after a salvage. */
  public ElectionCost cost(Step step) {
    return partitions.cost(step.groups(), evidence.salvage());
  }

  public boolean tiered(TopicPartition id) {
    return RemoteRange.mayExist(id, evidence.policies(), /* clusterTiered= */ false);
  }

  public RecordsAtRisk atRisk() {
    return partitions.atRisk(evidence.salvage());
  }

  /** The open steps that belong before a change of this stage. */
  public List<Step> before(Stage stage) {
    return EarlierSteps.of(this, stage);
  }

  public List<Step> before(RestoreProposal restore) {
    return EarlierSteps.ofRestore(
        this, restore.partitions().stream().map(review -> review.task().target().topic()).toList());
  }

  public List<Step> before(RepairRequest repair) {
    return EarlierSteps.of(this, repair);
  }

  public List<Step> before(ElectionProposal elections) {
    return EarlierSteps.of(this, elections);
  }

  /**
   * The partitions that these elections may truncate while a part of {@code __consumer_offsets}
   * stays offline. Its groups cannot be rewound, and resume as soon as it has a leader.
   */
  public List<TopicPartition> beyondRewind(ElectionProposal proposal) {
    Set<TopicPartition> waiting = new HashSet<>();
    partitions.decisions().keySet().stream()
        .filter(id -> id.topic().equals(ClusterHealth.OFFSETS))
        .forEach(waiting::add);
    List<TopicPartition> truncated = new ArrayList<>();
    for (PlannedElection election : proposal.plan().elections()) {
      waiting.remove(election.id());
      if (!election.losesNothing() && !election.id().internal()) {
        truncated.add(election.id());
      }
    }
    return waiting.isEmpty() ? List.of() : truncated;
  }

  /** Whether this move is a step, and nothing belongs before it or could hide a rewind. */
  public boolean movesNext(MoveRequest move) {
    return steps.stream().anyMatch(Step::movesReplicas)
        && before(move).isEmpty()
        && findings()
            .filter(found -> GroupCheck.rewinds(found).isEmpty() && GroupCheck.allRead(found))
            .isPresent();
  }

  /** Whether a command for all offline partitions would elect none that has a better step. */
  public boolean mayElectAll() {
    for (OfflineGroup group : partitions.groups()) {
      boolean elected =
          PartitionSteps.isElected(group.offlineCase()) && !restartHarms(group.offlineCase());
      if (group.first().leader().isPresent() && !elected) {
        return false;
      }
    }
    return true;
  }

  /** Whether this step starts applications whose groups could still skip the restored records. */
  public boolean overtakesSkip(Step step) {
    boolean startsApplications =
        step.finding()
            .filter(finding -> finding.step().action() == FindingAction.FOLLOW_AND_MARK)
            .isPresent();
    return startsApplications
        && findings().orElseThrow().all().stream()
            .anyMatch(finding -> finding.is(GroupCheck.WILL_REPEAT));
  }

  /** Whether groups would skip records if this step let producers resume before their rewind. */
  public boolean overtakesRewind(Step step) {
    return step.bringsBack()
        && step.stage().compareTo(Stage.REWINDS) < 0
        && steps.stream().anyMatch(later -> later.stage() == Stage.REWINDS);
  }

  /**
   * The lost brokers that were in sync for this step's partitions, and whose disks allow a start.
   */
  public Set<Integer> couldReturn(Step step) {
    Set<Integer> brokers = new TreeSet<>();
    step.groups().forEach(group -> brokers.addAll(group.first().partition().lastInSync()));
    brokers.retainAll(lost);
    brokers.retainAll(
        nodes.values().stream()
            .filter(node -> node.outcome().startable())
            .map(StartAdvice::node)
            .toList());
    return brokers;
  }

  /** The folders that a save of whole logs has left on the nodes that this step starts. */
  public List<UnsavedFolder> unsavedFolders(Step step) {
    return evidence.journals().asOptional().flatMap(JournalState::history).stream()
        .flatMap(history -> history.unsaved().folders().stream())
        .filter(folder -> step.action().starts() && step.nodes().contains(folder.broker()))
        .toList();
  }

  /** Returns the risks of one kind in the verdicts on these nodes. */
  public List<StartRisk> risks(Collection<Integer> ids, StartRisk.Kind kind) {
    return nodes.values().stream()
        .filter(node -> ids.contains(node.node()))
        .flatMap(node -> node.outcome().risks().stream())
        .filter(risk -> risk.kind() == kind)
        .toList();
  }

  /** Whether an election is known or suspected to have gone without these brokers' logs. */
  public boolean startMayTruncate(Collection<Integer> brokers) {
    return unsaved().electedWithout(brokers)
        || !risks(brokers, StartRisk.Kind.ELECTION_SUSPECTED).isEmpty();
  }

  /** Whether Kafka will not wait for an in-sync replica of this partition. */
  public boolean electedByKafka(Decision decision) {
    return evidence.electedByKafka(decision);
  }

  /** How many of a step's partitions lose nothing once the brokers that they await are back. */
  public int returnWhole(Step step) {
    return step.returnWhole(returnRisks);
  }

  /**
   * The risk of unverified segments for the nodes that a step starts, repairs or awaits, by node.
   */
  public Map<Integer, StartRisk> unverified(Step step) {
    Map<Integer, StartRisk> risks = new TreeMap<>();
    for (int id : step.nodes()) {
      verdictAfter(step, id)
          .flatMap(verdict ->
              verdict
                  .risk(StartRisk.Kind.SEGMENTS_NOT_VERIFIED)
                  .or(() -> verdict.risk(StartRisk.Kind.DISK_ERROR_UNKNOWN)))
          .ifPresent(risk -> risks.put(id, risk));
    }
    return risks;
  }

  /** The verdict on a node's return, if this step leads to that. */
  private Optional<StartVerdict> verdictAfter(Step step, int node) {
    if (step.action() == Action.REPAIR_DIRS) {
      return restart(node);
    }
    return step.bringsBack()
        ? Optional.ofNullable(nodes.get(node)).map(StartAdvice::outcome)
        : Optional.empty();
  }

  /** The verdict on the restart of a live broker; empty unless it has a failed log directory. */
  public Optional<StartVerdict> restart(int broker) {
    return Optional.ofNullable(evidence.restarts().get(broker));
  }

  /** Whether a step brings back the failed log directories of brokers that run. */
  public boolean needsRestart(Step step) {
    return step.action() == Action.REPAIR_DIRS
        && evidence.restarts().keySet().containsAll(step.nodes());
  }

  /**
   * Whether the restart of a broker that these partitions depend on would make other replicas
   * truncate.
   */
  public boolean restartHarms(OfflineCase offlineCase) {
    return !PartitionSteps.harmedByRestart(offlineCase, evidence).isEmpty();
  }

  /**
   * Whether the journals know of unsaved records that a disk of this step, as read now, does not
   * show.
   */
  public boolean onlyJournalled(Step step) {
    Map<Integer, List<LogTail>> shown = UnsavedCheck.atRisk(evidence.nodes());
    for (int node : step.nodes()) {
      Set<TopicPartition> ids = new HashSet<>();
      shown.getOrDefault(node, List.of()).forEach(tail -> ids.add(tail.id()));
      if (start(node).logsCompared()
          && unsaved().open().stream()
              .anyMatch(tail -> tail.broker() == node && !ids.contains(tail.id()))) {
        return true;
      }
    }
    return false;
  }

  /** Whether a step asks for disks to which no option leads, and so may be impossible. */
  public boolean lacksAccess(Step step) {
    return step.action() == Action.READ_DISK
        && step.nodes().stream().noneMatch(node -> hasDiskSource(node) || pod(node).isPresent());
  }

  /** Whether an option leads to this node's disk. */
  public boolean hasDiskSource(int node) {
    return evidence.hasDiskSource(node);
  }

  public Set<Integer> ownDisks() {
    return evidence.ownDisks();
  }

  public StartingBrokers starting() {
    return new StartingBrokers(evidence);
  }

  public Set<Integer> lost() {
    return lost;
  }

  public Optional<ClusterSnapshot> cluster() {
    return evidence.cluster().asOptional();
  }

  /** What the disks show while no broker answers. */
  public StoppedCluster stopped() {
    return evidence.comparedDisks();
  }

  /** Whether a broker is loading its logs, which it does only after it has reached a controller. */
  public boolean controllersRan() {
    return OutageSteps.controllersRan(evidence);
  }

  public Map<Integer, BrokerRecovery> recovery() {
    return evidence.nodes();
  }

  public BrokerStart start(int node) {
    return evidence.start(node);
  }

  public Optional<NodePod> pod(int node) {
    return evidence.pod(node);
  }

  /** Once the nodes are down that the steps stop or hold; empty if the voters are unknown. */
  public Optional<Voters> votersAfterStops() {
    return Voters.of(evidence).map(voters -> voters.without(toStop()));
  }

  /** The nodes that following this verdict, its remedy or the advice on its faults would stop. */
  public Set<Integer> stoppedFor(StartAdvice node) {
    Set<Integer> stopped = new TreeSet<>();
    BrokerStart start = start(node.node());
    boolean heldByRemedy =
        node.remedy().isPresent()
            && start.pod().filter(pod -> pod.state() != NodePod.State.HELD).isPresent();
    if (toStop().contains(node.node()) || heldByRemedy || (node.faulty() && start.running())) {
      stopped.add(node.node());
    }
    for (StartRisk risk : node.outcome().risks()) {
      if (risk.kind() == StartRisk.Kind.ELECTS_EMPTY_BROKER) {
        stopped.addAll(risk.brokers());
      }
    }
    return stopped;
  }

  /**
   * Whether nothing speaks against these starts but an election after which no disk was compared.
   */
  public boolean onlyElectedUnread(Collection<Integer> ids) {
    for (int id : ids) {
      StartAdvice node = nodes.get(id);
      if (node == null || node.warns() || !node.outcome().has(StartRisk.Kind.ELECTED_UNREAD)) {
        return false;
      }
    }
    return !ids.isEmpty();
  }

  /** The nodes that the steps stop or hold. */
  public List<Integer> toStop() {
    return steps.stream()
        .filter(step -> step.action().stops())
        .flatMap(step -> step.nodes().stream())
        .toList();
  }

  /** Whether no majority votes once these nodes are down too, and one of them is a voter. */
  public boolean quorumNeeds(Collection<Integer> stopped) {
    return votersAfterStops().filter(voters -> voters.need(stopped)).isPresent();
  }

  /** Returns how many unsaved offsets the starts of these nodes may truncate. */
  public long unsavedOffsets(List<Integer> ids) {
    List<LogTail> tails = new ArrayList<>();
    ids.forEach(id -> tails.addAll(Objects.requireNonNull(nodes.get(id)).outcome().unsaved()));
    return LogTail.offsets(tails);
  }

  public UnsavedRecords unsaved() {
    return evidence.unsaved();
  }

  public Optional<Findings> findings() {
    return evidence.findings().asOptional();
  }

  /** For {@link Action#RESUME_OPERATOR}. */
  public List<NodePod> paused() {
    return evidence.paused();
  }

  /** For {@link Action#RESTORE_ORDER}. */
  public List<UnfinishedRun> changedOrders() {
    return evidence.journals().asOptional().map(JournalState::changedOrders).orElse(List.of());
  }

  /** A salvage directory that has no finished save; empty if the journals were not read. */
  public Optional<Path> newSalvageDirectory() {
    return evidence.journals().asOptional().flatMap(JournalState::newDirectory);
  }

  /** Where to save records. */
  public Path salvageDirectory() {
    return evidence
        .salvage()
        .flatMap(SalvageLedger::sharedDirectory)
        .or(this::newSalvageDirectory)
        .orElse(Path.of("salvage"));
  }
}
