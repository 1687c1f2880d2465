package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.startup.StartSequence;
import dev.kafkarecovery.startup.StoppedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The next step and the start order while no broker answers. */
public final class OutageText {
  private static final String CONTROLLERS = "a majority of the controllers, or ZooKeeper";
  private static final String UNCLEAN =
      "Where unclean.leader.election.enable is true, Kafka elects whichever starts first. Start none on an empty disk.";
  private static final String START_NONE =
      "keep all brokers down: one has met a quorum that lost its metadata. "
          + Program.REPAIR.command("quorum")
          + ", or Q in the console, gives the steps";
  private static final int BROKERS_NAMED = 8;

  /** Longer than a start with little to recover. */
  private static final Duration LONG_WAIT = Duration.ofMinutes(2);

  private final StoppedCluster stopped;
  private final Map<Integer, StartAdvice> advice;
  private final StartSequence sequence;
  private final boolean quorumReplaced;

  public OutageText(
      StoppedCluster stopped,
      Map<Integer, BrokerRecovery> recovery,
      Map<Integer, StartAdvice> advice) {
    this.stopped = stopped;
    this.advice = advice;
    sequence = StartSequence.of(stopped, recovery, advice);
    quorumReplaced = StartSequence.quorumReplaced(recovery);
  }

  /** The one thing to do now; empty if no broker is known. */
  public Optional<String> next() {
    return step().map(step -> "Next: " + step + ".");
  }

  private Optional<String> step() {
    if (quorumReplaced) {
      return Optional.of(START_NONE);
    }
    if (savesFirst()) {
      return Optional.of("save the records that differ between the disks (f)");
    }
    if (!sequence.running().isEmpty() && !sequence.stoppedControllers().isEmpty()) {
      return Optional.of(controllerStep(sequence.stoppedControllers().get(0)));
    }
    if (sequence.awaited().isPresent()) {
      BrokerRecovery broker = sequence.awaited().get();
      if (broker.state() == BrokerRecovery.State.LOADED) {
        return Optional.of(
            "broker %d has loaded its logs. If it does not answer soon, check the controllers"
                .formatted(broker.broker()));
      }
      String time = broker.timeLeft().asOptional().map(one -> Words.about(one) + " ").orElse("");
      String wait = "wait %sfor broker %d to recover its logs".formatted(time, broker.broker());
      boolean shortWait =
          broker.timeLeft().asOptional().filter(one -> one.compareTo(LONG_WAIT) <= 0).isPresent();
      boolean otherMayStart = sequence.order().stream().anyMatch(this::onlyUncompared);
      return Optional.of(
          !shortWait && otherMayStart
              ? wait + ". If you cannot wait, follow the start order, at the risk below"
              : wait);
    }
    if (!sequence.running().isEmpty()) {
      return Optional.of(
          "wait a minute for %s to answer. If not, check that %s, runs, and the connection (d)"
              .formatted(Words.brokers(sequence.running()), CONTROLLERS));
    }
    if (sequence.order().isEmpty()) {
      return sequence.held().stream().findFirst().map(this::clause);
    }
    if (sequence.order().stream().anyMatch(this::beingRead)) {
      return Optional.of("wait until the disks have been read");
    }
    return Optional.of(clause(sequence.order().get(0)));
  }

  private boolean savesFirst() {
    return !quorumReplaced && !stopped.differences().tails().isEmpty();
  }

  /** What has to be saved before any start, with its command; may be empty. */
  List<AdviceLine> saveFirst(String connection) {
    return savesFirst()
        ? DifferencesText.saveFirst(stopped.differences(), connection, "go on below")
        : List.of();
  }

  private String controllerStep(int node) {
    String step = "wait until the disk of broker %d has been read".formatted(node);
    if (!beingRead(node)) {
      step =
          onlyUncompared(node)
              ? "start broker %d, at the risk below".formatted(node)
              : clause(node);
    }
    return "%s. It is a controller, and %s cannot serve without a majority of them"
        .formatted(step, Words.brokers(sequence.running()));
  }

  private boolean beingRead(int broker) {
    StartAdvice one = advice.get(broker);
    return one == null || one.verdict().has(StartRisk.Kind.BEING_READ);
  }

