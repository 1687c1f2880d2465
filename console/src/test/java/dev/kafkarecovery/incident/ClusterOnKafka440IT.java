package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Besides the main path: runs that are killed or stopped, the console, and a broker that returns.
 */
final class ClusterOnKafka440IT extends ClusterContract {
  /** It has a process of its own, and JMX. */
  private static final int RETURNING = 4;

  ClusterOnKafka440IT() {
    super("4.4.0");
  }

  @Test
  @Order(0)
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void log_of_a_broker_that_stopped_after_it_was_read_counts_in_the_loss() throws Exception {
    String topic = "orders.events";
    long newest = lab.replicaLog(2, topic, 1).orElseThrow().logEndOffset();
    long older = lab.replicaLog(1, topic, 1).orElseThrow().logEndOffset();
    assertThat(newest).isGreaterThan(older);
    Tool.Run shown = run(RECOVERY, "--topic", topic, "--partition=1", "--show-replica-info");
    assertThat(shown.status()).as(shown.err()).isZero();
    lab.stopBroker(2);
    try {
      lab.awaitFenced(2);
      Tool.Run planned =
          run(RECOVERY, "--topic", topic, "--partition=1", "--manual-recovery-output-file=-");
      assertThat(planned.status()).as(planned.err()).isZero();
      JsonNode election = new ObjectMapper().readTree(planned.out()).at("/partitions/0");
      assertThat(election.get("designatedLeader").asInt()).isEqualTo(1);
      assertThat(election.at("/basis/loss/lost").asLong()).isEqualTo(newest - older);
    } finally {
      lab.startBroker(2);
      lab.awaitServing(2);
    }
  }

  @Test
  @Order(-1)
  void a_namespace_leads_to_the_same_logs_and_to_what_kubernetes_knows() throws Exception {
    StandInKubectl kubectl = new StandInKubectl(Files.createDirectory(folder.resolve("kubectl")));
    List<String> path = kubectl.install(lab, Set.of(3, 4));
    JsonNode direct = run(RECOVERY, "--show-replica-info", "--output=json").json();

    Tool.Run seen =
        Tool.start(
                folder,
                path,
                RECOVERY,
                "--kubernetes=kafka",
                "--show-replica-info",
                "--output=json")
            .await();
    Tool.Run checked =
        Tool.start(folder, path, "kafka-repair", "check", "--kubernetes=kafka").await();

    assertThat(seen.json().findValues("logEndOffset"))
        .as(seen.err())
        .isNotEmpty()
        .isEqualTo(direct.findValues("logEndOffset"));
    assertThat(new PrintedRemedy(folder, List.of(), checked.out()).causes())
        .as(checked.out())
        .containsOnly("oom-killed");
    assertThat(kubectl.forwards()).isNotEmpty();
    soon(() -> assertThat(kubectl.forwards()).noneMatch(pid -> ProcessHandle.of(pid).isPresent()));
  }

  @Test
  @Order(10)
  void order_that_a_run_left_after_kill_9_is_put_back() throws Exception {
    Map<TopicPartition, TopicPartitionInfo> before = described();
    String topic = killedBetweenElectionAndOrder();
    Map<TopicPartition, TopicPartitionInfo> killed = described();
    List<TopicPartition> changed =
        before.keySet().stream()
            .filter(id -> id.topic().equals(topic))
            .filter(id -> !order(killed.get(id)).equals(order(before.get(id))))
            .toList();
    assertThat(changed).isNotEmpty();
    Tool.Run run = run(RECOVERY, "--restore-order", journal(topic).toString(), "--yes");
    assertThat(run.status()).as(run.err()).isZero();
    for (TopicPartition id : changed) {
      soon(() -> assertThat(order(described().get(id))).isEqualTo(order(before.get(id))));
      leads(id, expected.get(id).expectedLeader());
    }
  }

  private Path journal(String topic) {
    return folder.resolve(topic + ".jsonl");
  }

  /** One run for each topic until one is hit in time. */
  private String killedBetweenElectionAndOrder() throws Exception {
    for (String topic : List.of("orders.events", "payments.ledger", "clickstream.raw")) {
      Path journal = journal(topic);
      Tool.Running running =
          start(
              RECOVERY,
              "--path-to-json-file",
              input(topic, 6),
              "--automated-recovery",
              "--yes",
              "--journal=" + journal);
      running.awaitWhileRunning(() -> Tool.text(journal).contains("election-answered"));
      running.process().destroyForcibly().waitFor();
      if (!Tool.text(journal).contains("restore-order-sent")) {
        return topic;
      }
    }
    throw new AssertionError("no run was killed in time");
  }

