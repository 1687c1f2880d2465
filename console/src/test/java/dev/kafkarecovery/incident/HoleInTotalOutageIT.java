package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** All brokers are killed, and the last leader has lost a segment that the others have. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class HoleInTotalOutageIT {
  private static final TopicPartition PAY = new TopicPartition("pay", 0);
  private static final int RECORDS = 100;

  @TempDir private Path folder;

  @Test
  void the_start_that_elects_the_hole_warns_and_removing_that_replica_serves_every_record()
      throws Exception {
    Prerequisite.OPENSSH.require();
    try (Lab lab = Lab.start(LabSpec.defaults().withBrokers(3), Progress.silent())) {
      EligibleLeaders.set(lab.admin(), true);
      StockClients clients = new StockClients(lab, lab.brokerIds(), Duration.ofSeconds(60));
      write(lab, clients);
      for (int broker : List.of(1, 2)) {
        lab.killBroker(broker);
        lab.awaitFenced(broker);
      }
      lab.killBroker(3);
      loseSecondSegment(lab.logDirs(3).get(0).resolve(PAY.toString()));
      VerbOperator operator = new VerbOperator(folder, lab, Set.of());
      String disks = VerbOperator.disks(lab);
      assertThat(operator.take(firstStep(operator, disks))).isTrue();
      lab.startBroker(3);
      lab.awaitServing(3);

      JsonNode start = firstStep(operator, disks);

      assertThat(start.get("action").asText()).as("%s", start).isEqualTo("START_AT_RISK");
      assertThat(start.get("nodes")).extracting(JsonNode::asInt).containsExactly(2);
      assertThat(start.toString()).contains("hole in pay-0");
      assertThat(operator.take(start)).isTrue();
      assertThat(clients.read(Map.of(PAY, 0L)).get(PAY)).hasSizeLessThan(RECORDS);

      assertThat(firstStep(operator, disks).path("finding").asText()).isEqualTo("REPLICAS_FLAWED");
      lab.startBroker(1);
      lab.awaitServing(1);
      new Topics(lab.admin()).reassign(Map.of(PAY, List.of(2, 1)));

      operator.follow(disks).sum().assertNoLoss();

      assertThat(clients.read(Map.of(PAY, 0L)).get(PAY)).hasSize(RECORDS);
    }
  }

  private static JsonNode firstStep(VerbOperator operator, String disks) throws Exception {
    return new ObjectMapper().readTree(operator.check(disks).out()).at("/steps/0");
  }

  /** Fills three segments. */
  private static void write(Lab lab, StockClients clients) throws Exception {
    Topics topics = new Topics(lab.admin());
    topics.create(
        PAY.topic(),
        List.of(List.of(3, 2, 1)),
        Map.of("min.insync.replicas", "2", "segment.bytes", "1048576"));
    topics.await("a leader", Set.of(PAY), info -> info.leader() != null);
    try (var producer = clients.producer(Map.of())) {
      for (int n = 0; n < RECORDS; n++) {
        producer.send(new ProducerRecord<>(PAY.topic(), n + "x".repeat(30_000))).get();
      }
    }
  }

  private static void loseSecondSegment(Path log) throws Exception {
    try (Stream<Path> files = Files.list(log)) {
      Files.delete(files.filter(file -> file.toString().endsWith(".log")).sorted().toList().get(1));
    }
  }
}
