package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** An operator who runs the commands that {@code kafka-recovery check} prints, and no others. */
final class PrintedSteps {
  private static final Pattern COMMAND =
      Pattern.compile(
          "(?m)^(?:Next:|Then:|Your decision: skip) .*\\n  .*?: bin/(kafka-\\S+) (.*)$");

  private final Path folder;
  private final Lab lab;
  private final StringBuilder transcript = new StringBuilder();

  PrintedSteps(Path folder, Lab lab) {
    this.folder = folder;
    this.lab = lab;
  }

  /** Elects, and salvages from the disks of these stopped brokers. */
  void elect(Integer... disks) throws Exception {
    RepairTools tools = new RepairTools(folder, lab);
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "--bootstrap-server=" + lab.address(1),
                "--all-offline-partitions",
                "--automated-recovery",
                "--yes",
                tools.lostBrokers(),
                "--salvage-dir=" + folder.resolve("saved")));
    for (int broker : disks) {
      arguments.add("--log-dirs=" + broker + "=" + lab.logDirs(broker).get(0));
    }
    Tool.Run run = run(ClusterContract.RECOVERY, arguments);
    assertThat(run.status()).as(transcript()).isZero();
  }

  Tool.Run check() throws Exception {
    return run("kafka-repair", List.of("check", "--bootstrap-server=" + lab.address(1)));
  }

  /**
   * Runs the printed commands until only the applications' own steps are left.
   *
   * @return what the last check printed
   */
  String followCommands() throws Exception {
    for (int round = 0; round < 12; round++) {
      Tool.Run check = check();
      Optional<MatchResult> next =
          COMMAND
              .matcher(check.out())
              .results()
              .filter(one -> !one.group(2).startsWith("repair dismiss"))
              .findFirst();
      if (next.isEmpty()) {
        return check.out();
      }
      follow(next.get());
    }
    throw new AssertionError("the steps do not end: " + transcript);
  }

  /** Marks the applications' steps as done. Only then is there an all-clear. */
  void markAsDone() throws Exception {
    Tool.Run check = check();
    assertThat(check.status()).as(check.out()).isEqualTo(1);
    follow(
        COMMAND
            .matcher(check.out())
            .results()
            .filter(one -> one.group(2).startsWith("repair dismiss applications"))
            .findFirst()
            .orElseThrow());
    assertThat(new RepairTools(folder, lab).run(0, "check").get("finished").asBoolean()).isTrue();
  }

  /** Everything that the tools have printed. */
  String transcript() {
    return transcript.toString();
  }

  private void follow(MatchResult command) throws Exception {
    List<String> arguments = List.of(Tool.confirmed(command.group(2)).split(" ", -1));
    assertThat(run(command.group(1), arguments).status()).as(transcript()).isIn(0, 1);
  }

  private Tool.Run run(String script, List<String> arguments) throws Exception {
    Tool.Run run = Tool.run(folder, script, arguments.toArray(String[]::new));
    String printed =
        "$ %s %s%n%s%s%n".formatted(script, String.join(" ", arguments), run.out(), run.err());
    System.out.print(printed);
    transcript.append(printed);
    return run;
  }
}
