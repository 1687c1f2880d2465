package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.quorum.DifferencesOperation;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.DebugContainerOperation;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The same incident with the same settings, through the tools and through the console.
 *
 * <p>Both must send and journal the same, and dry runs and read-only consoles must send and write
 * nothing. The test fails while an operation has no {@code OperationCase}.
 */
final class ParityTest {
  private static final String[] SETTINGS = {"--salvage-dir", "@saved", "--lost-brokers", "4"};

  private OperationRig tools;
  private OperationRig console;

  @BeforeEach
  void break_two_clusters(@TempDir Path folder) throws IOException {
    tools = new OperationRig(folder.resolve("a"));
    console = new OperationRig(folder.resolve("b"));
    TopicPartition read = new TopicPartition("orders", 0);
    for (OperationRig rig : List.of(tools, console)) {
      rig.cluster.put(
          partition("orders", 0)
              .dead(3)
              .alive(1, "0:90")
              .alive(2, "0:100")
              .writtenAt(RestoreRig.WRITTEN_MS)
              .isr(3),
          partition("orders", 1).onDisk(4, "0:130").alive(1, "0:100").isr(4),
          partition("diverged", 0).gone(5).alive(1, "0:150").alive(2, "0:100 2:120").isr(5),
          partition("safe", 0).alive(1, "0:10").elr(1),
          partition("refused", 0).alive(1, "0:10").dead(3).isr(3),
          partition("stranded", 0).onDisk(4, "0:665").isr(4));
      rig.cluster.refuse(new TopicPartition("refused", 0), "INVALID_REQUEST");
      rig.cluster.commit(
          new AffectedClients(
              Map.of(read, Map.of("billing", 1_304L)), Map.of(read, Map.of(2, 1)), true, Map.of()));
    }
  }

  /**
   * @param question what the tools printed up to their question
   */
  private void assertSame(Rig.Run question, String review) throws IOException {
    String shown = review.replaceAll(" +", " ").replaceAll("/\\S*/b/", "");
    List<String> said =
        question
            .err()
            .lines()
            .dropWhile(line -> line.startsWith("Cluster: "))
            .takeWhile(line -> !line.contains("To continue"))
            .filter(line ->
                !line.contains("no replica can be elected") && !line.startsWith("Truncated in"))
            .toList();
    assertThat(said)
        .hasSizeGreaterThan(2)
        .allSatisfy(sentence -> assertThat(shown).contains(sentence));
    List<String> rows =
        question.out().lines().filter(line -> line.matches("\\S+-\\d+ {2,}.*")).toList();
    assertThat(rows)
        .isNotEmpty()
        .allSatisfy(
            row -> assertThat(shown).contains(row.replace("INC-7", "").replaceAll(" +", " ")));
    assertThat(events(console)).isEqualTo(events(tools));
    assertThat(console.state(".md")).isEqualTo(tools.state(".md"));
    assertThat(console.report()).isEqualTo(tools.report());
  }

  /**
   * Requests and events in their order. The console notes outages and declarations sooner, so those
   * form a set. What only serves a later run is left out.
   */
  private static List<Collection<JsonNode>> events(OperationRig rig) throws IOException {
    List<JsonNode> ordered = new ArrayList<>();
    Set<JsonNode> outages = new HashSet<>();
    for (String text : rig.state(".jsonl").lines().toList()) {
      JsonNode line = new ObjectMapper().readTree(text);
      for (JsonNode event : line.has("events") ? line.get("events") : List.of(line)) {
        String type = event.path("type").asText();
        if (Set.of("offline", "declared").contains(type)) {
          outages.add(event);
        } else if (!Set.of("broker", "disk", "logs", "read", "answered", "unchanged", "chose")
            .contains(type)) {
          ordered.add(event);
        }
      }
    }
    return List.of(ordered, outages);
  }

  private Rig answering(String answer) {
    tools.tools.terminal = true;
    tools.tools.input = answer + "\n";
    return tools.tools;
  }

  @Test
  void recommended_elections() throws IOException {
    Rig.Run run =
        answering("elect 4")
            .recovery(
                OperationRig.with(SETTINGS, "--all-offline-partitions", "--automated-recovery"));
    HeadlessConsole screen = console.console(SETTINGS);
    screen.press("a", "c");
    String review = screen.reviewInFull();
    screen.press("elect 4", "enter");

    assertSame(run, review);
    assertThat(review)
        .contains("billing", "at least 1,204", "writes after", "transactions", "unregistered");
    assertThat(screen.status()).isEqualTo(run.status()).isEqualTo(1);
  }

