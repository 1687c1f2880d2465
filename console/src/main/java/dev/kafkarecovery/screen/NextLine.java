package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.presenter.StepRow;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.NextText;
import dev.kafkarecovery.text.PodText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The line above the table, with the best step for the whole incident. The groups come in the order
 * of their steps, so it is that of the first group for which something can be done.
 *
 * @param onTable whether the cursor is on the partitions
 * @param remoteSettled whether no remote segment is left to copy
 */
record NextLine(
    Incident incident,
    PartitionTable table,
    boolean onTable,
    boolean readOnly,
    boolean remoteSettled) {
  private static final String LABEL = "Next: ";

  /** Gives the lines that it used. */
  int draw(Canvas canvas, Session session) {
    return draw(
        canvas,
        session.quorum().unfinished() ? List.of(NextText.REBUILDING) : afterPods(steps(), session));
  }

  /** The same for a step below the partitions. */
  static int draw(Canvas canvas, RecoveryTable table, Session session) {

    if (session.quorum().unfinished()) {
      return draw(canvas, List.of(NextText.REBUILDING));
    }
    List<String> steps = new ArrayList<>();
    if (table.nextRepair().isPresent()) {
      StepRow step = table.nextRepair().get();
      steps.add(words(step, session.repairs().toBringBack(step), keys(table.atNextRepair())));
    }
    return draw(canvas, afterPods(steps, session));
  }

  /** The incident's own step is always shown too, since a Role may forbid the step for a pod. */
  private static List<String> afterPods(List<String> steps, Session session) {
    if (steps.isEmpty() && !session.pausedInVain().isEmpty()) {
      return List.of(PodText.RESUME);
    }
    Optional<String> first = PodText.firstStep(session.incident().starts(""));
    if (first.isEmpty()) {
      return steps;
    }
    return List.of(first.get() + (steps.isEmpty() ? "" : " Then " + steps.get(0)));
  }

  private static String words(StepRow step, Map<Integer, StartAdvice.Step> stopped, String keys) {
    if (step.progress().isPresent()) {
      return NextText.running(step.problem());
    }
    return stopped.isEmpty()
        ? NextText.repair(step.problem(), step.next(), keys, step.review().isPresent())
        : NextText.bringBack(stopped, keys);
  }

  private static int draw(Canvas canvas, List<String> steps) {
    int width = canvas.width() - LABEL.length() - 2;

    if (steps.isEmpty()) {
      return 0;
    }
    List<String> lines = Text.wrap(steps.get(0), width);
    if (steps.size() > 1) {
      List<String> both = Text.wrap(steps.get(0) + " Then " + steps.get(1), width);
      lines = both.size() == lines.size() ? both : lines;
    }
    canvas.put(1, 0, LABEL, Role.KEY);
    for (int y = 0; y < lines.size(); y++) {
      canvas.put(1 + LABEL.length(), y, lines.get(y), Role.STRONG);
    }
    return lines.size();
  }

  /** The best step, and the one after it unless that is an election. */
  List<String> steps() {
    if (table.causes().isEmpty()) {
      return List.of();
    }
    if (incident.snapshot().filter(seen -> seen.has(Gap.Kind.CONTROLLER)).isPresent()) {
      return List.of(NextText.NO_CONTROLLER);
    }
    List<PartitionGroup> open = table.causes().stream().filter(PartitionGroup::open).toList();
    if (open.isEmpty()) {
      boolean stuck = table.causes().get(0).count(PartitionIndex.Profile::stuck) > 0;
      return List.of(stuck ? NextText.CANNOT_LEAD : NextText.ELECTING);
    }
    Situation first = open.get(0).cause();
    List<String> steps = new ArrayList<>(List.of(words(open.get(0), open, keys())));
    int beyondWaiting = beyondWaiting(open);
    if (first.step() == Situation.Step.WAIT && beyondWaiting > 0) {
      return List.of(steps.get(0) + NextText.beyondWaiting(beyondWaiting));
    }
    for (PartitionGroup group : open) {
      if (!sameStep(first, group.cause())) {
        if (!group.cause().actOn().isEmpty() && !group.cause().elects()) {
          steps.add(words(group, open, ""));
        }
        break;
      }
    }
    return steps;
  }

  /** How many partitions get nothing from the return of any broker. */
  private static int beyondWaiting(List<PartitionGroup> groups) {
    int partitions = 0;
    for (PartitionGroup group : groups) {
      boolean noReturn = group.cause().elects() || group.cause().step() == Situation.Step.RECREATE;
      partitions += noReturn ? group.entries().size() : 0;
    }
    return partitions;
  }

  /** What has to be pressed before a key acts on the partitions of the next step. */
  private String keys() {
    return (table.selection().count() > 0 ? "esc, " : "") + keys(onTable && table.atNextStep());
  }

  private static String keys(boolean underCursor) {
    return underCursor ? "" : "tab, then ";
  }

  private String words(PartitionGroup group, List<PartitionGroup> all, String keys) {
    Situation cause = group.cause();
    if (cause.elects()) {
      int electable = group.count(PartitionIndex.Profile::electable);
      String first =
          !remoteSettled && group.count(PartitionIndex.Profile::risksRemote) > 0
              ? NextText.COPY_FIRST
              : "";
      return first + NextText.election(cause, electable, group.loss(), keys + "c", readOnly);
    }
    if (incident.awaitsVerdict(cause)) {
      return NextText.checking(cause.actOn());
    }
    int partitions = 0;
    for (PartitionGroup other : all) {
      partitions += other == group || sameStep(cause, other.cause()) ? other.entries().size() : 0;
    }
    return NextText.other(cause, partitions, keys, incident.recovery());
  }

  /** Whether one action on brokers serves both, with the same outcome. */
  private static boolean sameStep(Situation one, Situation other) {
    return one.equals(other)
        || (one.step() == other.step()
            && !one.actOn().isEmpty()
            && one.actOn().equals(other.actOn())
            && one.returnsWhole() == other.returnsWhole());
  }
}
