package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.causes.Cause;
import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.causes.LoggedFault;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What one process of a broker has written to its log. Times are seconds of the log's clock. */
public final class BrokerRun {
  /** An error that a broker has outlived for so long did not end it. */
  private static final double HEALED = 300;

  /** The same for a warning. */
  private static final double WARNING_HEALED = 60;

  /** Every start tries again for some seconds, until the controllers have a leader. */
  private static final double USUAL_RETRIES = 10;

  private static final int MOST_SIGNS = 200;

  /** How far it has come. */
  enum Stage {
    LAUNCHED,
    STARTING,
    LOADING,
    LOADED,
    STARTED
  }

  /**
   * @param warning it was only warned of, and is no reason to keep the node down
   */
  private record Sighting(
      LoggedFault fault, long message, boolean warning, double first, double second) {}

  private final LoadProgress loading = new LoadProgress();
  private final Map<String, Sighting> signs = new LinkedHashMap<>();
  private final Set<OrdinaryEvent> events = EnumSet.noneOf(OrdinaryEvent.class);
  private Stage stage = Stage.LAUNCHED;
  private double began;
  private double loadingBegan;
  private double stageBegan;
  private double last;
  private boolean terminated;
  private boolean shutDown;
  private boolean gone;
  private boolean overlapped;
  private final RunErrors errors = new RunErrors();
  private boolean launched;
  private boolean controller;
  private boolean dead;
  private double died;
  private String failedDirectory = "";

  /** Of all its signs, also of those that it has outlived. */
  private final Set<Cause> everSeen = new HashSet<>();

  BrokerRun(double second) {
    began = second;
    loadingBegan = second;
    last = second;
  }

  Stage stage() {
    return stage;
  }

  void reach(Stage next, double second) {
    if (next.compareTo(stage) > 0) {
      loadingBegan = next == Stage.LOADING ? second : loadingBegan;
      stage = next;
      stageBegan = second;
      forgetWarnings();
      if (!dead) {
        signs.values().removeIf(sighting -> sighting.fault().weight() != Cause.Weight.LASTING);
      }
      if (next == Stage.STARTED) {
        errors.clear();
        signs.values().removeIf(sighting -> !dead && !outlastsStart(sighting.fault().cause()));
      }
    }
  }

  /** A broker can finish its start with a failed log directory, or in the wrong quorum. */
  private static boolean outlastsStart(Cause cause) {
    return cause.probe().isPresent()
        || Stream.of(
                Trait.OF_DIRECTORY, Trait.BLAMES_FILE, Trait.BREAKS_READING, Trait.HARMFUL_START)
            .anyMatch(cause::is);
  }

  /** It has gone on with its start, so nothing that it only warned of has stopped it. */
  void forgetWarnings() {
    if (!dead) {
      signs.values().removeIf(Sighting::warning);
      errors.forgetWarnings();
    }
  }

  /** A controller has answered it, so its earlier attempts to reach one are over. */
  void heartbeatAnswered() {
    signs
        .values()
        .removeIf(sighting ->
            !dead
                && sighting.fault().retried()
                && sighting.fault().cause().is(Trait.NEEDS_CONTROLLER));
  }

  Set<OrdinaryEvent> events() {
    return events;
  }

  void markController() {
    controller = true;
  }

  /** Kafka has logged its first line. */
  void launch() {
    launched = true;
  }

  /** Whether all that it has written may come from a start script or the JVM. */
  boolean beforeKafka() {
    return !launched && stage == Stage.LAUNCHED;
  }

  /** Its lines so far had no time, and came before the first that has one. */
  void date(double second) {
    began = second;
    loadingBegan = second;
    last = second;
    died = second;
  }

  void seen(double second) {
    last = Math.max(last, second);
  }

  double last() {
    return last;
  }

  double lifetime() {
    return last - began;
  }