  @Test
  void plan_with_an_override_a_note_and_lost_brokers(@TempDir Path folder) throws IOException {
    Path plan =
        Files.writeString(
            folder.resolve("plan.json"),
            "{lostBrokers:[3],partitions:[{topic:'orders',partition:0,designatedLeader:1,note:'INC-7'}]}"
                .replace('\'', '"'));

    Rig.Run run =
        answering("elect 1")
            .elect("--salvage-dir", "@saved", "--path-to-json-file", plan.toString());
    HeadlessConsole screen = console.console("--salvage-dir", "@saved");
    screen.press("i", plan.toString(), "enter", "c");
    String review = screen.reviewInFull();
    screen.press("elect 1", "enter");

    assertSame(run, review);
    assertThat(List.of(review, console.state(".md")))
        .allSatisfy(text ->
            assertThat(text).contains("broker 1 instead of the recommended broker 2", "INC-7"));
    assertThat(console.report().findValue("gone")).hasToString("[3]");
  }

  @Test
  void empty_replicas_save_the_supplied_disk_first() throws IOException {
    Rig.Run run =
        answering("empty 1")
            .recovery(
                OperationRig.with(SETTINGS, "--all-offline-partitions", "--create-empty-replicas"));
    HeadlessConsole screen = console.console(SETTINGS);
    screen.press("end", " c");
    String review = screen.reviewInFull();
    screen.press("empty 1", "enter");

    assertSame(run, review);
    assertThat(console.report().findValue("span").get("records").asInt()).isEqualTo(665);
    assertThat(console.tools.files())
        .anyMatch(name -> name.endsWith("broker-4/stranded-0/00000000000000000000.log"));
  }

  @ParameterizedTest
  @EnumSource
  void each_operation_asks_sends_journals_and_ends_the_same(OperationCase one, @TempDir Path folder)
      throws IOException {
    RestoreRig byTool = one.prepare(folder.resolve("a"));
    RestoreRig byConsole = one.prepare(folder.resolve("b"));
    int before = changes(byTool.rig).size();

    Rig.Run run = one.inTool(byTool);
    assertThat(run.status()).as("%s", run).isZero();
    assertThat(one.inConsole(byConsole).status()).isZero();
    assertThat(changes(byTool.rig)).hasSizeGreaterThan(before).isEqualTo(changes(byConsole.rig));
    assertThat(OperationCase.writes(byTool)).isEqualTo(OperationCase.writes(byConsole));
  }

  @ParameterizedTest
  @EnumSource
  void dry_runs_and_read_only_consoles_send_and_write_nothing(
      OperationCase one, @TempDir Path folder) throws IOException {
    RestoreRig incident = one.prepare(folder);
    List<Object> writes = OperationCase.writes(incident);
    List<String> files =
        incident.rig.tools.files().stream().map(incident.rig.tools::sized).toList();

    assertThat(one.inTool(incident, "--dry-run").status()).isZero();
    assertThat(one.inConsole(incident, "--read-only").status()).isZero();
    assertThat(OperationCase.writes(incident)).isEqualTo(writes);
    assertThat(incident.rig.tools.files().stream().map(incident.rig.tools::sized))
        .containsExactlyInAnyOrderElementsOf(files);
  }

  @Test
  void every_operation_has_a_case() {
    assertThat(
            new ClassFileImporter()
                    .importPackages(Operation.class.getPackageName(), Repair.class.getPackageName())
                    .stream()
                    // It changes pods, which the fake cluster lacks. KubernetesIT runs it.
                    .filter(type -> !type.isEquivalentTo(DebugContainerOperation.class))
                    // It needs real disks and no cluster. BusyIT runs it in both front ends.
                    .filter(type -> !type.isEquivalentTo(DifferencesOperation.class))
                    .filter(type ->
                        type.isAssignableTo(Operation.class)
                            && type.getModifiers().contains(JavaModifier.FINAL))
                    .map(JavaClass::getName))
        .hasSameElementsAs(
            Stream.of(OperationCase.values()).map(one -> one.operation.getName()).toList());
  }

  /** What is journalled about changes. The console checks more often, so evidence is left out. */
  private static List<JsonNode> changes(OperationRig rig) throws IOException {
    if (rig.tools.files().stream()
        .noneMatch(name -> name.endsWith(".jsonl") && name.startsWith("state"))) {
      return List.of();
    }
    return events(rig).get(0).stream()
        .filter(event ->
            !Set.of("checked", "groups-stored", "examined", "commit-seen")
                .contains(event.path("event").path("type").asText()))
        .map(event -> ((ObjectNode) event).<JsonNode>without(List.of("user", "host")))
        .toList();
  }
}