  @Test
  @Order(20)
  void console_elects_the_leader_that_was_chosen_there() throws Exception {
    try (Shell shell = new Shell(folder)) {
      console(shell, "payments.settlement-3", /* overrides= */ true, "elect 1");
      shell.await("✔").await("Back online");
      shell.type("q").await("status=0");
      assertThat(shell.screen()).contains("Full report:").doesNotContain("## Notes");
    }
    try (DirectoryStream<Path> reports = Files.newDirectoryStream(folder, "report-*.md")) {
      assertThat(Tool.text(reports.iterator().next()))
          .containsPattern("## payments.settlement\n[^#]*Partition 3: .* broker 1 .* broker 2");
    }
    leads(new TopicPartition("payments.settlement", 3), 1);
  }

  @Test
  @Order(21)
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void console_whose_terminal_is_gone_sees_its_elections_to_their_end() throws Exception {
    ProcessHandle java;
    try (Shell shell = new Shell(folder)) {
      console(shell, "inventory.snapshots-0", /* overrides= */ false, "elect 1");
      java = ProcessHandle.of(Long.parseLong(shell.java())).orElseThrow();
      Path journal = folder.resolve("console.jsonl");
      shell.await("a sent request", screen -> Tool.text(journal).contains("-sent"));
      shell.vanish();
    }
    java.onExit().get(60, TimeUnit.SECONDS);
    assertThat(Tool.text(folder.resolve("console.jsonl")))
        .contains("\"inventory.snapshots-0\":\"ELECTED\"");
    leads(new TopicPartition("inventory.snapshots", 0), 1);
  }

  /** Starts the console, chooses broker 1 for a partition, and elects it. */
  private void console(Shell shell, String partition, boolean overrides, String answer) {
    shell.start(
        "%s --bootstrap-server %s --journal %s"
            .formatted(Shell.CONSOLE, lab.bootstrapServers(), folder.resolve("console.jsonl")));
    shell.await("TRUNCATED").type("/" + partition).press("Enter");
    shell.await("  " + partition + "  ").type("jo").await("New leader of " + partition);
    shell.type("k").press("Enter");
    if (overrides) {
      shell.await("✎");
    }
    shell.type(" c").await("Type  " + answer).answer(answer).press("Enter");
  }

  @Test
  @Order(30)
  void wait_keeps_what_a_starting_broker_has_and_tells_the_truth_when_it_is_ended()
      throws Exception {
    // Frozen while it loads its logs: its JMX port is open and answers nobody.
    lab.startBroker(RETURNING);
    lab.slowBroker(RETURNING, 2);
    lab.suspendBroker(RETURNING);
    Tool.Running ended = waiting("--jmx=4=127.0.0.1:" + lab.jmxPort(RETURNING));
    ended.process().destroy();
    Tool.Run run = ended.await();
    assertThat(run.status()).as(run.err()).isEqualTo(143);
    assertThat(run.json().get("exitStatus").asInt()).isEqualTo(143);
    Map<String, Set<TopicPartition>> results = results(run.json());
    assertThat(results.keySet()).containsExactlyInAnyOrder("ELECTED", "NOT_STARTED");
    for (TopicPartition id : results.get("ELECTED")) {
      leads(id, expected.get(id).expectedLeader());
    }
    assertThat(leaders().keySet()).doesNotContainAnyElementsOf(results.get("NOT_STARTED"));

    Tool.Running running = waiting("--broker-log=4=" + lab.serverLog(RETURNING));
    lab.resumeBroker(RETURNING);
    Set<TopicPartition> back = results(running.await().json()).get("CAME_BACK");
    assertThat(back).containsAll(results.get("NOT_STARTED"));
    for (TopicPartition id : back) {
      leads(id, RETURNING);
    }
  }

