package dev.kafkarecovery.incident;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.incident.AdviceDraw.Access;
import dev.kafkarecovery.incident.AdviceDraw.Condition;
import dev.kafkarecovery.incident.AdviceStops.Fate;
import dev.kafkarecovery.incident.PrintedAdvice.Verdict;
import dev.kafkarecovery.lab.LineSpeed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;

/** Asks the product, does exactly what it prints, and asks again. Knows nothing of the damage. */
final class AdviceOperator {
  private static final int ROUNDS = 20;
  private static final String FAILED_REMEDY = "remedy (failed)";
  private static final Pattern SALVAGE =
      Pattern.compile("(?:--salvage-dir[ =]|kafka-recovery save )('[^']*'|\"[^\"]*\"|[^-\\s]\\S*)");

  private final Path product;
  private final AdviceDraw draw;
  private final AdviceCluster cluster;
  private final AdviceTranscript transcript;
  private final AdviceSecondOutage secondOutage;
  private final Path folder;
  private final Path state;
  private final Map<String, String> variables;
  private final Set<Path> salvage = new LinkedHashSet<>();
  private final List<String> steps = new ArrayList<>();
  private final Set<String> faults = new LinkedHashSet<>();
  private final Map<Integer, Verdict> firstVerdicts = new TreeMap<>();

  /** The stopped brokers whose disks are at hand, in the order in which they are attended to. */
  private final List<Integer> waiting = new ArrayList<>();

  /** A step as it was printed, with the state of the cluster in which it was taken. */
  private record Attempt(
      String step, Map<TopicPartition, String> leadership, Set<String> repairs) {}

  /** The remedies and settings that were applied. A start that failed can succeed after one. */
  private final Set<String> repairs = new HashSet<>();

  /** The attempts since a broker last came back, or a disk was supplied. */
  private final Set<Attempt> attempts = new HashSet<>();

  /**
   * @param product a built checkout
   * @param known the variables that remedies may use, besides {@code SPARE}
   */
  AdviceOperator(
      Path product,
      AdviceDraw draw,
      AdviceCluster cluster,
      AdviceTranscript transcript,
      AdviceSecondOutage secondOutage,
      Map<String, String> known)
      throws Exception {
    this.product = product;
    this.draw = draw;
    this.cluster = cluster;
    this.transcript = transcript;
    this.secondOutage = secondOutage;
    folder = Files.createDirectory(cluster.lab.dir().resolve("operator-" + draw.seed()));
    state = Files.createDirectory(folder.resolve("state"));
    salvage.add(state);
    variables = new HashMap<>(known);
    variables.put("SPARE", cluster.host.spare().toString());
  }

  /** The folders in which records may have been saved. */
  Set<Path> salvage() {
    return salvage;
  }

  /** The folder of the journals. */
  Path state() {
    return state;
  }

  /** A word for each thing that was done. */
  List<String> steps() {
    return steps;
  }

  /** Where the advice went in a circle. */
  Set<String> faults() {
    return faults;
  }

  /** The first verdict on each broker that was given with its disk. */
  Map<Integer, Verdict> firstVerdicts() {
    return firstVerdicts;
  }

  /** Follows the advice until it ends, and returns the JSON document of the last check. */
  JsonNode work() throws Exception {
    bringBack();
    if (secondOutage.strike(AdviceSecondOutage.Moment.DURING_RECOVERY, this)) {
      attend();
    }
    JsonNode last = restore();
    if (secondOutage.strike(AdviceSecondOutage.Moment.AFTER_RESTORE, this)) {
      attend();
      last = restore();
    }
    return last;
  }

  /** Learns of a broker that the second outage has stopped, and gets its disk. */
  void callAgain(int broker, AdviceSecondOutage.Sequel sequel) throws Exception {
    if (broker == AdvicePeer.ID) {
      cluster.host.attach(broker, draw.access() == Access.LOG_DIRS);
    }
    if (!waiting.contains(broker)) {
      waiting.add(broker);
    }
    attempts.clear();
    steps.add("second outage of %d (%s)".formatted(broker, sequel));
  }

