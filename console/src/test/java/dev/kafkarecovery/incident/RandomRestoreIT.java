package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.incident.RandomRestoreTopic.Phase;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random topics lose their tails in one outage. Each is restored under a quota by processes that
 * are killed while its leaders move or crash. {@code -Drestore.seed} and {@code
 * -Drestore.incidents} choose the topics.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RandomRestoreIT {
  private static final int KILLED = 137;

  @TempDir private Path folder;
  private Lab lab;
  private Topics topics;
  private int kills;
  private int leaderChanges;
  private int crashes;

  @Test
  void every_committed_record_returns_once_and_in_order() throws Exception {
    LabSpec spec =
        LabSpec.defaults()
            .withBrokers(4)
            .withBrokerConfig(
                Map.of(
                    "quota.window.num",
                    "2",
                    "log.cleaner.backoff.ms",
                    "500",
                    "transaction.state.log.num.partitions",
                    "1"));
    try (Lab started = Lab.start(spec, Progress.silent())) {
      lab = started;
      topics = new Topics(lab.admin());
      topics.createInternal("__transaction_state", List.of(List.of(1)));
      List<RandomRestoreTopic> incidents =
          LongStream.range(0, Integer.getInteger("restore.incidents", 30))
              .mapToObj(n -> new RandomRestoreTopic(lab, Long.getLong("restore.seed", 1) + n))
              .toList();
      loseAndElect(incidents);
      for (RandomRestoreTopic incident : incidents) {
        restore(incident);
        System.out.printf(
            "%s holds; so far %d kills, %d leader changes, %d crashes%n",
            incident.name, kills, leaderChanges, crashes);
      }
      assertThat(kills).isGreaterThan(incidents.size() / 2);
    }
  }

  private void loseAndElect(List<RandomRestoreTopic> incidents) throws Exception {
    List<TopicPartition> all = incidents.stream().flatMap(one -> one.partitions.stream()).toList();
    topics.await("leaders", all, info -> info.leader() != null);
    for (RandomRestoreTopic incident : incidents) {
      incident.write(Phase.REPLICATED, 2);
    }
    lab.stopBroker(2);
    for (RandomRestoreTopic incident : incidents) {
      incident.write(Phase.LOST, 6 + incident.random.nextInt(6));
    }
    Await.until(
        "the last markers",
        Duration.ofMinutes(1),
        () -> all.stream().allMatch(id -> topics.openTransactions(id, 3).isEmpty()));
    lab.killBroker(3);
    lab.awaitFenced(3);
    start(2);
    Tool.Run run =
        Tool.run(
            folder,
            ClusterContract.RECOVERY,
            "--bootstrap-server=" + lab.address(1),
            "--log-dirs=" + lab.logDirs(3).get(0),
            "--salvage-dir=" + folder.resolve("salvage"),
            "--all-offline-partitions",
            "--automated-recovery",
            "--yes");
    assertThat(run.status()).as(run.err()).isZero();
    topics.reassign(all.stream().collect(Collectors.toMap(id -> id, id -> List.of(2, 4))));
    for (var partition : lab.admin().describeProducers(all).all().get().entrySet()) {
      for (var producer : partition.getValue().activeProducers()) {
        if (producer.currentTransactionStartOffset().isPresent()) {
          lab.admin()
              .abortTransaction(
                  new AbortTransactionSpec(
                      partition.getKey(),
                      producer.producerId(),
                      (short) producer.producerEpoch(),
                      producer.coordinatorEpoch().orElse(0)))
              .all()
              .get();
        }
      }
    }
    for (RandomRestoreTopic incident : incidents) {
      incident.write(Phase.AFTER_ELECTION, incident.random.nextInt(3));
    }
  }

  private void start(int broker) {
    lab.startBroker(broker);
    lab.awaitServing(broker);
  }

  private void restore(RandomRestoreTopic incident) throws Exception {
    Random random = incident.random;
    lab.admin()
        .alterClientQuotas(
            List.of(
                new ClientQuotaAlteration(
                    new ClientQuotaEntity(Map.of("client-id", incident.name)),
                    List.of(
                        new ClientQuotaAlteration.Op(
                            "producer_byte_rate", 25_000.0 + random.nextInt(40_000))))))
        .all()
        .get();
    Path client =
        Files.writeString(
            folder.resolve("client.properties"),
            "request.timeout.ms=30000\nclient.id=" + incident.name);
    for (int killsLeft = 1 + random.nextInt(2); killsLeft >= 0; killsLeft--) {
      long mark = written(incident) + 1 + random.nextInt(100);
      Tool.Running running =
          Tool.start(
              folder,
              "kafka-salvage",
              "produce",
              folder.resolve("salvage").toString(),
              "--into-source-topic",
              "--yes",
              "--topic=" + incident.name,
              "--command-config=" + client,
              "--bootstrap-server=" + lab.address(1));
      try {
        while (written(incident) < mark && running.process().isAlive()) {
          Thread.sleep(30);
        }
        if (running.process().isAlive() && (killsLeft == 0 || random.nextBoolean())) {
          changeLeader(incident, killsLeft == 0 && random.nextInt(6) == 0);
        }
        if (killsLeft > 0) {
          running.process().destroyForcibly();
        }
        Tool.Run run = running.await();
        assertThat(run.status()).as(run.out() + run.err()).isIn(0, killsLeft > 0 ? KILLED : 0);
        kills += run.status() == KILLED ? 1 : 0;
      } finally {
        running.process().destroyForcibly();
      }
      incident.assertPrefix(lab);
    }
    incident.assertRestored(lab, Committed.balances(folder));
  }

  private long written(RandomRestoreTopic incident) throws Exception {
    return lab
        .admin()
        .listOffsets(
            incident.partitions.stream()
                .collect(Collectors.toMap(id -> id, id -> OffsetSpec.latest())))
        .all()
        .get()
        .values()
        .stream()
        .mapToLong(end -> end.offset())
        .sum();
  }

  private void changeLeader(RandomRestoreTopic incident, boolean crash) throws Exception {
    int leader = topics.describe().orElseThrow().get(incident.partitions.get(0)).leader().id();
    if (crash) {
      crashes++;
      lab.killBroker(leader);
      lab.awaitFenced(leader);
      start(leader);
      topics.awaitSettled(List.of(1, 2, 4));
    } else {
      leaderChanges++;
      topics.reassign(
          incident.partitions.stream()
              .collect(Collectors.toMap(id -> id, id -> List.of(leader == 2 ? 4 : 2, leader))));
      lab.admin()
          .electLeaders(ElectionType.PREFERRED, Set.copyOf(incident.partitions))
          .partitions()
          .get();
    }
  }
}