  /** For how long it has logged in its present stage. */
  double inStage() {
    return last - stageBegan;
  }

  double loadingBegan() {
    return loadingBegan;
  }

  LoadProgress loading() {
    return loading;
  }

  /** It has loaded so many of the logs in a directory. */
  void count(String path, int done, int total, Optional<TopicPartition> id, double second) {
    reach(Stage.LOADING, second);
    loading.count(path, done, total, id, second);
  }

  /** It got SIGTERM. */
  void terminate() {
    terminated = true;
  }

  boolean terminated() {
    return terminated;
  }

  /** Its container has ended. */
  void markGone() {
    gone = true;
  }

  boolean gone() {
    return gone;
  }

  void shutDown() {
    shutDown = true;
  }

  boolean isShutDown() {
    return shutDown;
  }

  void sign(LoggedFault fault, long message, boolean warning, double second) {
    if (!warning || fault.cause().equals(Causes.IO_ERROR)) {
      everSeen.add(fault.cause());
    }
    // What fails while a broker shuts down is not why it does.
    if (dead() && second - died > 5 && !signs.isEmpty()) {
      return;
    }
    signs.values().removeIf(sighting -> !dead() && second - sighting.second() > HEALED);
    String key = fault.cause() + " " + fault.weight() + " " + fault.path();
    if (signs.size() < MOST_SIGNS || signs.containsKey(key)) {
      boolean mild = warning && !fault.retried() && !fault.cause().is(Trait.HARMFUL_START);
      Sighting first = signs.getOrDefault(key, new Sighting(fault, message, mild, second, second));
      // The message that ended the process keeps its place.
      long number = dead && errors.explains(first.message()) ? first.message() : message;
      signs.put(
          key, new Sighting(first.fault(), number, mild && first.warning(), first.first(), second));
    }
  }

  void failedDirectory(String path) {
    failedDirectory = LogSecrets.inPath(path) ? "" : path;
  }

  /**
   * The words of an I/O error depend on the host, so a failed directory without another cause
   * counts as one.
   */
  DiskTrouble diskTrouble() {
    boolean otherCause =
        everSeen.stream().anyMatch(cause -> outlastsStart(cause) && !cause.is(Trait.SIDE_EFFECT));
    if (everSeen.contains(Causes.IO_ERROR) || (!failedDirectory.isEmpty() && !otherCause)) {
      return DiskTrouble.IO_ERROR;
    }
    return everSeen.contains(Causes.DAMAGED_LOG) ? DiskTrouble.DAMAGE : DiskTrouble.NONE;
  }

  RunErrors errors() {
    return errors;
  }

  void die(long message, String line, double second) {
    if (!dead) {
      dead = true;
      died = second;
      errors.giveUp(message, line, second);
    }
  }

  /** It has said that it gives up. */
  boolean dead() {
    return dead;
  }

  /** Why it gave up; nothing if it has not. */
  public List<StartFault> faults() {
    // A JVM that runs out of memory often ends without another word. An excerpt may be of one that
    // serves.
    boolean outOfMemory =
        stage != Stage.STARTED
            && recent()
                .filter(sighting -> sighting.fault().cause().is(Trait.ENDS_SILENTLY))
                .anyMatch(sighting -> !beforeKafka() || last - sighting.second() < 1);
    if (!dead() && !outOfMemory) {
      return List.of();
    }
    List<LoggedFault> causes = StartSigns.fatal(recent().map(Sighting::fault).toList());
    if (!causes.isEmpty()) {
      return shown(causes);
    }
    StartFault unknown = Causes.UNKNOWN.fault("").withLogLine(errors.shown());
    return List.of(
        errors.hasRootCause()
            ? unknown
            : unknown.withFinding(
                "No exception is in these lines. Give the log unfiltered, from the last start on."));
  }

