package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.NetResult;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.ledger.UnknownLoss;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.nodes.VerdictText;
import dev.kafkarecovery.text.results.RecordTotalsText;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.text.steps.AdviceStepText;
import dev.kafkarecovery.text.steps.StepCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The document that every verb prints with {@code --output json} (docs/output.schema.json). It is
 * filled while the verb runs, and printed when that ends. What is unknown is left out.
 */
public final class JsonEnvelope {
  record Document(
      int version,
      String verb,
      int exitStatus,
      Optional<String> error,
      Optional<String> clusterId,
      Optional<Advice.Status> status,
      Optional<List<StepRow>> steps,
      Optional<List<StoppedNode>> stoppedNodes,
      Optional<Net> netResult,
      Optional<Object> result) {}

  /**
   * @param before the action, if it is one of {@link #BEFORE_CHECK}
   */
  record StepRow(
      Action action,
      Optional<Action> before,
      Optional<String> finding,
      List<Integer> nodes,
      String text,
      List<StepCommands.Instruction> instructions) {}

  /**
   * @param causes empty if nothing that was read could show one
   */
  record StoppedNode(
      int node,
      boolean declaredLost,
      Optional<List<Cause>> causes,
      StartVerdict.Kind verdict,
      String explanation,
      Optional<FindingsOutput.Script> remedy) {}

  record Cause(String code, String text, List<String> advice) {}

  /**
   * @param complete whether nothing can be missing from the counts
   */
  record Net(
      String text,
      boolean complete,
      boolean upperBound,
      Counted counted,
      List<UnknownLoss> unknown,
      boolean unflushedUnknown) {}

  /** A term is empty if nothing was counted and there may be something. */
  record Counted(
      OptionalLong atRisk,
      long saved,
      long putBack,
      long leftOut,
      OptionalLong lost,
      OptionalLong lostInInternalTopics,
      long notJournalled,
      long abandonedAtRisk) {}

  /**
   * The released schema has a closed list of actions, so these are published as the check that
   * follows them.
   */
  private static final Set<Action> BEFORE_CHECK =
      Set.of(Action.END_HOLD, Action.READ_SOURCES, Action.SEARCH_ELECTIONS);

  private final Verb verb;
  private final Output output;
  private boolean due;

  private Optional<Advice> advice = Optional.empty();
  private Supplier<String> connection = () -> "";
  private KafkaTools tools = KafkaTools.NONE;
  private Optional<IncidentReport> report = Optional.empty();
  private Optional<Object> result = Optional.empty();

  /**
   * @param bare an environment without this envelope
   */
  public JsonEnvelope(Verb verb, Environment bare) {
    this.verb = verb;
    output = Output.forPossibleJson(bare);
  }

  /** The options ask for JSON. */
  public synchronized void request() {
    output.environment().progress().outputIsData();
    due = true;
  }

  /**
   * Takes the latest advice for the document.
   *
   * @param options that the steps' commands need
   */
  public synchronized void advised(Advice latest, Supplier<String> options, KafkaTools kafkaTools) {
    tools = kafkaTools;
    advice = Optional.of(latest);
    connection = options;
  }

  /** A change begins, after which the earlier steps and verdicts may be wrong. */
  public synchronized void forgetAdvice() {
    advice = Optional.empty();
  }

  public synchronized void reported(IncidentReport whole) {
    report = Optional.of(whole);
  }

  synchronized void result(Object own) {
    result = Optional.of(own);
  }

  /** Prints the document, if it was requested and is not printed yet. */
  public synchronized void print(int status, Optional<String> error) {
    if (due) {
      output.document(() -> document(status, error));
    }
  }

  /** Prints one of many documents in its place; false once nobody reads them. */
  public synchronized boolean printLine(Object own, int status, Optional<String> error) {
    due = false;
    result(own);
    if (error.isPresent()) {
      forgetAdvice();
    }
    return output.jsonLine(document(error.isPresent() ? ExitStatus.FAILED : status, error));
  }

