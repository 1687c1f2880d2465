package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.causes.Cause;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.causes.LoggedFault;
import dev.kafkarecovery.node.log.BrokerRun.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Splits a broker's log into its starts. It goes by the messages alone, so any layout will do. */
public final class ServerLog {

  /**
   * A path that ends a message. It may hold spaces, so it ends where a layout's suffix begins: the
   * logger or another field in brackets, the end of a JSON string, or a colour code.
   */
  static final String LAST_PATH =
      "(/.*?)(?= with uuid | \\([\\w.$:]+\\)(?:[\\s\"\\e]|$)| [\\[{|]|[\"\\t\\r\\n\\e]|$)";

  /** The path ends at the parenthesis that closes the count. */
  private static final Pattern COMPLETED =
      Pattern.compile(
          "\\((\\d{1,9})/(\\d{1,9}) (?:completed|loaded) in ((?:[^()\"]++|\\([^()\"]*+\\)){1,20}+)\\)");

  private static final Pattern LOG =
      Pattern.compile("topic=([\\w.-]+), partition=(\\d{1,9}),.*?logEndOffset=(\\d{1,18})");
  private static final Pattern DIRECTORY =
      Pattern.compile("(?:Recovering|Skipping recovery of) (\\d{1,9}) logs from (.*?) since ");
  private static final Pattern UNLOADED =
      Pattern.compile("Error while loading logs in (/.*?) in \\d+ms");
  private static final Pattern EMPTY =
      Pattern.compile("No logs found to be loaded in " + LAST_PATH);
  private static final Pattern SEGMENT =
      Pattern.compile(
          "partition=([\\w.-]+)-(\\d{1,9}), dir=(.*?)].*Recovering unflushed segment (\\d{1,18})");
  private static final Pattern LOADED = Pattern.compile("Loaded \\d+ logs in");
  private static final Pattern STARTED =
      Pattern.compile("Kafka Server started|\\[KafkaServer id=\\d+] started");
  private static final Pattern NODE =
      Pattern.compile("\\[(?:BrokerServer|ControllerServer|KafkaServer) id=(\\d{1,9})]");
  private static final Pattern THREADS =
      Pattern.compile("num\\.recovery\\.threads\\.per\\.data\\.dir = (\\d{1,4})");

  /** These may name an ID that a node was wrongly given, so they only tell whose log this is. */
  private static final Pattern PROBABLE_NODE =
      Pattern.compile(
          "(?:\\[(?:SharedServer|RaftManager|MetadataLoader|BrokerLifecycleManager|QuorumController|KafkaRaftServer|ReplicaManager) (?:id|nodeId|broker)=|\\t(?:node|broker)\\.id = )(\\d{1,9})");

  private static final List<String> ID_WORDS = List.of("id=", "Id=", "broker=", ".id = ");

  /** The first lines of the images' start scripts. */
  private static final List<String> BANNERS =
      List.of("===> User", "Welcome to the Bitnami", "STRIMZI_BROKER_ID=");

  /** What id prints in the start scripts of Apache's and Confluent's images. */
  private static final Pattern USER = Pattern.compile("^uid=(\\d{1,10})\\S* gid=");

  /** One of these is in any part of a broker's log that is worth reading. */
  private static final Pattern KAFKA =
      Pattern.compile("(?i)kafka|zookeeper|\\[(?:Broker|Controller|Raft|Replica|Log|Socket)\\w+ ");

  /** So many characters of the causes in one stack trace are read. */
  private static final int LONGEST_TRACE = 256 << 10;

  private final RunTimeline runs = new RunTimeline();
  private final Set<Integer> nodes = new TreeSet<>();
  private final LoggedErrors errors = new LoggedErrors();
  private final LoggedElections elections = new LoggedElections();
  private final Set<Integer> probableNodes = new TreeSet<>();
  private final ErrorLines errorLines = new ErrorLines();
  private boolean whole;
  private boolean launched;
  private boolean logged;
  private boolean recognized;
  private boolean endsAtFormat;

