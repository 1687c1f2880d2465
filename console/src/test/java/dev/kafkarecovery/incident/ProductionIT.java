package dev.kafkarecovery.incident;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.incident.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Recovers the scenario {@code production} with the dead brokers' disks. By default only the
 * runbook on 4.4.0 runs; {@code -Drecovery.long=true} adds the worked incident, the console, SSH
 * and 3.9.2.
 */
final class ProductionIT {
  @TempDir private Path folder;

  static List<String> releases() {
    return Boolean.getBoolean("recovery.long") ? List.of("4.4.0", "3.9.2") : List.of("4.4.0");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void the_runbook_brings_every_record_back(String release) throws Exception {
    try (Shell shell = new Shell(folder);
        Lab lab = start(release);
        RepairTruth repair = new RepairTruth(lab)) {
      ProductionTruth truth = new ProductionTruth(lab);
      Path segments = folder.resolve("segments");
      Runbook runbook =
          new Runbook(
              shell,
              folder,
              Map.of(
                  "BOOTSTRAP",
                  lab.bootstrapServers(),
                  "DISKS",
                  deadDisks(lab),
                  "SALVAGE",
                  folder.resolve("salvage").toString(),
                  "SEGMENTS",
                  segments.toString(),
                  "METADATA",
                  lab.metadataLog(1).toString()));

      runbook.run("brokers", 0);
      runbook.run("partitions", 0);
      runbook.run("elect", 1);
      RemoteObjects.copy(lab, RemoteObjects.named(runbook.run("save segments", 0)), segments);
      runbook.run("save", 0);
      runbook.run("elect", 0);
      assertReport(truth);
      truth.assertLeaders();
      runbook.run("save", 0);
      runbook.run("check", 1);
      runbook.run("repair replicas", 0);
      runbook.run("repair offsets", 0);
      runbook.run("repair replicas", 0);
      truth.assertRecords();
      runbook.run("repair transactions", 0);
      runbook.run("restore", 0);
      runbook.run("check", 0);
      runbook.run("report", 0);
      runbook.run("check", 0);
      runbook.run("save", 0);
      runbook.assertAllWereRun();

      RestoredProduction.check(lab, folder);
      repair.resumeApplications();
      repair.assertRepaired(folder);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void tools_count_the_loss_and_make_applications_work() throws Exception {
    try (Lab lab = start("4.4.0");
        RepairTruth repair = new RepairTruth(lab)) {
      ProductionTruth truth = new ProductionTruth(lab);
      truth.assertProductionSettings();

      WorkedIncident manual = new WorkedIncident(folder, lab, deadDisks(lab));
      manual.next(0, "PARTITION |clicks.history-2 |Next|Then: copy");
      List<String> segments =
          RemoteObjects.named(manual.next(0, "\\d+ offsets|\\S+, topic ID|  SEGMENT|Object names"));
      assertThat(segments).hasSize(2);
      RemoteObjects.copy(lab, segments, folder.resolve("segments"));
      manual.next(0, "Saved .* offsets|No unsaved");
      assertThat(
              manual.next(
                  0, "PARTITIONS | +\\d+  |Lost for good|Truncated|Salvaged|\\d+ elected", "--yes"))
          .doesNotContain("remote segments", "Cannot be salvaged");
      assertReport(truth);
      truth.assertLeaders();

      manual.next(
          1,
          "PROBLEM|[\\d,]+ .*(below min ISR|truncation offset|not restored)  |Next|  If brokers");
      manual.next(0, "LOWERS|Replica moves", "--yes");
      truth.assertRecords();
      repair.resumeApplications();
      manual.next(0, "Rewind|billing\\S* goes back|Offset changes", "--yes");
      RepairTools tools = new RepairTools(folder, lab);
      assertThat(tools.run(0, "transactions").get("findings").findValuesAsText("kind"))
          .isSubsetOf(
              "NOT_RESTORED", "GROUPS_SET_BACK", "LONG_TRANSACTIONS", "REMOTE_READS_MAY_SKIP");
      repair.assertRepaired(folder);

      manual.next(0, "Produced", "--yes");
      assertThat(manual.next(0, "(# |## clicks.history)(.*\\n)+?(?=\\n## )"))
          .doesNotContain("remote storage", "remote segments", "Not verified");
      RestoredProduction.check(lab, folder);
      manual.assertPage();
    }
  }

  /** The two other tests of the console use 4.4.0. */
  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void console_counts_the_loss_and_makes_applications_work() throws Exception {
    try (Shell shell = new Shell(folder);
        Lab lab = start("3.9.2")) {
      followToDone(shell, Shell.CONSOLE, lab, "--log-dirs " + deadDisks(lab));
    }
  }

  /** Presses only c, apart from naming the folder of the remote segments. */
  private void followToDone(Shell shell, String console, Lab lab, String disks) throws Exception {
    try (RepairTruth repair = new RepairTruth(lab)) {
      ProductionTruth truth = new ProductionTruth(lab);
      long losing = truth.lost().values().stream().filter(lost -> lost > 0).count();
      ConsoleOperator operator = new ConsoleOperator(shell);
      operator.open(
          console,
          lab,
          "--lost-brokers 3,4 --salvage-dir %s %s".formatted(folder.resolve("salvage"), disks));
      shell.await("exist only there");
      assertThat(operator.goOnTo("Copy")).containsExactly("y");
      collectSegments(shell, lab);
      assertThat(operator.goOnTo("Move")).containsExactly("elect " + losing);
      truth.assertLeaders();
      assertThat(operator.goOnTo("Restore")).containsExactly("lower 34", "y");
      assertThat(repair.moved()).isTrue();
      truth.assertRecords();
      assertThat(operator.goOnTo("Done")).hasSize(1);
      shell.type("q").await("status=0");
      assertReport(truth);
      RestoredProduction.check(lab, folder);
      repair.resumeApplications();
      repair.assertRepaired(folder);
    }
  }

  /** Only the first console is told of the lost brokers and their disks. */
  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void console_that_is_killed_after_each_step_goes_on_where_it_was() throws Exception {
    try (Lab lab = start("4.4.0")) {
      ProductionTruth truth = new ProductionTruth(lab);
      List<String> before;
      try (Shell shell = new Shell(folder)) {
        ConsoleOperator operator = new ConsoleOperator(shell);
        operator.open(Shell.CONSOLE, lab, "--lost-brokers 3,4 --log-dirs " + deadDisks(lab));
        shell.await("exist only there");
        operator.goOnTo("Copy");
        collectSegments(shell, lab);
        operator.goOnTo("Move");
        before = killed(shell);
      }
      while (!before.get(0).startsWith("Restore")) {
        try (Shell shell = new Shell(folder)) {
          ConsoleOperator operator = new ConsoleOperator(shell);
          operator.open(Shell.CONSOLE, lab, "");
          shell.await("verify before release");
          assertThat(List.of(operator.step(), operator.sum())).isEqualTo(before);
          operator.takeStep();
          List<String> after = killed(shell);
          assertThat(after).isNotEqualTo(before);
          before = after;
        }
      }
      truth.assertLeaders();
      truth.assertRecords();
      assertReport(truth);
    }
  }

  private void collectSegments(Shell shell, Lab lab) throws IOException {
    shell.type("c").await("Object names depend");
    List<String> named = RemoteObjects.named(shell.screen());
    assertThat(named).as(shell.screen()).hasSize(2);
    Path copies = RemoteObjects.copy(lab, named, folder.resolve("segments"));
    shell.type("c").await("holds the copies");
    shell.type(copies.toString()).press("Enter");
    shell.await("✔  2");
  }

  /** Gives the step and the sum that the console showed last. */
  private static List<String> killed(Shell shell) {
    ConsoleOperator operator = new ConsoleOperator(shell);
    List<String> shown = List.of(operator.step(), operator.sum());
    ProcessHandle.of(Long.parseLong(shell.java())).orElseThrow().destroyForcibly();
    shell.await("status=137").vanish();
    return shown;
  }

  /** The console is told of no directory, and can reach neither ports nor files by itself. */
  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void console_does_the_same_over_ssh() throws Exception {
    CutOff.assumePossible();
    try (Shell shell = new Shell(folder);
        Lab lab = start("4.4.0");
        CutOff far = new CutOff(lab, folder)) {
      followToDone(shell, far.prefix() + " " + Shell.CONSOLE, lab, far.options());
    }
  }

  private static Lab start(String release) {
    LabSpec spec = LabSpec.defaults().withKafkaVersion(release).withOneJvm(true);
    return Lab.start(spec, Scenario.PRODUCTION, Progress.silent());
  }

  private static String deadDisks(Lab lab) {
    return ProductionTruth.DEAD.stream()
        .flatMap(broker -> lab.logDirs(broker).stream())
        .map(Path::toString)
        .collect(joining(","));
  }

  private void assertReport(ProductionTruth truth) throws IOException {
    Map<TopicPartition, Long> reported = new HashMap<>();
    try (var reports =
        Files.newDirectoryStream(folder.resolve("kafka-recovery-console"), "report-*.json")) {
      for (Path report : reports) {
        String text = Files.readString(Path.of(report.toString().replace(".json", ".md")));
        String beforeTables = text.substring(0, text.indexOf("\n## Details"));
        assertThat(beforeTables.split("\\s+", -1)).hasSizeLessThanOrEqualTo(1_500);
        for (JsonNode topic : new ObjectMapper().readTree(report.toFile()).get("topics")) {
          for (JsonNode outage : topic.get("outages")) {
            JsonNode lost = outage.at("/impact/loss/lost");
            assertThat(lost.isNumber()).as("%s", outage).isTrue();
            assertThat(outage.at("/impact/loss/abandoned").asLong()).as("%s", outage).isZero();
            reported.merge(
                new TopicPartition(topic.get("topic").asText(), outage.get("partition").asInt()),
                lost.asLong(),
                Long::sum);
          }
        }
      }
    }
    assertThat(reported).containsExactlyInAnyOrderEntriesOf(truth.lost());
  }
}