  @Test
  @Order(40)
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void commit_before_the_log_start_and_a_fresh_transaction_are_repaired_on_request()
      throws Exception {
    var id = new org.apache.kafka.common.TopicPartition("leftovers", 0);
    Topics topics = new Topics(lab.admin());
    topics.create(id.topic(), List.of(List.of(1)), Map.of());
    StockClients clients = new StockClients(lab, List.of(1, 2), Duration.ofSeconds(20));
    clients.write(List.of(id), 10);
    lab.admin().alterConsumerGroupOffsets("late", Map.of(id, new OffsetAndMetadata(2))).all().get();
    topics.deleteBefore(Map.of(id, 6L));
    clients.begin("left-open", List.of(id)).close(Duration.ZERO);
    clients.write(List.of(id), 1);
    RepairTools tools = new RepairTools(folder, lab);

    JsonNode findings = tools.run(0, "offsets").get("findings");
    assertThat(findings)
        .filteredOn(one -> one.get("kind").asText().equals("GROUPS_BEFORE_LOG_START"))
        .extracting(one -> one.at("/subjects/0").asText())
        .containsExactly("late");
    assertThat(topics.committed("late")).containsEntry(id, 2L);
    tools.run(0, "offsets", "--to-log-start");
    assertThat(topics.committed("late")).containsEntry(id, 6L);

    assertThat(topics.openTransactions(id, 1)).containsExactly(10L);
    tools.run(0, "transactions", "--fence=left-open");
    assertThat(clients.read(Map.of(id, 6L)).get(id)).containsOnlyKeys(6L, 7L, 8L, 9L, 11L);
  }

  @Test
  @Order(50)
  void broker_with_a_corrupt_checkpoint_starts_after_the_printed_remedy() throws Exception {
    if (!lab.isRunning(RETURNING)) {
      lab.startBroker(RETURNING);
      lab.awaitServing(RETURNING);
    }
    var id = new org.apache.kafka.common.TopicPartition("only-copy", 0);
    new Topics(lab.admin()).create(id.topic(), List.of(List.of(RETURNING)), Map.of());
    StockClients clients = new StockClients(lab, List.of(1, 2), Duration.ofSeconds(30));
    clients.write(List.of(id), 3);
    lab.stopBroker(RETURNING);
    Path disk = lab.logDirs(RETURNING).get(0);
    Files.write(disk.resolve("recovery-point-offset-checkpoint"), new byte[40]);
    lab.startBroker(RETURNING);
    Await.until("the broker to give up", Duration.ofSeconds(60), () -> !lab.isRunning(RETURNING));

    List<String> host = List.of(PrintedRemedy.ENV);
    PrintedRemedy byLog =
        PrintedRemedy.of(
            folder,
            host,
            "--broker-log=%d=%s".formatted(RETURNING, disk.resolveSibling("server.log")));
    assertThat(byLog.causes()).as(byLog.text()).containsExactly("checkpoint");
    assertThat(byLog.commands()).isEmpty();
    Path meta = disk.resolve("meta.properties");
    List<String> identity =
        Files.readAllLines(meta).stream().filter(line -> !line.startsWith("#")).toList();
    Files.delete(meta);
    PrintedRemedy byDisk =
        PrintedRemedy.of(
            folder,
            host,
            "--log-dirs=%d=%s".formatted(RETURNING, disk),
            "--bootstrap-server=" + lab.address(1));
    assertThat(byDisk.causes())
        .as(byDisk.text())
        .containsExactlyInAnyOrder("checkpoint", "meta-properties");

    assertThat(byDisk.text()).contains("Then start broker " + RETURNING);
    byDisk.apply();
    assertThat(Files.readAllLines(meta)).containsExactlyInAnyOrderElementsOf(identity);
    lab.startBroker(RETURNING);
    lab.awaitServing(RETURNING);
    assertThat(clients.read(Map.of(id, 0L)).get(id)).containsOnlyKeys(0L, 1L, 2L);
  }

  /** A run that has elected what it can, and waits. */
  private Tool.Running waiting(String source) throws Exception {
    Tool.Running running =
        start(
            RECOVERY,
            "--all-offline-partitions",
            "--automated-recovery",
            "--wait=5m",
            "--yes",
            "--output=json",
            source);
    assertThat(
            running.awaitWhileRunning(() -> Tool.text(running.err()).contains("Waiting at most")))
        .as(Tool.text(running.err()))
        .isTrue();
    return running;
  }

  private static Map<String, Set<TopicPartition>> results(JsonNode document) {
    Map<String, Set<TopicPartition>> results = new HashMap<>();
    document
        .get("results")
        .forEach(one ->
            results.computeIfAbsent(one.get("code").asText(), any -> new TreeSet<>()).add(id(one)));
    return results;
  }
}
