package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.incident.AdviceStops.Stop;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In each plain state the verdict is safe with nothing saved, and Kafka keeps every record.
 *
 * <p>The states are a last leader that has all records, killed or stopped cleanly; replicas with
 * equal logs; and a follower that lags.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class PlainStatesIT {
  private static final int CRASHED = AdvicePeer.ID;
  private static final int STOPPED = 2;
  private static final int STEADY = 3;
  private static final int LAST_LEADER = 4;
  private static final int RECORDS = 5;

  @TempDir private Path folder;
  private final Map<TopicPartition, List<String>> written = new HashMap<>();

  /** The last leader has more than the other replicas. */
  private final List<TopicPartition> ahead = new ArrayList<>();

  /** Nothing is written while a replica is down. */
  private final List<TopicPartition> same = new ArrayList<>();

  /** The leader always runs. */
  private final List<TopicPartition> led = new ArrayList<>();

  private Lab lab;
  private Topics topics;
  private StockClients clients;

  @ParameterizedTest(name = "{0}, ELR {1}")
  @CsvSource({"4.4.0, true", "4.4.0, false", "3.9.2-zookeeper, false"})
  void nothing_need_be_saved(String release, boolean elr) throws Exception {
    LabSpec spec = LabSpec.defaults().withKafkaVersion(release).withOneJvm(true);
    try (Lab started = Lab.start(spec, Progress.silent())) {
      lab = started;
      topics = new Topics(lab.admin());
      clients = new StockClients(lab, List.of(STEADY), Duration.ofSeconds(60));
      if (!release.endsWith("zookeeper")) {
        EligibleLeaders.set(lab.admin(), elr);
      }
      createTopics(elr);
      lastLeaderStartsFirst(Stop.KILLED, elr);
      lastLeaderStartsFirst(Stop.CLEAN, elr);
      equalLogsStartInReverse();
    }
  }

  private void createTopics(boolean elr) {
    for (int minIsr = 1; minIsr <= 2; minIsr++) {
      ahead.add(create("live", minIsr, LAST_LEADER, CRASHED));
      ahead.add(create("live-and-stopped", minIsr, CRASHED, STOPPED, LAST_LEADER));
      // Otherwise the stopped replica would be in the ELR.
      if (minIsr == 1 || !elr) {
        ahead.add(create("stopped", minIsr, STOPPED, LAST_LEADER));
      }
      same.add(create("same", minIsr, LAST_LEADER, STOPPED));
      led.add(create("led", minIsr, STEADY, STOPPED, LAST_LEADER));
    }
    topics.await("leaders", written.keySet(), info -> info.leader() != null);
  }

  private TopicPartition create(String name, int minIsr, Integer... replicas) {
    TopicPartition partition = new TopicPartition(name + ".min" + minIsr, 0);
    topics.create(
        partition.topic(),
        List.of(List.of(replicas)),
        Map.of("min.insync.replicas", Integer.toString(minIsr)));
    written.put(partition, new ArrayList<>());
    return partition;
  }

  /** Afterwards the stopped replica only lags behind live leaders. */
  private void lastLeaderStartsFirst(Stop stop, boolean elr) throws Exception {
    write(written.keySet(), "all");
    stop(STOPPED, Stop.CLEAN);
    write(ahead, "1");
    stop(CRASHED, Stop.KILLED);
    write(ahead, "1");
    stop(LAST_LEADER, stop);
    // It leaves the ELR when it registers.
    start(CRASHED);
    write(led, "1");
    topics.await(
        "only the last leader to be in the ISR or ELR",
        ahead,
        info ->
            info.leader() == null
                && info.isr().isEmpty() == elr
                && Topics.inSync(info).equals(Set.of(LAST_LEADER)));
    startSafely(LAST_LEADER, STOPPED);
  }

  private void equalLogsStartInReverse() throws Exception {
    write(written.keySet(), "all");
    stop(STOPPED, Stop.CLEAN);
    stop(CRASHED, Stop.KILLED);
    stop(LAST_LEADER, Stop.KILLED);
    topics.await("no leaders", same, info -> info.leader() == null);
    startSafely(STOPPED, CRASHED, LAST_LEADER);
  }

  private void stop(int broker, Stop stop) throws Exception {
    if (broker == CRASHED) {
      new AdvicePeer(lab).stop(stop);
    } else if (stop == Stop.CLEAN) {
      lab.stopBroker(broker);
    } else {
      lab.killBroker(broker);
    }
    lab.awaitFenced(broker);
  }

  private void start(int broker) {
    lab.startBroker(broker);
    lab.awaitServing(broker);
    topics.awaitSettled(lab.brokerIds().stream().filter(lab::isRunning).toList());
  }

  private void startSafely(int... brokers) throws Exception {
    for (int broker : brokers) {
      SafeStart.assertFor(broker, new RepairTools(folder, lab));
      start(broker);
    }
    // This also moves each high watermark to the end.
    write(written.keySet(), "all");
    Map<TopicPartition, Long> starts = new HashMap<>();
    written.keySet().forEach(partition -> starts.put(partition, 0L));
    Map<TopicPartition, List<String>> read = new HashMap<>();
    clients
        .read(starts)
        .forEach(
            (partition, log) -> read.put(partition, log.values().stream().distinct().toList()));
    assertThat(read).isEqualTo(written);
  }

  /** Below the minimum ISR, only acks=1 puts a leader ahead. A retry can repeat a record. */
  private void write(Collection<TopicPartition> partitions, String acks) throws Exception {
    try (var producer = clients.producer(Map.of("acks", acks, "enable.idempotence", false))) {
      for (TopicPartition partition : partitions) {
        List<String> values = written.get(partition);
        for (int n = 0; n < RECORDS; n++) {
          String value = "record " + values.size();
          producer.send(new ProducerRecord<>(partition.topic(), value)).get();
          values.add(value);
        }
      }
    }
  }
}