  private Document document(int status, Optional<String> error) {
    Optional<IncidentReport> incident =
        report.or(() -> advice.flatMap(Advice::findings).flatMap(Findings::report));
    Optional<String> clusterId =
        advice
            .flatMap(Advice::cluster)
            .map(ClusterSnapshot::clusterId)
            .or(() -> incident.map(IncidentReport::clusterId));
    return new Document(
        1,
        verb.words(),
        status,
        error,
        clusterId,
        advice.map(Advice::status),
        advice.map(this::steps),
        advice.map(JsonEnvelope::stoppedNodes),
        incident.map(this::net),
        result);
  }

  /** Only the steps that the text prints have instructions: the later ones depend on them. */
  private List<StepRow> steps(Advice known) {
    boolean hasPlan = verb == Verb.PLAN || verb == Verb.APPLY;
    List<Step> upcoming = known.upcoming();
    List<StepRow> rows = new ArrayList<>();
    for (Step step : known.outline()) {
      Optional<Action> before = Optional.of(step.action()).filter(BEFORE_CHECK::contains);
      boolean instructed = upcoming.contains(step) && !(hasPlan && step.action() == Action.ELECT);
      rows.add(
          new StepRow(
              before.isPresent() ? Action.CHECK : step.action(),
              before,
              step.finding().map(finding -> finding.kind().code()),
              step.nodes(),
              new AdviceStepText(known, step).sentence(),
              instructed
                  ? new StepCommands(known, step, connection.get()).instructions(tools)
                  : List.of()));
    }
    return rows;
  }

  private static List<StoppedNode> stoppedNodes(Advice known) {
    List<StoppedNode> rows = new ArrayList<>();
    for (StartAdvice node : known.nodes().values()) {
      rows.add(
          new StoppedNode(
              node.node(),
              known.lost().contains(node.node()),
              causes(known.start(node.node())),
              node.verdict().kind(),
              (known.lost().contains(node.node()) ? "It was declared lost. Should it return: " : "")
                  + VerdictText.sentence(node),
              node.remedy().map(FindingsOutput.Script::of)));
    }
    if (known.recovery().containsKey(ServerLogSources.UNNAMED)
        && !known.nodes().containsKey(ServerLogSources.UNNAMED)) {
      rows.add(
          new StoppedNode(
              ServerLogSources.UNNAMED,
              /* declaredLost= */ false,
              causes(known.start(ServerLogSources.UNNAMED)),
              StartVerdict.Kind.UNKNOWN,
              "The log does not name its node.",
              Optional.empty()));
    }
    return rows;
  }

  private static Optional<List<Cause>> causes(BrokerStart start) {
    List<Cause> causes = new ArrayList<>();
    for (StartFault fault : start.faults()) {
      List<String> sentences = new ArrayList<>(fault.advice());
      if (!fault.warning().isEmpty()) {
        sentences.add(fault.warning());
      }
      causes.add(new Cause(fault.cause(), fault.clause(), sentences));
    }
    return causes.isEmpty() && !start.diskChecked() ? Optional.empty() : Optional.of(causes);
  }

  private Net net(IncidentReport incident) {
    RecordsAtRisk offline = advice.map(Advice::atRisk).orElseGet(incident::atRiskUnread);
    NetResult sum =
        NetResult.of(
            incident,
            offline,
            advice.filter(Advice::allRead).filter(JsonEnvelope::allSearched).isPresent());
    return new Net(
        new RecordTotalsText(incident.net())
            .brief(RecordTotals.of(incident.topics(/* internal= */ true)), offline),
        sum.allCounted(),
        sum.upperBound(),
        new Counted(
            sum.atRisk(),
            sum.restorable(),
            sum.putBack(),
            sum.leftOut(),
            sum.lostForGood(),
            sum.lostInInternalTopics(),
            sum.notJournalled(),
            offline.abandoned()),
        sum.unknown(),
        sum.unflushedUnknown());
  }

  /** Whether no election by others and no remote segment can add to the counts. */
  private static boolean allSearched(Advice known) {
    return known
            .findings()
            .filter(found ->
                !ElectionCheck.unsearched(found)
                    || found.incident().allOutagesSeen(found.health().partitions().values()))
            .isPresent()
        && known.partitions().decisions().values().stream().noneMatch(Decision::risksRemote);
  }
}
