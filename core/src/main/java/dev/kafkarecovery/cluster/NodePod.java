package dev.kafkarecovery.cluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A node's pod, as Kubernetes last reported it.
 *
 * @param kubectl the words before each command for its namespace
 * @param container that runs Kafka
 * @param image of that container, also while it is held
 * @param history what Kubernetes knows of its restarts
 * @param claims by the path at which each is mounted
 * @param reader the container of ours that reads its volumes; empty if none runs
 * @param othersHeld whether other pods of the cluster are held
 */
public record NodePod(
    int node,
    String name,
    List<String> kubectl,
    Role role,
    String container,
    String image,
    State state,
    History history,
    Map<Path, String> claims,
    String reader,
    Helper helper,
    Hold hold,
    List<PodOwner> owners,
    boolean othersHeld) {
  /**
   * After an image's name this makes it invalid, so that Kubernetes neither pulls nor starts it.
   */
  public static final String HELD = "+held";

  /** By its labels and ports. */
  public enum Role {
    BROKER,
    CONTROLLER,
    COMBINED
  }

  /** Whether its image ends with {@link #HELD}. Kafka may still be shutting down. */
  public enum Hold {
    NONE,
    SET,
    /** It does, but the pod is being deleted. */
    ENDING
  }

  /** What its Kafka container does. */
  public enum State {
    /** It serves according to Kafka, or else passes its readiness probe. */
    READY,
    /** It runs, and is not known to serve. */
    RUNNING,
    /** It has ended, and Kubernetes will start it again. */
    RESTARTING,
    /** It does not run, and its image ends with {@link #HELD}. */
    HELD,
    /** It is being scheduled or created, or cannot be. */
    WAITING
  }

  /**
   * Each text is empty where there is nothing to say.
   *
   * @param lastReason Kubernetes' word for the last end, such as {@code OOMKilled}
   * @param lastRun how long the run that ended last had lasted
   * @param thisRun how long its container has been running; empty if it does not run
   * @param probe the failure of a probe for which it was last ended
   * @param blocker why Kubernetes cannot start it
   */
  public record History(
      int restarts,
      OptionalInt lastExit,
      String lastReason,
      Optional<Duration> lastRun,
      Optional<Duration> thisRun,
      Optional<Duration> restartIn,
      String probe,
      String blocker) {
    /** The exit statuses after SIGKILL and SIGTERM. Strimzi turns the second into 0. */
    public static final Set<Integer> SIGNALLED = Set.of(137, 143, 0);

    private static final Duration SHORT_RUN = Duration.ofMinutes(5);
    private static final Duration MARGIN = Duration.ofSeconds(10);

    /** Whether the last run was short, and no run has lasted twice as long since. */
    public boolean mayEndAgain() {
      return lastRun
          .filter(last -> last.compareTo(SHORT_RUN) < 0)
          .filter(last ->
              thisRun.orElse(Duration.ZERO).compareTo(last.multipliedBy(2).plus(MARGIN)) < 0)
          .isPresent();
    }

    /**
     * Whether at least two runs have ended, the last in a failure that may repeat. A run that a
     * hold or a person ended is no failure.
     */
    public boolean failsRepeatedly() {
      int endedRuns = thisRun.isPresent() ? restarts : restarts + 1;
      boolean failed = !SIGNALLED.contains(lastExit.orElse(0)) || outOfMemory() || !probe.isEmpty();
      return endedRuns > 1 && failed && mayEndAgain();
    }

    public boolean outOfMemory() {
      return lastReason.equals("OOMKilled");
    }
  }

  /**
   * The settings of an ephemeral container with the pod's volumes, as JSON.
   *
   * @param refusal why there can be none; empty if there can
   */
  public record Helper(String readOnly, String writable, String asRoot, String refusal) {
    /** Sets {@code n} to the number of processes in the script's own container. */
    private static final String COUNT_PROCESSES =
        "n=0; for p in /proc/[0-9]*; do [ $p/root -ef / ] && n=$((n+1)); done";

    /**
     * Runs until nothing else has run in its container for ten minutes, so none is left after a
     * kill.
     */
    public static final String UNTIL_IDLE =
        "trap \"exit 0\" TERM; idle=0; while [ $idle -lt 600 ]; do sleep 1; "
            + COUNT_PROCESSES
            + "; [ $n = 1 ] && idle=$((idle+1)) || idle=0; done";

    /**
     * The variable that gives a reader Kafka's ports, as /proc/net/tcp writes them: {@code
     * 2384|2385}.
     */
    public static final String PORTS = "KAFKA_RECOVERY_PORTS";

    /**
     * Keeps a reader for as long as Kafka is down, since no step can read the disk without it. It
     * ends after ten idle minutes in which Kafka has listened, and after an idle day in any case,
     * so none is left for ever after a kill.
     */
    public static final String WHILE_NEEDED =
        "trap \"exit 0\" TERM; idle=0; up=0; while [ $idle -lt 86400 ] && [ $up -lt 600 ]; do sleep 1; idle=$((idle+1)); "
            + "grep -Eqs \":($"
            + PORTS
            + ") 0+:0000 0A\" /proc/net/tcp6 /proc/net/tcp && up=$((up+1)) || up=0; "
            + COUNT_PROCESSES
            + "; [ $n = 1 ] || idle=0 up=0; done";

    /** Ends its own container's processes, also where the pod's containers share them. */
    public static final String STOP =
        "for p in /proc/[0-9]*; do [ $p/root -ef / ] && [ $p != /proc/$$ ] && kill ${p##*/}; done; :";
  }

  public boolean broker() {
    return role != Role.CONTROLLER;
  }

  public boolean ownedBy(PodOwner.Kind kind) {
    return owners.stream().anyMatch(owner -> owner.kind() == kind);
  }

  /** The owners that are not seen to leave it alone. */
  public List<PodOwner> mayBeReplacedBy() {
    return owners.stream().filter(owner -> owner.state() != PodOwner.State.IDLE).toList();
  }

  /** Whether it is held, and nothing is known that would replace it with a pod that starts. */
  public boolean holdInForce() {
    return state == State.HELD && hold == Hold.SET && mayBeReplacedBy().isEmpty();
  }

  public NodePod with(State other) {
    return new NodePod(
        node,
        name,
        kubectl,
        role,
        container,
        image,
        other,
        history,
        claims,
        reader,
        helper,
        hold,
        owners,
        othersHeld);
  }

  public boolean runs() {
    return state == State.READY || state == State.RUNNING;
  }

  /** Whether the pod is in a crash loop. The answer is the same during a run and between two. */
  public boolean crashLoops() {
    return (state == State.RUNNING || state == State.RESTARTING) && history.failsRepeatedly();
  }

  /**
   * Whether its disk needs a reader, and has none. A pod that crash-loops runs for some of the
   * time.
   */
  public boolean needsReader() {
    boolean loops = state == State.RUNNING && history.restarts() > 0;
    return (!runs() || loops) && reader.isEmpty() && helper.refusal().isEmpty();
  }

  /** Whether all these files are on its claims, so that a change to them lasts. */
  public boolean keeps(List<FileOperation> operations) {
    for (FileOperation operation : operations) {
      boolean onClaim = claims.keySet().stream().anyMatch(operation.path()::startsWith);
      if (!onClaim || operation instanceof FileOperation.MoveOffVolume) {
        return false;
      }
    }
    return helper.refusal().isEmpty();
  }

  /** The arguments of kubectl that add a container, whose settings come on standard input. */
  public List<String> debug(String containerName) {
    return List.of(
        "debug",
        name,
        "--quiet",
        "--container=" + containerName,
        "--image=" + image,
        "--profile=baseline",
        "--custom=/dev/stdin");
  }

  /** Those of a cluster's pods with an owner that is still paused, once every pod is ready. */
  public static List<NodePod> leftPaused(List<NodePod> all) {
    List<NodePod> paused = new ArrayList<>();
    for (NodePod pod : all) {
      if (pod.state != State.READY) {
        return List.of();
      }
      if (pod.owners.stream().anyMatch(owner -> !owner.resume().isEmpty())) {
        paused.add(pod);
      }
    }
    return List.copyOf(paused);
  }
}