  /** Runs a check and takes none of its steps. */
  void look() throws Exception {
    var unused = inProduct(check());
  }

  /** Elects leaders for some partitions of one topic, instead of waiting for a broker. */
  void electWithout(int broker, List<TopicPartition> offline) throws Exception {
    Path list =
        Files.writeString(
            folder.resolve("partitions.json"),
            "{\"partitions\":[{\"topic\":\"%s\",\"partitions\":%s}]}"
                .formatted(
                    offline.get(0).topic(),
                    offline.stream().map(TopicPartition::partition).toList()));
    take(
        "bin/kafka-recovery elect --path-to-json-file %s --lost-brokers %d --salvage-dir %s %s"
            .formatted(list, broker, state.resolve("second-outage"), options()));
  }

  /** Runs each restore that a check prints once, and returns the check that prints no new one. */
  private JsonNode restore() throws Exception {
    Set<String> taken = new HashSet<>();
    while (true) {
      JsonNode document = new ObjectMapper().readTree(inProduct(check() + " --output json").out());
      Optional<String> command =
          document.findValuesAsText("command").stream()
              .filter(
                  line -> line.startsWith("bin/kafka-recovery restore ") && !taken.contains(line))
              .findFirst();
      if (command.isEmpty()) {
        return document;
      }
      taken.add(command.get());
      take(command.get());
    }
  }

  private void bringBack() throws Exception {
    waiting.add(cluster.id);
    if (draw.stops().status() == Fate.DOWN_UNREAD) {
      attend();
    }
    if (draw.stops().peerStaysDown()) {
      cluster.host.attach(AdvicePeer.ID, draw.access() == Access.LOG_DIRS);
      waiting.add(draw.has(Condition.PEER_ATTENDED_FIRST) ? 0 : waiting.size(), AdvicePeer.ID);
    }
    attend();
    if (draw.has(Condition.RESTARTS_BY_ITSELF)) {
      // The process may have been in the middle of a start, so it is worth asking again.
      attend();
      cluster.node.endSupervision();
      cluster.awaitStart();
      cluster.settles(draw.partitions(), AdviceCluster.SYNC_LIMIT);
    }
    cluster.awaitFenced();
  }

  /** Takes the steps for one broker after each check, until there are no new ones. */
  private void attend() throws Exception {
    attempts.clear();
    for (int round = 0; !waiting.isEmpty(); round++) {
      if (round == ROUNDS) {
        fail("the steps do not end");
        return;
      }
      AdviceOutput output = new AdviceOutput(inProduct(check()).out());
      for (int broker : waiting) {
        firstVerdicts.putIfAbsent(broker, output.advice(broker).verdict());
      }
      if (output.keepsDownForEachOther(cluster.id, AdvicePeer.ID)) {
        fail("the node and its peer are each kept down for the other");
      }
      if (!takeStep(output)) {
        return;
      }
      cluster.awaitFenced();
      // A service manager would undo the kill, so its node fails again only after the supervision.
      if (!draw.has(Condition.RESTARTS_BY_ITSELF)) {
        secondOutage.strike(AdviceSecondOutage.Moment.DURING_RECOVERY, this);
      }
    }
  }