  /** The first two logs that the last start could not load. */
  private final List<MatchResult> unloaded = new ArrayList<>();

  private OptionalLong containerUser = OptionalLong.empty();
  private boolean afterNullPointer;
  private long traceLength;

  /**
   * Takes the next line.
   *
   * @param arrival in seconds; its time if the log has none
   */
  void take(String line, double arrival) {
    runs.arrived(arrival);
    if (line.indexOf('\\') < 0 || !line.contains("\":")) {
      take(line.stripTrailing());
      return;
    }
    // A message in JSON holds its stack trace.
    line.replace("\\/", "/")
        .replace("\\n", "\n")
        .replace("\\t", "\t")
        .replace("\\\"", "\"")
        .lines()
        .forEach(this::take);
  }

  /** Notes that the last process has written until the time of the last line. */
  void noteTime() {
    if (!runs.isEmpty()) {
      runs.newest().seen(runs.now());
    }
  }

  void containerEnded() {
    runs.newest().markGone();
  }

  /**
   * Returns the causes that may keep the last start from loading its logs: its own, and those of
   * the start before.
   */
  public Set<Cause> stuckOn() {
    if (runs.isEmpty()) {
      return Set.of();
    }
    Set<Cause> causes = runs.newest().stuckOn();
    if (runs().size() > 1 && runs.newest().stage().compareTo(Stage.LOADING) < 0) {
      runs().get(runs().size() - 2).faults().forEach(fault -> causes.add(Causes.of(fault)));
    }
    return causes;
  }

  /** Whether Kafka itself was seen to start. */
  boolean launched() {
    return launched;
  }

  /** Whether it has a line at level INFO. */
  boolean logged() {
    return logged;
  }

  /** Whether anything in it comes from Kafka or its start. */
  boolean recognized() {
    return recognized || whole;
  }

  /** Whether it ends with the words with which Kafka gives up. */
  boolean gaveUp() {
    return !runs.isEmpty() && runs.newest().errors().shown().contains("Exiting Kafka");
  }

  /** Whether its last line is the one with which Bitnami's script begins the storage tool. */
  public boolean endsAtFormat() {
    return endsAtFormat;
  }

  boolean endsInError() {
    return !runs.isEmpty() && !runs.newest().errors().shown().isEmpty();
  }

  /** The same as {@link #nodes}, or else the IDs that lesser lines name. */
  Set<Integer> probableNodes() {
    return nodes.isEmpty() ? probableNodes : nodes;
  }

  public OptionalLong containerUser() {
    return containerUser;
  }

  /** Oldest first. */
  public List<BrokerRun> runs() {
    return runs.all();
  }

  /** Whether the launch of a process was seen, so that the last run is complete. */
  boolean whole() {
    return whole;
  }

  /** The log directories of the last start that named all of them; none if no start did. */
  public List<String> directories() {
    for (int i = runs().size() - 1; i >= 0; i--) {
      List<String> paths = runs().get(i).loading().paths();
      if (!paths.isEmpty()) {
        return paths;
      }
    }
    return List.of();
  }

  /** The worst that the last process that served, or a later one, has met. */
  public DiskTrouble diskTrouble() {
    DiskTrouble worst = DiskTrouble.NONE;
    for (BrokerRun run : runs()) {
      if (run.stage() == Stage.STARTED || run.diskTrouble().compareTo(worst) > 0) {
        worst = run.diskTrouble();
      }
    }
    return worst;
  }

  /** Whether it has lines of a process that served, and not only of starts that came to nothing. */
  boolean showsService() {
    return recognized()
        && (!whole || runs().stream().anyMatch(run -> run.stage() == Stage.STARTED));
  }

  /** The node IDs that its lines name. */
  Set<Integer> nodes() {
    return nodes;
  }

  /** Since the logs were last loaded. */
  List<ErrorLog.Entry> errors() {
    return errors.entries();
  }

  List<StartFault> ownSuspects() {
    return runs.isEmpty() ? List.of() : runs.newest().ownSuspects();
  }

