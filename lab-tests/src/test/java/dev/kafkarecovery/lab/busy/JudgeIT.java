package dev.kafkarecovery.lab.busy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Scenario;
import dev.kafkarecovery.lab.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Lets Kafka alone deal with both outages, and compares the judge's losses with the disks. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class JudgeIT {
  @Test
  void only_what_an_unclean_election_truncates_is_lost() {
    try (Lab lab = Lab.start(LabSpec.defaults(), Scenario.BUSY, Progress.silent())) {
      Outage.ALL_KILLED.strike(lab, Progress.silent());
      lab.brokerIds().forEach(lab::startBroker);
      lab.brokerIds().forEach(lab::awaitServing);
      Busy.awaitTraffic(lab);

      Outage.LEADER_LOST.strike(lab, Progress.silent());
      Map<Integer, Long> kept = new HashMap<>();
      // Kafka elects the first live replica.
      Map.of(0, 1, 1, 2, 2, 1)
          .forEach((partition, leader) ->
              kept.put(
                  partition,
                  lab.replicaLog(leader, BusyTopic.SMALL.topic, partition)
                      .orElseThrow()
                      .logEndOffset()));
      List<Integer> truncated = new ArrayList<>();
      for (Receipt receipt : Receipt.read(Busy.traffic(lab).folder(), BusyTopic.SMALL)) {
        if (receipt.offset() >= kept.getOrDefault(receipt.partition(), 0L)) {
          truncated.add(receipt.number());
        }
      }
      Topics topics = new Topics(lab.admin());
      topics.electUnclean(topics.describe().orElseThrow().keySet());
      Busy.awaitTraffic(lab);

      List<Judgement> judgements = Judge.of(lab);
      assertThat(judgements.get(1).lost()).isNotEmpty().isEqualTo(truncated);
      assertThat(judgements).flatMap(Judgement::duplicated).isEmpty();
      assertThat(judgements)
          .filteredOn(one -> one.removed() > 0)
          .map(Judgement::topic)
          .containsExactly("clicks.recent", "accounts.state");
    }
  }
}