  /** Takes the first new step, and tells whether there was one. */
  private boolean takeStep(AdviceOutput output) throws Exception {
    List<Integer> brokers = new ArrayList<>(waiting);
    if (!draw.has(Condition.PEER_ATTENDED_FIRST)) {
      brokers.sort(Comparator.comparing(id -> !PrintedAdvice.isNext(output.text(), id)));
    }
    for (int broker : brokers) {
      PrintedAdvice advice = output.advice(broker);
      String printed = output.verdict(broker) + advice;
      Optional<String> offer = output.verification(broker);
      if (offer.isPresent() && draw.verifies() && isNew("verify " + broker, printed)) {
        var unused = inProduct(offer.get());
        steps.add("verify " + broker);
        return true;
      }
      if (advice.hasSteps() && isNew(advice.verdict() + " for broker " + broker, printed)) {
        if (broker == cluster.id && output.text().contains("Correct the mount, or set node.id")) {
          correctNodeId();
        }
        if (follow(broker, advice) && advice.start()) {
          start(broker);
        }
        return true;
      }
    }
    if (output.onlyChecksAgain() && isNew("check again", output.next())) {
      steps.add("check again");
      return true;
    }
    return false;
  }

  /** Notes a step before it is taken. A step that was already taken in this state is a fault. */
  private boolean isNew(String name, String printed) throws Exception {
    boolean added =
        attempts.add(
            new Attempt(
                name + printed, cluster.leadership(draw.partitions()), Set.copyOf(repairs)));
    // A remedy refuses to work while the service manager's start is under way.
    boolean metStart =
        draw.has(Condition.RESTARTS_BY_ITSELF)
            && !steps.isEmpty()
            && steps.get(steps.size() - 1).equals(FAILED_REMEDY);
    if (!added && !metStart) {
      fail("a step repeats without effect: " + name);
    }
    return added;
  }

  private void fail(String fault) {
    transcript.note("FAULT: " + fault);
    faults.add(fault);
  }

  private String check() throws Exception {
    return "bin/kafka-recovery check " + options();
  }

  /** The node's log and metadata are named even while it runs, as they show elections by others. */
  private String options() throws Exception {
    int id = cluster.id;
    String command =
        "--bootstrap-server %s --broker-log %d=%s"
            .formatted(cluster.lab.bootstrapServers(), id, cluster.node.log());
    if (draw.access() != Access.LOG_DIRS) {
      command += " --broker-shell %d=%s".formatted(id, shell());
    } else if (draw.quorum().kraft() && !waiting.contains(id)) {
      command += " --metadata-log " + cluster.disks.metadataDir().resolve("__cluster_metadata-0");
    }
    List<String> directories = new ArrayList<>();
    if (waiting.contains(id) && draw.access() != Access.SHELL) {
      cluster.disks.configured().forEach(directory -> directories.add(id + "=" + directory));
    }
    if (waiting.contains(AdvicePeer.ID)) {
      cluster
          .peer
          .configured()
          .forEach(directory -> directories.add(AdvicePeer.ID + "=" + directory));
    }
    return directories.isEmpty()
        ? command
        : command + " --log-dirs " + String.join(",", directories);
  }

  private Path shell() throws Exception {
    Path login = login(Optional.of(AdviceHost.SERVICE_USER));
    Optional<LineSpeed> line = draw.limits().line();
    return line.isPresent() ? cluster.host.overLine(login, line.get()) : login;
  }

  private Path login(Optional<String> user) throws Exception {
    boolean asUser =
        draw.has(Condition.UNPRIVILEGED_LOGIN)
            && user.isPresent()
            && cluster.host.hasUser(user.get());
    return cluster.host.login(draw, asUser ? user.get() : AdviceHost.ROOT, folder);
  }

  /** Without a shell to the node's host, the product runs on that host. */
  private Tool.Run inProduct(String command) throws Exception {
    List<String> words = new ArrayList<>();
    if (draw.access() == Access.LOG_DIRS) {
      words.addAll(cluster.host.session(draw));
    }
    words.addAll(List.of("sh", "-c", "cd \"$0\" && " + command, product.toString()));
    Map<String, String> environment = new HashMap<>();
    for (String name : List.of("HOME", "XDG_STATE_HOME", "XDG_CONFIG_HOME")) {
      environment.put(name, state.toString());
    }
    environment.put("XDG_CACHE_HOME", folder.resolve("cache").toString());
    draw.limits()
        .budget()
        .ifPresent(bytes ->
            environment.put("KAFKA_RECOVERY_OPTS", "-Dkafka.recovery.verify.bytes=" + bytes));
    return transcript.run("$ " + command, words, environment);
  }

