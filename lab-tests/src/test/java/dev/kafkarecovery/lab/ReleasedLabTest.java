package dev.kafkarecovery.lab;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.cli.RecoveryLab;
import java.io.IOException;
import java.lang.reflect.Executable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The files and the documented Java API of released versions of the lab. */
class ReleasedLabTest {

  /** Each line of the resource is a class and one public member that a release had. */
  @Test
  void documented_classes_keep_their_members() throws Exception {
    List<String> released =
        Files.readAllLines(Path.of(getClass().getResource("/released-api.txt").toURI()));
    assertThat(released).isNotEmpty();
    for (String line : released) {
      String[] parts = line.split(" ", 2);
      assertThat(members(Class.forName("dev.kafkarecovery.lab." + parts[0])))
          .as(parts[0])
          .contains(parts[1]);
    }
  }

  /** Java rejects a name that two wildcards supply, so such a program has to name one Scenario. */
  @ParameterizedTest
  @CsvSource({
    "d4ff8ef, lab.*",
    "d4ff8ef, lab.* lab.incident.* lab.Scenario",
    "0f21550, lab.*",
    "0f21550, lab.* lab.incident.Scenario",
    "0f21550, lab.* lab.incident.* lab.Scenario",
    "abb2cce, lab.*",
    "abb2cce, lab.* lab.incident.* lab.incident.Scenario",
    "654577f0, lab.*",
    "654577f0, lab.* lab.incident.* lab.Scenario",
    "654577f0, lab.* lab.incident.* lab.incident.Scenario",
    "61192cae, lab.*"
  })
  void documented_example_compiles(String release, String imports, @TempDir Path dir)
      throws Exception {
    new ReleasedExample(release, List.of(imports.split(" ", -1))).compile(dir);
  }

  static List<Path> helpTexts() throws IOException {
    try (Stream<Path> files = Files.walk(ReleasedExample.RELEASES)) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("recovery-lab"))
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("helpTexts")
  void commands_keep_their_options(Path help) throws Exception {
    CommandLine command = new CommandLine(RecoveryLab.class);
    String name = help.getFileName().toString().replaceAll("recovery-lab-?|\\.txt", "");
    List<String> released =
        Pattern.compile("(?m)^ {2,6}(?:-h, )?(--[a-z-]+)")
            .matcher(Files.readString(help))
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(
            (name.isEmpty() ? command : command.getSubcommands().get(name))
                .getCommandSpec()
                .optionsMap()
                .keySet())
        .containsAll(released);
  }

  private static List<String> members(Class<?> type) {
    List<String> all = new ArrayList<>();
    Stream.of(type.getConstructors())
        .forEach(one -> all.add(type.getSimpleName() + parameters(one)));
    Stream.of(type.getMethods())
        .forEach(one ->
            all.add(one.getReturnType().getSimpleName() + " " + one.getName() + parameters(one)));
    Stream.of(type.getFields())
        .forEach(one -> all.add(one.getType().getSimpleName() + " " + one.getName()));
    return all;
  }

  private static String parameters(Executable member) {
    return Stream.of(member.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(joining(", ", "(", ")"));
  }

  @Test
  void lab_properties_keeps_its_keys(@TempDir Path dir) {
    LabLayout.lay(LabSpec.defaults(), dir, Path.of("/jars"));
    var lines = LabFile.load(dir).lines();
    assertThat(lines)
        .containsEntry("controller.id", "100")
        .containsKeys("bootstrap.servers", "kafka.version", "kafka.jars", "brokers");
    for (String key : List.of("port", "jmx.port", "log.dirs", "pid", "started")) {
      assertThat(lines).containsKeys("controller." + key, "broker.4." + key);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'waiting':{'lastInSync':3,'heals':true,'logEndOffsets':{'2':60,'3':99},'lostByElectingNow':39}",
        "'diverged':{'candidate':2,'logStartOffsets':{'1':110},'cutTo':{'1':{'2':0}},'committed':{},'openTransactions':{}}",
        "'diverged':{'candidate':2,'committed':{'g':150},'openTransactions':{'3':[17]}}"
      })
  void expected_json_opens_whole(String extra) throws Exception {
    String json =
        ("{'partitions':[{'topic':'t','partition':0,'expectedLeader':2,'case':'c',"
                + "'logEndOffsets':{'2':60},'lastWrittenEpochs':{'2':0},"
                + extra
                + "}]}")
            .replace('\'', '"');
    ObjectMapper mapper = new ObjectMapper();
    assertThat(mapper.readTree(Expected.fromJson(json).toJson())).isEqualTo(mapper.readTree(json));
  }

  @ParameterizedTest
  @EnumSource
  void every_scenario_is_found_by_its_label(Scenario scenario) {
    assertThat(Scenario.named(scenario.label())).isSameAs(scenario);
  }
}
