package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The one decision about starting a stopped node. Every "start it" is worded from this value.
 *
 * @param verdict on a start as things are
 * @param rehearsed the verdict on a start after the remedy; empty if there is no remedy
 * @param remedy present only if its rehearsal allows it to be printed
 * @param faulty something has to be repaired before it starts
 * @param pod the name of its pod, which Kubernetes starts whatever is advised
 */
public record StartAdvice(
    int node,
    StartVerdict verdict,
    Optional<StartVerdict> rehearsed,
    Optional<Remedy> remedy,
    boolean faulty,
    Optional<String> pod) {
  /** What comes first for a node, the worst last. */
  public enum Need {
    START,
    /** The verdict is unknown, and {@link StartVerdict#startable}. */
    START_AT_RISK,
    /** The verdict is unknown for another reason. */
    CHECK,
    REPAIR,
    SAVE,
    KEEP_DOWN
  }

  /** The verdict that tells the operator what to do: the one after the remedy, if there is one. */
  public StartVerdict outcome() {
    return rehearsed.orElse(verdict);
  }

  public Need step() {
    Need unknown = outcome().startable() ? Need.START_AT_RISK : Need.CHECK;
    return switch (outcome().without(StartRisk.Kind.NOT_REPAIRED).kind()) {
      case KEEP_DOWN -> Need.KEEP_DOWN;
      case SAVE_FIRST -> Need.SAVE;
      case UNKNOWN -> faulty ? Need.REPAIR : unknown;
      case SAFE -> faulty ? Need.REPAIR : Need.START;
    };
  }

  /** Whether a script repairs it, and waits for no more than a save or for other leaders. */
  public boolean repairWaits() {
    return rehearsed.isPresent()
        && outcome().without(StartRisk.Kind.TRUNCATES_OTHERS).obstacles().stream()
            .allMatch(risk -> risk.kind().awaitsBrokers());
  }

  /** Whether its verdict speaks against a start. */
  public boolean warns() {
    return step().compareTo(Need.SAVE) >= 0;
  }

  /**
   * Whether it has a fault that no reading of its disk shows, so that only a start can show the
   * repair.
   */
  public boolean faultOnlyLogged() {
    return faulty && !verdict.unrepaired() && rehearsed.isEmpty();
  }

  /** See {@link StartVerdict#onlyUncompared}. */
  public boolean onlyUncompared() {
    return !faulty && outcome().onlyUncompared();
  }

  /** The step of each node. */
  public static Map<Integer, Need> steps(Map<Integer, StartAdvice> advice) {
    Map<Integer, Need> steps = new TreeMap<>();
    advice.forEach((node, start) -> steps.put(node, start.step()));
    return steps;
  }
}