  /** Of all starts. */
  ElectionTraces elections(int node) {
    return elections.traces(node, namesOnly(node));
  }

  Optional<LogTime> lastTime() {
    return runs.lastTime();
  }

  private void begin(Stage stage, String text) {
    boolean ofKafka = stage != Stage.LAUNCHED || text.contains("Log4jController");
    runs.begin(stage, text, ofKafka);
    if (stage == Stage.LOADING) {
      errors.clear();
      runs().forEach(earlier -> earlier.loading().ends().clear());
    }
    unloaded.clear();
    whole = true;
    runs.newest().reach(stage, runs.now());
    if (ofKafka) {
      launched = true;
      runs.newest().launch();
    }
  }

  private void take(String text) {
    if (afterNullPointer) {
      blameUnloaded(text);
    }
    if (text.isEmpty() || isFrame(text)) {
      return;
    }
    traceLength =
        text.startsWith("Caused by") || text.stripLeading().startsWith("... ")
            ? traceLength + text.length()
            : 0;
    if (traceLength > LONGEST_TRACE) {
      return;
    }
    afterNullPointer =
        text.contains("NullPointerException") || (afterNullPointer && text.contains("\tat "));
    if (afterNullPointer) {
      blameUnloaded(text);
    }
    LogLine line = new LogLine(text);
    endsAtFormat = line.contains("Formatting storage directories");
    logged = logged || line.contains("INFO");
    recognized = recognized || KAFKA.matcher(text).find();

    elections.take(line);
    if (line.contains("kafka.Log4jController") && line.contains("Registered")) {
      begin(Stage.LAUNCHED, text);
    } else if (line.containsAny(BANNERS)) {
      begin(Stage.LAUNCHED, text);
    } else if (line.contains("Registered signal handlers")) {
      begin(Stage.STARTING, text);
    } else if (line.contains("Loading logs from log dirs")) {
      begin(Stage.LOADING, text);
      runs.newest()
          .loading()
          .announce(
              text.substring(text.indexOf("Loading logs from log dirs")).split(", /", -1).length);
    } else {
      if (text.indexOf(':') > 0 && (text.charAt(0) == '{' || line.contains("20"))) {
        runs.mayHaveTime(text);
      }
      if (!progress(line)) {
        stage(line);
        errorLines.take(line).ifPresent(this::takeError);
        errors.take(line);
        OrdinaryEvent.in(line).ifPresent(this::event);
      }
    }
  }

  /** A pasted or forwarded log has spaces in place of the tab. */
  private static boolean isFrame(String text) {
    return text.startsWith("\tat ")
        || (text.stripLeading().startsWith("at ") && text.indexOf(')') == text.length() - 1);
  }

  private void event(OrdinaryEvent event) {
    recognized = true;
    runs.newest().events().add(event);
  }

  /** An empty partition.metadata shows only in the frames of a NullPointerException. */
  private void blameUnloaded(String frames) {
    if (frames.contains("PartitionMetadataReadBuffer.read")) {
      // With several, the log does not say which of them the frames are about.
      LoggedFault fault =
          unloaded.size() == 1
              ? StartSigns.shortPartitionMetadata(unloaded.get(0).group(1), unloaded.get(0).group())
              : StartSigns.shortPartitionMetadata("", "");
      runs.newest().sign(fault, errorLines.message(), /* warning= */ false, runs.now());
    }
  }

  private static TopicPartition partition(MatchResult found) {
    return new TopicPartition(found.group(1), Integer.parseInt(found.group(2)));
  }

  private boolean progress(LogLine line) {
    if (!runs.isEmpty() && line.contains("The broker is in RECOVERY")) {
      runs.newest().heartbeatAnswered();
    }
    if (!runs.isEmpty() && line.contains("Completed load of")) {
      runs.newest().forgetWarnings();
    }
    if (line.contains("Completed load of") || line.contains("Error while loading logs in")) {
      if (unloaded.size() < 2) {
        line.find("Error while", UNLOADED).ifPresent(unloaded::add);
      }
      line.find(" in ", COMPLETED).ifPresent(count -> completed(line, count));
      return true;
    }
    line.find("Recovering unflushed segment", SEGMENT).ifPresent(this::recovering);
    line.find(" logs from ", DIRECTORY)
        .ifPresent(found -> directory(found.group(2), Integer.parseInt(found.group(1))));
    line.find("No logs found", EMPTY).ifPresent(found -> directory(found.group(1), 0));
    return false;
  }

