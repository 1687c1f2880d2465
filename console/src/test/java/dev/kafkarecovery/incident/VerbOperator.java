package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.SshLine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Takes the first step of {@code check --output json} as it is printed, until the check exits with
 * 0. The operator's only knowledge is which brokers are lost, and so cannot be started.
 *
 * <p>The step with which a verb ends is taken at once. With {@code -Drecovery.long=true}, a check
 * follows each verb instead.
 */
final class VerbOperator {
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(5);

  private final Path folder;
  private final Lab lab;
  private final SshLine line;
  private final Set<Integer> lost;
  private final TakenSteps taken;

  VerbOperator(Path folder, Lab lab, Set<Integer> lost) {
    this.folder = folder;
    this.lab = lab;
    this.lost = lost;
    line = lab.line();
    taken = new TakenSteps(lab);
  }

  /**
   * A finished recovery.
   *
   * @param steps the action of each step that was no wait, or the code of its finding
   * @param reported the sum of the last check; empty if no run has seen the incident
   */
  record Recovery(List<String> steps, Optional<NetSum> reported) {
    NetSum sum() {
      return reported.orElseThrow(() -> new AssertionError("The last check has no sum."));
    }
  }

  /** Runs a check and takes none of its steps. */
  Tool.Run check(String options) throws Exception {
    return run(
        "bin/kafka-recovery check --output json --bootstrap-server %s %s"
            .formatted(lab.bootstrapServers(), options));
  }

  /**
   * Takes the offer to save and elect all topics beside a recovering broker, and returns the
   * actions that follow.
   */
  List<String> takeOffer(String options) throws Exception {
    JsonNode steps = new ObjectMapper().readTree(check(options).out()).get("steps");
    JsonNode step = steps.path(steps.findValuesAsText("action").lastIndexOf("ELECT"));
    assertThat(step.findValuesAsText("command"))
        .as("%s", steps)
        .anyMatch(command -> command.contains("--topic="));
    String offer = step.findValuesAsText("command").get(0);
    Tool.Run run = run(offer + " --yes --output json");
    assertThat(run.status()).as(run.err()).isZero();
    JsonNode following = new ObjectMapper().readTree(run.out()).get("steps");
    System.out.printf("%sSteps: %s%n", run.err(), following.findValuesAsText("text"));
    return following.findValuesAsText("action");
  }

  /** The options that reach every broker's disk and log over the lab's SSH line. */
  static String disks(Lab lab) {
    // A container, or a machine that has just booted, cannot rule out a power cut.
    boolean killed =
        lab.brokerIds().stream()
            .map(id -> lab.logDirs(id).get(0).resolve("replication-offset-checkpoint"))
            .allMatch(file -> Host.local().boot(file).wroteFile());
    String all = lab.brokerIds().stream().map(String::valueOf).collect(Collectors.joining(","));
    return (killed ? "" : "--verify-disks " + all + " ")
        + "--broker-shell '%1$s' --log-dirs '%2$s/logs-1,%2$s/metadata' --broker-log '%2$s/server.log'"
            .formatted(lab.line().access().brokerShell(), lab.dir().resolve("broker-{id}"));
  }

  Recovery follow(String options) throws Exception {
    long lastStep = System.nanoTime();
    Tool.Run run = check(options);
    for (; run.status() != 0; run = check(options)) {
      if (take(next(run))) {
        lastStep = System.nanoTime();
      }
      assertThat(Duration.ofNanos(System.nanoTime() - lastStep))
          .as("the wait in %s", run.out())
          .isLessThan(WAIT_LIMIT);
    }
    JsonNode last = new ObjectMapper().readTree(run.out());
    System.out.println("Sum: " + last.path("netResult"));
    return new Recovery(taken.names(), NetSum.in(last));
  }

  private JsonNode next(Tool.Run run) throws IOException {
    for (JsonNode step : new ObjectMapper().readTree(run.out()).path("steps")) {
      boolean possible = !starts(step) || !lost.containsAll(nodes(step));
      System.out.printf(
          "%s %s: %s%n", possible ? "Step" : "Cannot", action(step), step.get("text").asText());
      if (possible) {
        return step;
      }
    }
    throw new AssertionError(
        "After %s, no step can be taken: %s%s".formatted(taken.names(), run.out(), run.err()));
  }

  /** Returns false for a wait. */
  boolean take(JsonNode step) throws Exception {
    String text = step.get("text").asText();
    if (text.startsWith("wait")) {
      Thread.sleep(1_000);
      return false;
    }
    List<String> commands = step.get("instructions").findValuesAsText("command");

    taken.add(step.path("finding").asText(action(step)), text);
    if (starts(step)) {
      List<Integer> brokers = nodes(step).stream().filter(id -> !lost.contains(id)).toList();
      brokers.forEach(lab::startBroker);
      brokers.forEach(lab::awaitServing);
      return true;
    }
    if (action(step).equals("STOP_STARTING")) {
      nodes(step).stream().filter(lab::isRunning).forEach(lab::killBroker);
      return true;
    }
    assertThat(commands).as("the commands of %s", step).isNotEmpty();
    if (action(step).equals("DECLARE_LOST")) {
      assertThat(nodes(step)).as("the brokers to give up").isSubsetOf(lost);
      // The declaration changes nothing by itself: it prints the steps that follow from it.
      return take(next(run(commands.get(0) + " --output json")));
    }
    boolean checksEachStep = Boolean.getBoolean("recovery.long");
    Tool.Run run = run(Tool.confirmed(commands.get(0)) + (checksEachStep ? "" : " --output json"));
    System.out.print(run.err() + (checksEachStep ? run.out() : ""));
    assertThat(run.status()).as("%s%n%s", commands.get(0), run.err()).isIn(0, 1);
    if (!checksEachStep && namesNextStep(run)) {
      var unused = take(next(run));
    }
    return true;
  }

  /** Whether a verb ends with another step than a check. */
  private static boolean namesNextStep(Tool.Run run) throws IOException {
    JsonNode document = new ObjectMapper().readTree(run.out());
    JsonNode steps = document.path("steps");
    return !document.path("status").asText().equals("DONE")
        && !steps.isEmpty()
        && !action(steps.get(0)).equals("CHECK");
  }

  private static String action(JsonNode step) {
    return step.get("action").asText();
  }

  private static boolean starts(JsonNode step) {
    return Action.valueOf(action(step)).starts();
  }

  private static List<Integer> nodes(JsonNode step) {
    List<Integer> nodes = new ArrayList<>();
    step.get("nodes").forEach(node -> nodes.add(node.asInt()));
    return nodes;
  }

  /** Runs a printed command in a shell at the root of the checkout, and prints what it cost. */
  Tool.Run run(String command) throws Exception {
    long begun = System.nanoTime();
    long before = line.bytesReceived();
    List<String> shell =
        List.of(
            "env",
            "BROKER_SHELL=" + line.access().brokerShell(),
            "sh",
            "-c",
            "cd \"$0\" && exec " + command);
    Tool.Run run = Tool.start(folder, shell, "..").await();
    System.out.printf(
        "$ %s%n[exit %d, %.1f s, %.1f MB over SSH]%n",
        command,
        run.status(),
        (System.nanoTime() - begun) / 1e9,
        (line.bytesReceived() - before) / 1e6);
    return run;
  }
}
