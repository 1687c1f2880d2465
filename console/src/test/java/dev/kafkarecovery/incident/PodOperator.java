package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.lab.KubernetesLab;
import dev.kafkarecovery.text.AdviceLine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** An operator who has only a kubeconfig, and runs what the tools print. */
record PodOperator(KubernetesLab pods, Path folder) {

  /** What each command needs to reach the cluster. */
  String options() {
    return " --kubernetes "
        + KubernetesLab.NAMESPACE
        + pods.clientProperties().map(file -> " --command-config " + file).orElse("");
  }

  /** Runs a script in the cluster's network, from the root of the checkout. */
  Tool.Run shell(String script) throws Exception {
    String prelude = "cd '%s' || exit\n".formatted(Tool.BIN.toAbsolutePath().getParent());
    return Tool.run(folder, pods.run().toString(), "sh", "-c", prelude + script);
  }

  String succeed(String script) throws Exception {
    Tool.Run run = shell(script);
    assertThat(run.status()).as("%s%n%s%s", script, run.out(), run.err()).isZero();
    return run.out();
  }

  static String commands(String printed) {
    return printed
        .lines()
        .filter(line -> line.matches(AdviceLine.COMMAND + "[^# ].*"))
        .map(String::strip)
        .collect(Collectors.joining("\n"));
  }

  /**
   * Asserts that a single check prints commands that contain this, and gives all that it printed.
   */
  String check(String command) throws Exception {
    Tool.Run run = shell("bin/kafka-recovery check" + options());
    assertThat(commands(run.out())).as("%s%s", run.out(), run.err()).contains(command);
    return run.out();
  }

  /** The steps of one check, in their order. Of those with the same action, the first. */
  Map<Action, JsonNode> steps() throws Exception {
    return steps("bin/kafka-recovery check" + options());
  }

  Map<Action, JsonNode> steps(String command) throws Exception {
    Tool.Run run = shell(command + " --output json");
    Map<Action, JsonNode> steps = new LinkedHashMap<>();
    for (JsonNode step : new ObjectMapper().readTree(run.out()).required("steps")) {
      steps.putIfAbsent(Action.valueOf(step.get("action").asText()), step);
    }
    return steps;
  }

  /** Asserts that a single check has this among its steps. */
  JsonNode step(Action action) throws Exception {
    Map<Action, JsonNode> steps = steps();
    assertThat(steps).containsKey(action);
    return steps.get(action);
  }

  /** Asserts that a single check gives this as the next step. */
  JsonNode next(Action action) throws Exception {
    Map<Action, JsonNode> steps = steps();
    assertThat(steps.keySet()).as("%s", steps).startsWith(action);
    return steps.get(action);
  }

  /** The step's command of this tool. */
  static String verb(JsonNode step) {
    return step.findValuesAsText("command").get(0);
  }

  /** The step's kubectl commands, as a script that ends at the first failure. */
  static String kubectl(JsonNode step) {
    return step.findValuesAsText("command").stream()
        .filter(command -> command.startsWith("kubectl "))
        .collect(Collectors.joining(" && "));
  }

  /** Waits until Kubernetes has restarted a pod twice. */
  void awaitCrashLoop(int node) {
    String count = "--output=jsonpath={.status.containerStatuses[0].restartCount}";
    int restarts =
        Integer.parseInt(pods.kubectl("get", "pod", pods.model().pod(node), count).strip());
    for (int next = restarts + 1; next <= 2; next++) {
      pods.awaitPod(node, "jsonpath={.status.containerStatuses[0].restartCount}=" + next);
    }
  }

  void awaitRunning(int node) {
    pods.awaitPod(node, "jsonpath={.status.containerStatuses[0].state.running}");
  }

  void awaitHeld(int node) {
    pods.awaitPod(
        node, "jsonpath={.status.containerStatuses[0].state.waiting.reason}=InvalidImageName");
  }

  /** The state of a pod's Kafka container, which changes with any stop or restart. */
  String run(int node) {
    return pods.kubectl(
        "get",
        "pod",
        pods.model().pod(node),
        "--output=jsonpath={.spec.containers[0].image} {.status.containerStatuses[0].state}");
  }

  /**
   * The longest pause between the records of a combined node's metadata log, from then until now.
   */
  Duration longestWithoutLeader(int node, Instant since) throws IOException {
    long now = System.currentTimeMillis();
    Path log = pods.volume(node).resolve("data/__cluster_metadata-0/00000000000000000000.log");
    long last = since.toEpochMilli();
    long longest = 0;
    // A leader writes twice a second, and resigns without a majority.
    for (RecordBatch batch :
        MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(log))).batches()) {
      longest = Math.max(longest, batch.maxTimestamp() - last);
      last = Math.max(last, batch.maxTimestamp());
    }
    return Duration.ofMillis(Math.max(longest, now - last));
  }

  Shell console(Shell shell) {
    return shell.start(pods.run() + " " + Shell.CONSOLE + options());
  }

  void awaitQuorum() throws Exception {
    var unused = stockClient(QuorumWait.class);
  }

  /** Runs a client that reaches the pods directly, and gives its output. */
  private String stockClient(Class<?> main) throws Exception {
    return succeed(
        "'%s/bin/java' -XX:TieredStopAtLevel=1 -Djdk.net.hosts.file='%s' -cp '%s' %s %s %s"
            .formatted(
                System.getProperty("java.home"),
                pods.hosts(),
                System.getProperty("java.class.path"),
                main.getName(),
                pods.model().address(1),
                pods.clientProperties().map(Path::toString).orElse("")));
  }

  /** The records of each partition, by a stock consumer. */
  Map<String, Long> records() throws Exception {
    String printed = stockClient(RecordCount.class);
    Map<String, Long> counts = new TreeMap<>();
    Pattern.compile("(?m)^count (\\S+) (\\d+)$")
        .matcher(printed)
        .results()
        .forEach(one -> counts.put(one.group(1), Long.valueOf(one.group(2))));
    return counts;
  }

  /** The containers that were added to pods, and still run. */
  String helpers() {
    return pods.kubectl(
            "get",
            "pods",
            "--output=jsonpath={.items[*].status.ephemeralContainerStatuses[?(@.state.running)].name}")
        .strip();
  }

  /** The process ID of a pod's Kafka on this machine. */
  String java(int node) {
    String own = "POD=" + pods.model().pod(node);
    return Shell.sh(
        "for p in $(pgrep -f 'kafka[.]Kafka '); do grep -qzx %s /proc/$p/environ && [ /proc/$p/root/shared -ef '%s' ] && echo $p; done; :"
            .formatted(own, pods.hosts().getParent()));
  }
}
