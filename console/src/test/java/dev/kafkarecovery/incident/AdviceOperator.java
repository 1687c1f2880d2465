package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDraw.Access;
import dev.kafkarecovery.incident.AdviceDraw.Condition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Asks the product, does exactly what it prints, and asks again. Knows nothing of the damage. */
final class AdviceOperator {
  private static final int ROUNDS = 5;
  private static final Pattern SALVAGE =
      Pattern.compile(
          "(?:--salvage-dir[ =]|kafka-salvage collect )('[^']*'|\"[^\"]*\"|[^-\\s]\\S*)");

  private final Path product;
  private final AdviceDraw draw;
  private final AdviceCluster cluster;
  private final AdviceTranscript transcript;
  private final Path folder;
  private final Path state;
  private final Map<String, String> variables;
  private final Set<Path> salvage = new LinkedHashSet<>();
  private final List<String> steps = new ArrayList<>();

  /**
   * @param product a built checkout
   * @param known the variables that remedies may use, besides {@code SPARE}
   */
  AdviceOperator(
      Path product,
      AdviceDraw draw,
      AdviceCluster cluster,
      AdviceTranscript transcript,
      Map<String, String> known)
      throws Exception {
    this.product = product;
    this.draw = draw;
    this.cluster = cluster;
    this.transcript = transcript;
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

  /** A word for each thing that was done. */
  List<String> steps() {
    return steps;
  }

  /** Follows the advice until it ends, and tells whether the node is back in sync. */
  boolean work(List<TopicPartition> partitions) throws Exception {
    Optional<PrintedAdvice> previous = Optional.empty();
    boolean restarts = draw.has(Condition.RESTARTS_BY_ITSELF);
    for (int round = 0; round < ROUNDS; round++) {
      PrintedAdvice advice = PrintedAdvice.parse(inProduct(check()).out(), cluster.id);
      boolean repeated = previous.equals(Optional.of(advice));
      // The process can be in the middle of a start, so it is worth asking a second time.
      boolean askAgain = restarts && round == 0;
      if ((repeated && !restarts) || (!advice.hasSteps() && !askAgain)) {
        break;
      }
      previous = Optional.of(advice);
      if (follow(advice) && advice.start() && start() && cluster.getsInSync(partitions)) {
        cluster.node.endSupervision();
        return true;
      }
      cluster.awaitFenced();
    }
    cluster.node.endSupervision();
    boolean back = restarts && cluster.awaitStart() && cluster.getsInSync(partitions);
    cluster.awaitFenced();
    return back;
  }

  private String check() throws Exception {
    int id = cluster.id;
    String command =
        "bin/kafka-repair check --bootstrap-server %s --broker-log %d=%s"
            .formatted(cluster.lab.bootstrapServers(), id, cluster.node.log());
    if (draw.access() != Access.SHELL) {
      command +=
          cluster.disks.configured().stream()
              .map(directory -> id + "=" + directory)
              .collect(Collectors.joining(",", " --log-dirs ", ""));
    }
    if (draw.access() != Access.LOG_DIRS) {
      command += " --broker-shell %d=%s".formatted(id, login(Optional.of(AdviceHost.SERVICE_USER)));
    }
    return command;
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
    String home = state.toString();
    return transcript.run(
        "$ " + command,
        words,
        Map.of("XDG_STATE_HOME", home, "XDG_CONFIG_HOME", home, "HOME", home));
  }

  /** Does all but the start, and tells whether the remedies succeeded. */
  private boolean follow(PrintedAdvice advice) throws Exception {
    for (PrintedAdvice.Setting setting : advice.settings()) {
      set(setting);
    }
    boolean succeeded = true;
    for (PrintedAdvice.Script script : advice.scripts()) {
      succeeded = succeeded && run(script);
    }
    for (String command : advice.commands()) {
      Matcher named = SALVAGE.matcher(command);
      while (named.find()) {
        salvage.add(product.resolve(named.group(1).replaceAll("['\"]", "")));
      }
      boolean elects = command.startsWith("bin/kafka-unclean-recovery.sh");
      boolean confirm = elects && !command.contains(" --yes");
      Tool.Run run = inProduct(confirm ? command + " --yes" : command);
      steps.add((elects ? "elect" : "next") + (run.status() == 0 ? "" : " (failed)"));
    }
    return succeeded;
  }

  private boolean run(PrintedAdvice.Script script) throws Exception {
    List<String> command = List.of(login(script.user()).toString(), "sh", "-c", script.text());
    boolean succeeded = transcript.run("The remedy is run.", command, variables).status() == 0;
    steps.add(succeeded ? "remedy" : "remedy (failed)");
    if (draw.has(Condition.REMEDY_TWICE)) {
      transcript.run("The remedy is run again.", command, variables);
    }
    return succeeded;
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
    steps.add("set " + setting.key());
  }

  private boolean start() throws Exception {
    boolean launched = cluster.node.launch();
    boolean serves = cluster.awaitStart();
    if (!serves && !launched) {
      // That start was the service manager's, and may have begun before the remedy.
      cluster.node.launch();
      serves = cluster.awaitStart();
    }
    transcript.note(
        serves ? "The node is started, and serves." : "The node is started, and fails.");
    steps.add(serves ? "start" : "start (failed)");
    return serves;
  }
}