  /** Does all but the start, and tells whether the remedies succeeded. */
  private boolean follow(int broker, PrintedAdvice advice) throws Exception {
    for (PrintedAdvice.Setting setting : advice.settings()) {
      set(setting);
    }
    boolean succeeded = true;
    for (PrintedAdvice.Script script : advice.scripts()) {
      succeeded = succeeded && run(broker, script);
    }
    for (String command : advice.commands()) {
      take(command);
    }
    return succeeded;
  }

  private void take(String command) throws Exception {
    Matcher named = SALVAGE.matcher(command);
    while (named.find()) {
      salvage.add(product.resolve(named.group(1).replaceAll("['\"]", "")));
    }
    Tool.Run run = inProduct(command.contains(" --yes") ? command : Tool.confirmed(command));
    String verb = command.split(" ", -1)[1];
    steps.add(verb + (run.status() == 0 ? "" : " (status " + run.status() + ")"));
  }

  private boolean run(int broker, PrintedAdvice.Script script) throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", "-c", script.text()));
    if (broker == cluster.id) {
      command.add(0, login(script.user()).toString());
    }
    boolean succeeded = transcript.run("The remedy is run.", command, variables).status() == 0;
    if (succeeded) {
      repairs.add(script.text());
    }
    steps.add(succeeded ? "remedy" : FAILED_REMEDY);
    if (draw.has(Condition.REMEDY_TWICE)) {
      transcript.run("The remedy is run again.", command, variables);
    }
    return succeeded;
  }

  /** Where the product has not found the settings, it cannot name the line. */
  private void correctNodeId() throws Exception {
    Path file = cluster.disks.settingsFile();
    Files.writeString(
        file,
        Files.readString(file).replaceAll("(?m)^(node|broker)\\.id=.*", "$1.id=" + cluster.id));
    repairs.add("node ID");
    steps.add("correct the ID");
  }

  /** The node has one file of settings, by whichever path the advice names it. */
  private void set(PrintedAdvice.Setting setting) throws Exception {
    if (!setting.file().endsWith("server.properties")) {
      transcript.note("Not the node's settings: " + setting);
      return;
    }
    Path file = cluster.disks.settingsFile();
    List<String> lines = new ArrayList<>(Files.readAllLines(file));
    lines.removeIf(line -> line.startsWith(setting.key() + "="));
    lines.add(setting.key() + "=" + setting.value());
    Files.write(file, lines);
    transcript.note("Changed: " + setting);
    repairs.add(setting.toString());
    steps.add("set " + setting.key());
  }

  /** Starts a broker, which needs no more steps if it still runs once the replicas have settled. */
  void start(int broker) throws Exception {
    boolean serves = true;
    if (broker == cluster.id) {
      serves = startNode();
    } else {
      cluster.lab.startBroker(broker);
      cluster.awaitListed(broker, true);
    }
    if (serves && !cluster.settles(draw.partitions(), AdviceCluster.SYNC_LIMIT)) {
      transcript.note("The replicas do not settle: " + cluster.describe(draw.partitions()));
    }
    serves = serves && cluster.runs(broker);
    transcript.note("Broker %d is started, and %s.".formatted(broker, serves ? "serves" : "fails"));
    steps.add("start " + broker + (serves ? "" : " (failed)"));
    if (serves) {
      waiting.remove(Integer.valueOf(broker));
      attempts.clear();
    }
  }

  private boolean startNode() throws Exception {
    boolean launched = cluster.node.launch();
    boolean serves = cluster.awaitStart();
    if (!serves && !launched) {
      // That start was the service manager's, and may have begun before the remedy.
      cluster.node.launch();
      serves = cluster.awaitStart();
    }
    return serves;
  }
}