  /** What its last errors point to, although it has not said that it gives up. */
  List<StartFault> suspects() {
    return shown(
        StartSigns.causes(
            recent()
                .filter(sighting -> !sighting.fault().retried() || stuck(sighting))
                .map(Sighting::fault)
                .toList()));
  }

  /**
   * Returns the suspects that concern the host or the disk. Clients and peers cause the others in
   * any broker that serves.
   */
  List<StartFault> ownSuspects() {
    return dead
        ? List.of()
        : suspects().stream()
            .filter(
                fault -> outlastsStart(Causes.of(fault)) && !Causes.of(fault).is(Trait.SIDE_EFFECT))
            .toList();
  }

  private boolean stuck(Sighting retry) {
    boolean excerpt = beforeKafka() && !shutDown;
    // A broker that loads its logs waits for no other node, and may be too busy for heartbeats.
    boolean waits = stage != Stage.LOADING && stage != Stage.STARTED;
    return excerpt || (waits && retry.second() - retry.first() >= USUAL_RETRIES);
  }

  private Stream<Sighting> recent() {
    double end = dead ? died : last;
    return signs.values().stream()
        .filter(sighting -> controller || !sighting.fault().cause().is(Trait.OF_CONTROLLER))
        .filter(
            sighting -> end - sighting.second() <= (sighting.warning() ? WARNING_HEALED : HEALED))
        .filter(sighting ->
            sighting.fault().weight() != Cause.Weight.INCIDENTAL || mayBeFatal(sighting));
  }

  /** A mere warning counts only if the broker then gave up. */
  private boolean mayBeFatal(Sighting sighting) {
    return errors.explains(sighting.message()) && (dead || !sighting.warning());
  }

  /** Whether it has logged a cause that needs no fatal message to count. */
  boolean hasLastingSign() {
    return recent().anyMatch(sighting -> sighting.fault().weight() == Cause.Weight.LASTING);
  }

  private List<StartFault> shown(List<LoggedFault> causes) {
    List<StartFault> faults = new ArrayList<>();
    for (LoggedFault sign : causes) {
      boolean ofDirectory = sign.path().isEmpty() && sign.cause().is(Trait.OF_DIRECTORY);
      StartFault fault = (ofDirectory ? sign.withPath(failedDirectory) : sign).shown();
      // A symptom says less than the root cause of the last error.
      boolean symptom = sign.cause().is(Trait.SIDE_EFFECT) && dead && errors.hasRootCause();
      faults.add(symptom ? fault.withLogLine(errors.shown()) : fault);
    }
    return faults;
  }

  /** The causes that it has logged without giving up, if it has not begun to load logs. */
  public Set<Cause> stuckOn() {
    Set<Cause> causes = new HashSet<>();
    if (stage.compareTo(Stage.LOADING) < 0 && !ending()) {
      signs.values().forEach(sighting -> causes.add(sighting.fault().cause()));
    }
    return causes;
  }

  /** It has said that it gives up, has shut down, or was told to. */
  boolean ending() {
    return dead() || shutDown || terminated;
  }

  /** Whether its final output is over, so that a line at this time is another process's. */
  boolean goneBy(double second) {
    return dead() && second - died > 5;
  }

  /** An earlier process has written to the log since this one was launched. */
  void overlap() {
    overlapped = true;
  }

  /** Whether another process of the broker is known to have run at the same time. */
  boolean besideAnother() {
    return overlapped || failedOn(Causes.LOCK);
  }

  boolean failedOn(Cause cause) {
    return dead()
        && signs.values().stream().anyMatch(sighting -> sighting.fault().cause().equals(cause));
  }

  /** It began to load its logs, and neither finished nor gave a reason. */
  boolean interrupted() {
    return stage == Stage.LOADING && (!dead || failedOn(Causes.SIGKILL));
  }

  /** Whether this run has reached a later stage of the start than the other one did. */
  public boolean cameFurtherThan(BrokerRun other) {
    return stage().compareTo(other.stage()) > 0;
  }
}
