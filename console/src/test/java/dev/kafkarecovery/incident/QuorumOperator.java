package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.text.AdviceLine;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Does what {@code kafka-recovery quorum} prints, and nothing else, until it is done or has no
 * step.
 */
final class QuorumOperator {
  private static final int MOST_STEPS = 60;
  private static final Pattern START = Pattern.compile("(?m)^Start nodes? ([\\d, and]+), ");
  private static final Pattern STOP = Pattern.compile("(?m)^Stop nodes? ([\\d, and]+): ");
  private static final Pattern RESTART = Pattern.compile("and then restart node (\\d+)");
  private static final Pattern NEXT =
      Pattern.compile("(?m)^  Next(?:, [^:]*)?: (bin/kafka-recovery (?:save|elect) .*)$");
  private static final Pattern COLLECT = Pattern.compile("\\$ bin/kafka-recovery save (\\S+)");
  private static final Pattern AGAIN =
      Pattern.compile("(?m)^  (?:Then, to verify it and get the next step|If so): (.*)$");

  /** The lab has Kafka's jars but not its scripts. */
  private static final String KAFKA_SCRIPT =
      "#!/bin/sh\nexec '%s/bin/java' -XX:TieredStopAtLevel=1 -cp '%s/*' org.apache.kafka.tools.MetadataQuorumCommand \"$@\"\n";

  private final Lab lab;
  private final Path folder;
  private final StringBuilder transcript = new StringBuilder();
  private final List<Integer> started = new ArrayList<>();
  private String command;
  private String printed = "";
  private int status = -1;

  QuorumOperator(Lab lab, Path folder, String options) throws IOException {
    this.lab = lab;
    this.folder = folder;
    command =
        "bin/kafka-recovery quorum --bootstrap-server %s %s"
            .formatted(lab.bootstrapServers(), options);
    Properties layout = new Properties();
    layout.load(new StringReader(Files.readString(lab.dir().resolve("lab.properties"))));
    Path script =
        Files.writeString(
            folder.resolve("kafka-metadata-quorum.sh"),
            KAFKA_SCRIPT.formatted(
                System.getProperty("java.home"), layout.getProperty("kafka.jars")));
    assertThat(script.toFile().setExecutable(true)).isTrue();
  }

  /** The option that leads to every node of a lab. */
  static String allNodes(Lab lab) {
    return "--node-config '%s/broker-{id}/server.properties'".formatted(lab.dir());
  }

  String transcript() {
    return transcript.toString();
  }

  /** The nodes that it was told to start, in that order. */
  List<Integer> started() {
    return started;
  }

  /** Follows the steps to the end. */
  void finish() throws Exception {
    followUntil(any -> false);
    assertThat(status).as(transcript()).isZero();
  }

  /** Returns the step at which it stops, without taking it. */
  String followUntil(Predicate<String> stop) throws Exception {
    for (int step = 0; step < MOST_STEPS; step++) {
      Tool.Run run = shell(command);
      printed = run.out();
      status = run.status();
      Matcher again = AGAIN.matcher(printed);
      if (stop.test(printed) || !again.find()) {
        return printed;
      }
      command = again.group(1);
      take();
    }
    throw new AssertionError("the steps do not end:\n" + transcript);
  }

  /** Adds what only an operator knows. */
  void add(String options) {
    command += " " + options;
  }

  /** Restores what the steps had saved into its source topics. */
  void restoreSaved() throws Exception {
    for (MatchResult collect : COLLECT.matcher(transcript()).results().toList()) {
      Tool.Run run =
          shell(
              "bin/kafka-recovery restore %s --into-source-topic --yes --bootstrap-server %s"
                  .formatted(collect.group(1), lab.bootstrapServers()));
      assertThat(run.status()).as(transcript()).isZero();
    }
  }

  /** Takes the step at which it has stopped. */
  void take() throws Exception {
    String script =
        printed
            .lines()
            .filter(line -> line.matches(AdviceLine.COMMAND + "[^# ].*"))
            .map(String::strip)
            .collect(Collectors.joining("\n"));
    if (script.contains("kafka-recovery elect ")) {
      // It fails for partitions of which no replica is left, and elects the others.
      var unused = shell(script + " --yes");
    } else if (!script.isEmpty()) {
      assertThat(shell(script).status()).as(transcript()).isZero();
    }
    for (MatchResult next : NEXT.matcher(printed).results().toList()) {
      var unused = shell(Tool.confirmed(next.group(1)));
    }
    // The quorum lists a killed voter for a few seconds more, so the step can come twice.
    nodes(STOP).stream().filter(lab::isRunning).forEach(lab::killBroker);
    nodes(RESTART).forEach(lab::stopBroker);
    for (int node : Stream.concat(nodes(START).stream(), nodes(RESTART).stream()).toList()) {
      QuorumLab.start(lab, node);
      started.add(node);
    }
    if (printed.contains("\nWait: ")) {
      Thread.sleep(1_000);
    }
  }

  private List<Integer> nodes(Pattern pattern) {
    Matcher found = pattern.matcher(printed);
    return found.find()
        ? Pattern.compile("\\d+")
            .matcher(found.group(1))
            .results()
            .map(id -> Integer.valueOf(id.group()))
            .toList()
        : List.of();
  }

  Tool.Run shell(String script) throws Exception {
    String prelude =
        "cd '%s' && PATH='%s':$PATH\n".formatted(Tool.BIN.toAbsolutePath().getParent(), folder);
    Tool.Run run = Tool.run(folder, "/bin/sh", "-c", prelude + script);
    transcript.append(
        "%n%s $ %s%n%s%s[exit %d]%n"
            .formatted(Instant.now(), script, run.out(), run.err(), run.status()));
    Files.writeString(
        Files.createDirectories(Path.of("target", "quorum"))
            .resolve(lab.dir().getFileName() + "-" + folder.getFileName() + ".txt"),
        transcript);
    return run;
  }
}