  private boolean onlyUncompared(int broker) {
    StartAdvice one = advice.get(broker);
    return one != null && VerdictText.onlyUncompared(one);
  }

  private String clause(int broker) {
    StartAdvice one = Objects.requireNonNull(advice.get(broker));
    return onlyUncompared(broker)
        ? "follow the start order, at the risk below"
        : VerdictText.clause(broker, one.step()) + " (f)";
  }

  /** The verdict on a stopped broker and how new its logs are, for its row. */
  public Optional<String> note(int broker) {
    StartAdvice one = advice.get(broker);
    if (one == null) {
      return Optional.empty();
    }
    if (sequence.running().contains(broker)) {
      return Optional.of("it has not answered");
    }
    if (beingRead(broker)) {
      return Optional.of("its disk is being read");
    }
    String verdict = VerdictText.withoutCluster(one);
    return Optional.of(ranked(broker) ? logs(broker) + "; " + verdict : verdict);
  }

  /** The starts that are left and what they can cost, in a few lines. */
  public List<String> summary() {
    List<String> lines = new ArrayList<>();
    List<Integer> order = sequence.order();
    if (!order.isEmpty() && !quorumReplaced) {
      List<String> names = new ArrayList<>();
      for (int broker : order) {
        boolean faulty = advice.containsKey(broker) && advice.get(broker).faulty();
        names.add(broker + (faulty ? " (after its repair)" : ""));
      }
      lines.add(
          order((order.size() == 1 ? "broker " : "brokers ") + Words.few(names, BROKERS_NAMED)));
      lines.add(VerdictText.COST_WITHOUT_CLUSTER);
      lines.add(UNCLEAN);
    }
    return lines;
  }

  /** The hosts that could not be read, and the whole start order. */
  List<String> details() {
    List<String> lines = new ArrayList<>(stopped.problems());
    if (stopped.brokers().isEmpty() && lines.isEmpty()) {
      lines.add("The options name no broker: write them as ID=VALUE, such as --broker-log 3=FILE.");
    }
    if (quorumReplaced) {
      lines.add(DecisionText.capital(START_NONE) + ".");
    }
    if (quorumReplaced || stopped.brokers().size() < 2) {
      return lines;
    }
    List<String> order = new ArrayList<>();
    for (int broker : sequence.order()) {
      order.add("broker %d (%s)".formatted(broker, ranked(broker) ? logs(broker) : "not compared"));
    }
    if (!order.isEmpty()) {
      lines.add(order(String.join(", then ", order)));
      lines.add(
          "Once the first broker serves, check the others again: only then can they be shown to be safe to start.");
    }
    List<Integer> uncompared = sequence.order().stream().filter(broker -> !ranked(broker)).toList();
    if (!uncompared.isEmpty() && uncompared.size() < order.size()) {
      lines.add(DifferencesText.uncompared(uncompared));
    }
    if (!sequence.running().isEmpty() && sequence.order().stream().anyMatch(this::ranked)) {
      lines.add(
          "Only the disks of stopped brokers were compared: %s may have newer logs."
              .formatted(Words.brokers(sequence.running())));
    }
    lines.add(UNCLEAN);
    return lines;
  }

  private String order(String brokers) {
    String starts = brokers;
    if (sequence.order().size() > 1 && sequence.order().stream().noneMatch(this::ranked)) {
      starts =
          "the broker that stopped last, then the others. Their disks (--log-dirs) would show which has the newest logs";
    }
    String when = savesFirst() ? ", after saving" : "";
    if (sequence.controllersNeeded()) {
      return "Start order%s: %s; then %s.".formatted(when, CONTROLLERS, starts);
    }
    return "Start order of the rest%s: %s.".formatted(when, starts);
  }

  private boolean ranked(int broker) {
    return stopped.behind().size() > 1 && stopped.behind().containsKey(broker);
  }

  private String logs(int broker) {
    int behind = stopped.behind().getOrDefault(broker, 0);
    if (behind > 0) {
      return "behind in " + Words.count(behind, "partition");
    }
    boolean allCompared = stopped.brokers().stream().allMatch(one -> ranked(one.id()));
    return allCompared ? "no log is behind" : "no disk that was read is newer";
  }
}
