package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import dev.kafkarecovery.lab.incident.Scenario;
import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the commands of docs/incident/lost-quorum.md as they are printed there. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class LostQuorumIT {
  private static final Path HOME = Tool.BIN.toAbsolutePath().getParent();
  private static final List<Integer> LOST = List.of(2, 3);
  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The lab has Kafka's jars but not its scripts. */
  private static final String STORAGE_TOOL =
      "kafka-storage.sh() { \"$JAVA\" -XX:TieredStopAtLevel=1 -cp \"$JARS/*\" kafka.tools.StorageTool \"$@\"; }\n";

  @TempDir private Path folder;
  private final Map<String, String> variables = new HashMap<>();
  private final Properties layout = new Properties();

  @ParameterizedTest
  @CsvSource({"4.4.0, false", "4.4.0, true", "3.9.2, false", "3.9.2, true"})
  void the_runbook_keeps_every_record_of_the_survivor(String version, boolean dynamic)
      throws Exception {
    LabSpec spec =
        LabSpec.defaults()
            .withKafkaVersion(version)
            .withBrokerConfig(dynamic ? Map.of("controller.quorum.voters", "") : Map.of());
    try (Lab lab = Lab.start(spec, Scenario.LOST_QUORUM, line -> {})) {
      prepare(lab, dynamic);
      Map<TopicPartition, Long> survived = logEnds(lab, 1);
      survived.forEach(
          (id, end) -> {
            if (id.topic().equals("orders.events")) {
              assertThat(end).isEqualTo(200);
            } else {
              assertThat(end).isBetween(100L, 4_999L);
            }
          });
      assertThat(run(command(1, 0), 1))
          .contains(
              "KRaft quorum lost",
              "6 of 8 partitions",
              "1 of 3 voters is up, and at least 1 more must return",
              "Broker 2 does not answer but is still the leader of 3 partitions",
              "Do not start voters with empty disks")
          .containsPattern("voter 1 at \\S+ answers")
          .containsPattern("voter 3 at \\S+ refuses")
          .doesNotContain("hidden", "are offline");

      String ranking = run(command(3, 0), 0);
      assertThat(ranking).contains("Node 1 has the newest", "2 topics");
      assertThat(ranking.contains("Dynamic quorum")).isEqualTo(dynamic);
      for (int id : LOST) {
        rebuild(lab, id, dynamic, ranking);
      }
      LOST.forEach(lab::startBroker);

      LOST.forEach(lab::awaitFenced);
      assertThat(run(command(1, 0), 0))
          .contains("broker 2: down", "broker 3: down", "payments.ledger-0");
      run(command(5, 0) + " --yes", 0);
      assertThat(run(command(1, 0), 0)).contains("0 of 8 partitions are offline");

      for (int id : LOST) {
        lab.stopBroker(id);
        onNode(lab, id);
        run(command(6, 0), 0);
        lab.startBroker(id);
        lab.awaitServing(id);
      }
      new Topics(lab.admin()).await("full ISRs", survived.keySet(), info -> info.isr().size() == 3);
      assertThat(consume(lab, survived.keySet())).isEqualTo(survived);
      new Writer(lab.bootstrapServers())
          .write(survived.keySet().stream().collect(Collectors.toMap(id -> id, id -> 1)));
      survived.replaceAll((id, end) -> end + 1);
      assertThat(logEnds(lab, 3)).isEqualTo(survived);
    }
  }

  private void prepare(Lab lab, boolean dynamic) throws IOException {
    layout.load(new StringReader(Files.readString(lab.dir().resolve("lab.properties"))));
    variables.put("SAVED", folder.toString());
    String survivor = lab.dir().resolve("broker-1/metadata").toString();
    variables.putAll(
        Map.of(
            "JAVA",
            System.getProperty("java.home") + "/bin/java",
            "JARS",
            layout.getProperty("kafka.jars"),
            "XDG_STATE_HOME",
            folder.toString(),
            "XDG_CONFIG_HOME",
            folder.toString(),
            "BOOTSTRAP",
            lab.address(1),
            "METADATA_DIRS",
            survivor,
            "NEWEST",
            survivor,
            "FORMAT_OPTIONS",
            dynamic ? "--no-initial-controllers" : "",
            "LOST",
            "2,3"));
  }

  private Path onNode(Lab lab, int id) {
    Path node = lab.dir().resolve("broker-" + id);
    variables.put("CONFIG", node.resolve("server.properties").toString());
    variables.put("METADATA_DIR", node.resolve("metadata").toString());
    variables.put(
        "CONTROLLER_LISTENER",
        "CONTROLLER://127.0.0.1:" + layout.getProperty("broker." + id + ".controller.port"));
    return node;
  }

  private void rebuild(Lab lab, int id, boolean dynamic, String ranking) throws Exception {
    Path node = onNode(lab, id);
    run(command(4, 0), 0);
    if (id == LOST.get(0)) {
      run(command(4, 0), 0);
      assertThat(run(command(4, 1), 1)).contains("already formatted");
    }
    for (String disk : List.of("metadata", "logs-1")) {
      Files.move(node.resolve(disk), node.resolve(disk + ".lost"));
    }
    run(command(4, 1), 0);
    run(command(4, 2), 0);
    if (dynamic) {
      variables.put(
          "DIRECTORY_ID",
          Pattern.compile("voter " + id + " has directory.id=(\\S+)")
              .matcher(ranking)
              .results()
              .findFirst()
              .orElseThrow()
              .group(1));
      run(command(4, 3), 0);
    }
    String position =
        Pattern.compile("epoch .* topics")
            .matcher(ranking)
            .results()
            .findFirst()
            .orElseThrow()
            .group();
    assertThat(run(command(4, 4), 0))
        .startsWith("process.roles=controller\nMetadata logs")
        .contains(position);
  }

  private static String command(int step, int index) throws IOException {
    String section =
        Files.readString(HOME.resolve("docs/incident/lost-quorum.md")).split("\n## ", -1)[step];
    return Pattern.compile("(?s)```sh\n(.*?)\n```")
        .matcher(section)
        .results()
        .toList()
        .get(index)
        .group(1);
  }

  private String run(String command, int status) throws Exception {
    Path out = folder.resolve("out.txt");
    ProcessBuilder shell =
        new ProcessBuilder("bash", "-c", STORAGE_TOOL + command)
            .directory(HOME.toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(out.toFile());
    shell.environment().putAll(variables);
    Tool.Run run = new Tool.Running(shell.start(), out, out).await();
    assertThat(run.status()).as("%s%n%s", command, run.out()).isEqualTo(status);
    return run.out();
  }

  private static Map<TopicPartition, Long> logEnds(Lab lab, int broker) {
    Map<TopicPartition, Long> ends = new HashMap<>();
    Map.of("orders.events", 6, "payments.ledger", 2)
        .forEach(
            (topic, partitions) -> {
              for (int n = 0; n < partitions; n++) {
                ends.put(
                    new TopicPartition(topic, n),
                    lab.replicaLog(broker, topic, n).orElseThrow().logEndOffset());
              }
            });
    return ends;
  }

  private static Map<TopicPartition, Long> consume(Lab lab, Set<TopicPartition> partitions) {
    Map<TopicPartition, Long> counts = new HashMap<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(
            Map.of("bootstrap.servers", lab.bootstrapServers()),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      Await.until(
          "the end of all partitions",
          LIMIT,
          () -> {
            consumer
                .poll(Duration.ofMillis(200))
                .forEach(
                    one ->
                        counts.merge(
                            new TopicPartition(one.topic(), one.partition()), 1L, Long::sum));
            return partitions.stream().allMatch(id -> consumer.position(id) >= ends.get(id));
          });
    }
    return counts;
  }
}