  private void directory(String path, int logs) {
    runs.newest().count(path, 0, logs, Optional.empty(), runs.now());
  }

  private void recovering(MatchResult segment) {
    // Every process loads its metadata log, before it announces the others.
    if (!segment.group(1).equals("__cluster_metadata")) {
      long baseOffset = Long.parseLong(segment.group(4));
      runs.loader()
          .loading()
          .recovering(segment.group(3), partition(segment), baseOffset, runs.now());
    }
  }

  private void completed(LogLine line, MatchResult count) {
    BrokerRun run = runs.loader();
    Optional<MatchResult> log = line.find("topic=", LOG);
    run.count(
        count.group(3),
        Integer.parseInt(count.group(1)),
        Integer.parseInt(count.group(2)),
        log.map(ServerLog::partition),
        runs.now());
    // A stray or future folder has the same partition, and another end.
    boolean setAside =
        line.contains("-stray,") || line.contains("-future,") || line.contains("-delete,");
    if (log.isPresent() && !setAside) {
      run.loading().ends().put(partition(log.get()), Long.valueOf(log.get().group(3)));
    }
  }

  private void stage(LogLine line) {
    line.find("uid=", USER)
        .ifPresent(found -> containerUser = OptionalLong.of(Long.parseLong(found.group(1))));
    line.find("Loaded ", LOADED).ifPresent(any -> runs.loader().reach(Stage.LOADED, runs.now()));
    line.find(" started", STARTED).ifPresent(any -> runs.loader().reach(Stage.STARTED, runs.now()));
    line.find("Server id=", NODE).ifPresent(found -> nodes.add(Integer.valueOf(found.group(1))));
    if (!runs.isEmpty() && line.contains("[ControllerServer id=")) {
      runs.newest().markController();
    }
    if (probableNodes().isEmpty() && line.containsAny(ID_WORDS)) {
      line.find("", PROBABLE_NODE)
          .ifPresent(found -> probableNodes.add(Integer.valueOf(found.group(1))));
    }
    line.find("num.recovery", THREADS)
        .ifPresent(found -> runs.newest().loading().threads(Integer.parseInt(found.group(1))));
    if (line.contains("Terminating process due to signal")) {
      runs.newest().terminate();
    } else if (line.contains("Server id=") && line.contains("shut down completed")) {
      runs.newest().shutDown();
    }
  }

  private void takeError(ErrorLines.ErrorLine found) {
    recognized |= found.sign().isPresent() && found.fatal();
    // A container's output also has that of its other processes, such as a loop that waits for
    // Kafka.
    boolean mayRun = runs.newest().stage() != Stage.LAUNCHED && !runs.newest().ending();
    if (found.outsideKafka() && mayRun) {
      found.survived().addTo(runs.newest(), runs.now());
      return;
    }
    boolean afterShutdown = runs.newest().isShutDown() && !runs.newest().dead() && found.ofScript();
    if ((found.beforeKafka() && !runs.newest().beforeKafka()) || afterShutdown) {
      begin(Stage.LAUNCHED, found.line().text());
    } else if (runs.newest().dead()
        && runs.now() - runs.newest().last() > 5
        && !whole
        && (found.error() || !logged)) {
      // Logged at WARN, a new start shows only by its next line.
      runs.addRun();
    }
    whole |= found.beforeKafka();
    if (found.error() || found.sign().isPresent() || found.line().contains("Stopping serving")) {
      found.addTo(runs.newest(), runs.now());
    }
  }

  /** Whether no line names another node. */
  public boolean namesOnly(int node) {
    return Set.of(node).containsAll(nodes());
  }
}
