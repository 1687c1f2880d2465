package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.lab.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real Connect workers go through incidents, and the operator takes only the printed steps. A file
 * source has sent 150 lines, of which broker 2 has the first 100. In the same tail one sink was
 * deleted and another created.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class ConnectIT {
  private static final TopicPartition LINES = new TopicPartition("lines", 0);
  private static final String PASSWORD = "correct-horse-battery";
  private static final Duration LIMIT = Duration.ofMinutes(2);

  @TempDir private Path folder;
  private final List<ConnectWorker> workers = new ArrayList<>();
  private FindingCluster cluster;
  private PrintedSteps operator;

  @AfterEach
  void stop() {
    stopWorkers();
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void with_everything_salvaged_each_line_arrives_once() throws Exception {
    bringIncidentAbout(List.of(3, 2));
    operator.elect(3);
    assertThat(operator.check().out()).contains("stop all Kafka Connect workers");
    String steps = operator.followCommands();
    assertThat(steps).doesNotContain("PATCH", "was created");

    ConnectWorker worker = startWorkers(2);
    append(151, 160);
    awaitLine("sink", 160);
    awaitLine("late", 160);
    assertThat(topic()).isEqualTo(lines(1, 160));
    // The sinks were stopped, so the printed move kept them from writing the restored lines again.
    assertThat(file("sink")).isEqualTo(lines(1, 160));
    assertThat(file("late")).isEqualTo(lines(1, 160));
    finish(worker);
  }

  @Test
  void a_source_whose_records_are_gone_is_moved_back() throws Exception {
    bringIncidentAbout(List.of(1));
    operator.elect();
    String steps = operator.followCommands();
    Matcher source =
        Pattern.compile("source connector (\\S+) writes .*lines-0 from offset (\\d+)")
            .matcher(steps);
    assertThat(source.find()).as(steps).isTrue();
    assertThat(steps).doesNotContain("connector sink", "connector late");

    ConnectWorker worker = startWorkers(1);
    String connector = "/connectors/" + source.group(1);
    long position = String.join("\n", lines(1, Integer.parseInt(source.group(2)))).length() + 1;
    JsonNode stored = worker.rest("GET", connector + "/offsets", "").at("/offsets/0");
    assertThat(stored.at("/offset/position").asLong()).isGreaterThan(position);
    worker.rest("PUT", connector + "/stop", "");
    worker.rest(
        "PATCH",
        connector + "/offsets",
        Map.of(
            "offsets",
            List.of(
                Map.of(
                    "partition",
                    stored.get("partition"),
                    "offset",
                    Map.of("position", position)))));
    worker.rest("PUT", connector + "/resume", "");
    append(151, 160);
    awaitLine("sink", 160);
    assertThat(topic()).isEqualTo(lines(1, 160));
    finish(worker);
  }

  @Test
  void changes_that_cannot_be_restored_in_order_are_named() throws Exception {
    bringIncidentAbout(List.of(3, 2));
    operator.elect(3);
    // Somebody does not wait for the restore.
    startWorkers(1).rest("PUT", "/connectors/source/pause", "");
    workers.get(0).rest("PUT", "/connectors/source/resume", "");
    stopWorkers();
    String steps = operator.followCommands();
    assertThat(steps).contains("late was created", "retired was deleted");

    ConnectWorker worker = startWorkers(2);
    assertThat(worker.connectors()).containsExactly("retired", "sink", "source");
    worker.rest("DELETE", "/connectors/retired", "");
    createSink(worker, "late");
    append(151, 160);
    awaitLine("sink", 160);
    awaitLine("late", 160);
    assertThat(topic()).hasSameElementsAs(lines(1, 160));
    assertThat(file("sink")).hasSameElementsAs(lines(1, 160));
    finish(worker);
  }

  /**
   * @param replicas those of Connect's own topics
   */
  private void bringIncidentAbout(List<Integer> replicas) throws Exception {
    cluster = FindingCluster.start(FindingCluster.Layout.SHARED);
    operator = new PrintedSteps(folder, cluster.lab());
    for (String topic :
        List.of(ConnectWorker.CONFIGS, ConnectWorker.OFFSETS, ConnectWorker.STATUS)) {
      cluster.topics().create(topic, List.of(replicas), Map.of("cleanup.policy", "compact"));
    }
    cluster.create(LINES.topic(), 3, 2);
    append(1, 100);
    ConnectWorker worker = startWorkers(1);
    worker.rest(
        "PUT",
        "/connectors/source/config",
        Map.of(
            "connector.class",
            "FileStreamSource",
            "file",
            folder.resolve("in").toString(),
            "topic",
            LINES.topic()));
    createSink(worker, "sink");
    createSink(worker, "retired");
    awaitLine("sink", 100);
    awaitLine("retired", 100);
    awaitPosition(worker);

    cluster.stop(2);
    worker.rest("DELETE", "/connectors/retired", "");
    createSink(worker, "late");
    append(101, 150);
    awaitLine("sink", 150);
    awaitLine("late", 150);
    awaitPosition(worker);
    stopWorkers();
    cluster.replaceBroker3WithStaleBroker2();
  }

  private void finish(ConnectWorker worker) throws Exception {
    worker.rest("GET", "/connectors/late/status", "");
    for (ConnectWorker one : workers) {
      ClusterContract.soon(
          () -> assertThat(one.connectors()).containsExactly("late", "sink", "source"));
    }
    operator.markAsDone();
    assertThat(operator.transcript()).doesNotContain(PASSWORD);
    assertThat(new RepairTools(folder, cluster.lab()).run(0, "report").toString())
        .doesNotContain(PASSWORD);
  }

  private ConnectWorker startWorkers(int count) throws Exception {
    for (int n = 0; n < count; n++) {
      workers.add(new ConnectWorker(folder, cluster.clients().servers()));
    }
    for (ConnectWorker worker : workers) {
      worker.rest("GET", "/health", "");
    }
    return workers.get(0);
  }

  private void stopWorkers() {
    workers.forEach(ConnectWorker::close);
    workers.clear();
  }

  private void createSink(ConnectWorker worker, String name) throws Exception {
    worker.rest(
        "PUT",
        "/connectors/" + name + "/config",
        Map.of(
            "connector.class",
            "FileStreamSink",
            "file",
            folder.resolve(name).toString(),
            "topics",
            LINES.topic(),
            "database.password",
            PASSWORD));
  }

  private void awaitPosition(ConnectWorker worker) throws Exception {
    long size = Files.size(folder.resolve("in"));
    ClusterContract.soon(() ->
        assertThat(
                worker
                    .rest("GET", "/connectors/source/offsets", "")
                    .at("/offsets/0/offset/position")
                    .asLong())
            .isEqualTo(size));
  }

  private static List<String> lines(int first, int last) {
    return IntStream.rangeClosed(first, last).mapToObj(n -> "line-" + n).toList();
  }

  private void append(int first, int last) throws IOException {
    Files.write(
        folder.resolve("in"),
        lines(first, last),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  private List<String> file(String sink) {
    return Tool.text(folder.resolve(sink)).lines().toList();
  }

  private void awaitLine(String sink, int line) {
    Await.until("line " + line + " in " + sink, LIMIT, () -> file(sink).contains("line-" + line));
  }

  private List<String> topic() {
    return List.copyOf(cluster.clients().read(Map.of(LINES, 0L)).get(LINES).values());
  }
}
