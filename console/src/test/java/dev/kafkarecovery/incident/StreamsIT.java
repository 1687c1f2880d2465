package dev.kafkarecovery.incident;

import static dev.kafkarecovery.incident.StreamsApplication.CHANGELOG;
import static dev.kafkarecovery.incident.StreamsApplication.INPUT;
import static dev.kafkarecovery.incident.StreamsApplication.OUTPUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A Kafka Streams application runs through an incident like {@code production}: broker 1 falls
 * behind, and brokers 3 and 4 are lost. That sets back the coordinators and partition 0 of each
 * topic, while broker 2 keeps partition 1.
 *
 * <p>The test runs the steps that {@code check} prints, and the application must make progress
 * whenever {@code check} exits with 0.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class StreamsIT {
  private static final List<Integer> SET_BACK = List.of(3, 4, 1);
  private static final List<Integer> KEPT = List.of(4, 3, 2);
  private static final List<String> INTERNAL = List.of("__consumer_offsets", "__transaction_state");
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final Duration REPAIR_LIMIT = Duration.ofMinutes(3);
  private static final Pattern STEP =
      Pattern.compile("(?m): bin/kafka-recovery ((?:repair|check) .*)$");

  @TempDir private Path folder;
  private final ScheduledExecutorService traffic = Executors.newSingleThreadScheduledExecutor();
  private Lab lab;
  private StockClients clients;
  private KafkaProducer<String, String> producer;
  private StreamsApplication application;

  @AfterEach
  void stop() {
    traffic.shutdownNow();
    try {
      if (application != null) {
        producer.close(Duration.ZERO);
        application.close();
      }
    } finally {
      if (lab != null) {
        lab.close();
      }
    }
  }

  /**
   * @param busy whether the coordinator is set back amid transactions, or to between two
   */
  @ParameterizedTest
  @CsvSource({"4.4.0, false", "4.4.0, true", "3.9.2, false", "3.9.2, true"})
  void application_makes_progress_whenever_the_check_passes(String release, boolean busy)
      throws Exception {
    start(release);
    bringIncidentAbout(busy);
    RepairTools tools = new RepairTools(folder, lab);
    assertThat(tools.check(1)).contains("OFFLINE");
    tools.elect(tools.lostBrokers());

    Set<String> seen = new TreeSet<>();
    long end = System.nanoTime() + REPAIR_LIMIT.toNanos();
    List<Object> last = List.of();
    while (true) {
      awaitCluster();
      Tool.Run check =
          Tool.run(folder, "kafka-repair", "check", "--bootstrap-server=" + lab.bootstrapServers());
      if (check.status() == 0) {
        assertProgress();
      }
      Matcher step = STEP.matcher(check.out());
      if (!step.find()) {
        assertThat(check.status()).as(check.out() + check.err()).isZero();
        break;
      }
      assertThat(end - System.nanoTime()).as("time for the repair: %s", check.out()).isPositive();
      System.out.println(step.group(1));
      List<String> kinds = follow(step.group(1));
      List<Object> advice = List.of(step.group(1), kinds);
      assertThat(advice).as("a step that changed nothing: %s", check.out()).isNotEqualTo(last);
      last = advice;
      seen.addAll(kinds);
    }

    assertThat(tools.run(0, "check").get("finished").asBoolean()).isTrue();
    assertThat(seen).contains("INTERNAL_BELOW_MIN_ISR");
    if (release.startsWith("4.")) {
      assertThat(seen).containsAnyOf("PRODUCER_EPOCHS_SET_BACK", "STUCK_TRANSACTIONAL_IDS");
    }
  }

  /** Waits until no replica moves, and the coordinators have loaded their logs. */
  private void awaitCluster() throws Exception {
    ClusterContract.soon(() -> {
      assertThat(lab.admin().listPartitionReassignments().reassignments().get()).isEmpty();
      assertThat(lab.admin().listGroups().all()).succeedsWithin(LIMIT);
      assertThat(lab.admin().listTransactions().all()).succeedsWithin(LIMIT);
    });
    QuorumLab.awaitMetadata(lab);
  }

  private void start(String release) {
    LabSpec spec =
        LabSpec.defaults()
            .withKafkaVersion(release)
            .withOneJvm(true)
            .withBrokerConfig(Map.of("transaction.state.log.num.partitions", "4"));
    lab = Lab.start(spec, Progress.silent());
    Topics topics = new Topics(lab.admin());
    for (String topic : INTERNAL) {
      topics.createInternal(topic, Collections.nCopies(4, SET_BACK));
      topics.configure(topic, "min.insync.replicas", "2");
    }
    for (String topic : List.of(INPUT, OUTPUT, CHANGELOG)) {
      String policy = topic.equals(CHANGELOG) ? "compact" : "delete";
      topics.create(
          topic,
          List.of(SET_BACK, KEPT),
          Map.of("min.insync.replicas", "2", "cleanup.policy", policy));
    }
    clients = new StockClients(lab, List.of(1, 2), LIMIT);
    producer = clients.producer(Map.of());
    application = new StreamsApplication(clients.servers(), folder.resolve("streams"));
  }

  private void bringIncidentAbout(boolean busy) throws Exception {
    assertProgress();
    if (busy) {
      startTraffic();
      assertProgress();
    } else {
      ClusterContract.soon(() -> assertThat(new StockAdmin(lab.admin()).ongoing()).isEmpty());
    }
    lab.stopBroker(1);
    if (!busy) {
      startTraffic();
    }
    // Far enough that the application's own restarts do not catch up with its producer epoch.
    Thread.sleep(8_000);
    assertProgress();
    lab.killBroker(4);
    lab.stopBroker(3);
    traffic.shutdownNow();
    producer.close(Duration.ZERO);
    lab.startBroker(1);
    lab.awaitServing(1);
    lab.awaitFenced(4);
    producer = clients.producer(Map.of());
    for (String topic : INTERNAL) {
      assertThat(logEnds(1, topic, 4)).as(topic).isLessThan(logEnds(3, topic, 4));
    }
    for (String topic : List.of(INPUT, OUTPUT, CHANGELOG)) {
      assertThat(logEnds(1, topic, 1)).as(topic).isLessThan(logEnds(3, topic, 1));
    }
  }

  private long logEnds(int broker, String topic, int partitions) {
    long sum = 0;
    for (int partition = 0; partition < partitions; partition++) {
      sum += lab.replicaLog(broker, topic, partition).orElseThrow().logEndOffset();
    }
    return sum;
  }

  private void startTraffic() {
    traffic.scheduleWithFixedDelay(this::send, 0, 20, TimeUnit.MILLISECONDS);
  }

  /** Sends a new value to each partition of the input. */
  private Set<String> send() {
    Set<String> values = new HashSet<>();
    for (int partition = 0; partition < 2; partition++) {
      String value = UUID.randomUUID().toString();
      producer.send(new ProducerRecord<>(INPUT, partition, "account-" + partition, value));
      values.add(value);
    }
    return values;
  }

  /** New input of every partition reaches a read_committed consumer of the output. */
  private void assertProgress() {
    Set<String> missing = send();
    try (var consumer = clients.consumer(Map.of("isolation.level", "read_committed"))) {
      consumer.assign(List.of(new TopicPartition(OUTPUT, 0), new TopicPartition(OUTPUT, 1)));
      long end = System.nanoTime() + LIMIT.toNanos();
      while (!missing.isEmpty() && System.nanoTime() < end) {
        application.ensureRunning();
        consumer.poll(Duration.ofMillis(200)).forEach(record -> missing.remove(record.value()));
      }
    }
    assertThat(missing).as("input that the application does not process").isEmpty();
  }

  /**
   * Does what a printed step asks of the operator, and runs its command. The next check judges the
   * outcome.
   *
   * @return the kinds of findings before it
   */
  private List<String> follow(String command) throws Exception {
    List<String> kinds =
        new ObjectMapper()
            .readTree(new RepairTools(folder, lab).start("check", "--read-only").await().out())
            .findValuesAsText("kind");
    if (command.contains("--abandon")) {
      application.renewTransactionalIds();
    } else if (command.startsWith("repair offsets") || command.startsWith("repair transactions")) {
      application.close();
    }
    if (command.startsWith("repair offsets")) {
      ClusterContract.soon(() ->
          assertThat(StreamsApplication.groupIsEmpty(lab.admin(), StreamsApplication.NAME))
              .isTrue());
    }

    Tool.Run run = Tool.run(folder, "kafka-recovery", Tool.confirmed(command).split(" ", -1));
    System.out.print(run.out());
    assertThat(run.status()).as("%s: %s%s", command, run.out(), run.err()).isIn(0, 1);
    return kinds;
  }
}
