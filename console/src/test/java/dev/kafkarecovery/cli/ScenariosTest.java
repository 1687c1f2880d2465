package dev.kafkarecovery.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.tui.screen.Golden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays the text scenarios in {@code src/test/resources/scenarios}. */
final class ScenariosTest {
  private static final Path FOLDER =
      Path.of(System.getProperty("recovery.home"), "console/src/test/resources/scenarios");
  private static final Pattern PRINTED_COMMAND =
      Pattern.compile("(?m)^(?:Next|Then): .*\\n  .*?: bin/(.*?) --bootstrap-server");

  @TempDir private Path folder;

  static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(FOLDER)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".txt"))
          .map(name -> name.replace(".txt", ""))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("names")
  void scenario(String name) throws IOException {
    StringBuilder played = new StringBuilder();
    int count = 0;
    Path own = folder.resolve("0");
    OperationRig rig = new OperationRig(own);
    ScenarioState state = new ScenarioState(rig, own);
    for (String line : Files.readAllLines(FOLDER.resolve(name + ".txt"))) {
      if (line.startsWith("> ")) {
        continue;
      }
      played.append(line).append('\n');
      if (line.startsWith("# ")) {
        own = folder.resolve(String.valueOf(++count));
        rig = new OperationRig(own);
        state = new ScenarioState(rig, own);
      } else if (line.startsWith("$ ")) {
        for (String output : run(rig, line.substring(2).split(" ", -1))) {
          played.append("> ").append(output).append('\n');
        }
      } else if (!line.isEmpty()) {
        state.apply(line);
      }
    }
    Golden.check("console/src/test/resources/scenarios/%s.txt", name, played.toString());
  }

  private static List<String> run(OperationRig rig, String[] command) {
    return switch (command[0]) {
      case "elect" ->
          List.of("exit " + rig.recover(Arrays.copyOfRange(command, 1, command.length)).status());
      case "produce" ->
          List.of(
              "exit "
                  + rig.tools
                      .run(
                          SalvageCommand::new,
                          OperationRig.with(command, "--into-source-topic", "--yes"))
                      .status());
      case "collect" -> List.of("exit " + rig.tools.run(SalvageCommand::new, command).status());
      case "save" -> List.of("exit " + rig.tools.verb(String.join(" ", command)).status());
      case "check" -> check(rig, command);
      default -> repair(rig, command);
    };
  }

  private static JsonNode document(OperationRig rig, String[] command, String... more) {
    String[] arguments = OperationRig.with(OperationRig.with(command, more), "--output=json");
    return rig.tools.run(RepairCommand::new, arguments).tree();
  }

  private static List<String> check(OperationRig rig, String[] command) {
    List<String> lines = new ArrayList<>();
    JsonNode document = document(rig, command);
    for (JsonNode finding : document.get("findings")) {
      List<String> subjects = new ArrayList<>();
      finding.get("subjects").forEach(subject -> subjects.add(subject.asText()));
      lines.add(
          "%s %s -> %s"
              .formatted(finding.get("kind").asText(), subjects, finding.get("next").asText()));
    }
    PRINTED_COMMAND
        .matcher(rig.tools.run(RepairCommand::new, command).out())
        .results()
        .forEach(printed -> lines.add("next: " + printed.group(1)));
    lines.add("exit " + document.get("exitStatus").asInt());
    return lines;
  }

  private static List<String> repair(OperationRig rig, String[] command) {
    List<String> lines = new ArrayList<>();
    JsonNode document = document(rig, command, "--yes");
    for (JsonNode change : document.get("changes")) {
      lines.add(
          "%s %s %s: %s"
              .formatted(
                  change.get("status").asText(),
                  change.get("action").asText(),
                  change.get("subject").asText(),
                  change.get("change").asText()));
    }
    lines.add("exit " + document.get("exitStatus").asInt());
    return lines;
  }
}
