package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LineSpeed;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Elects beside a broker that recovers its logs, while that broker finishes, dies or restarts at a
 * random time. {@code -Drecovering.seed} is the first seed and {@code recovering.runs} the number
 * of runs for each release.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RandomRecoveryIT {
  private static final int RECOVERING = 3;
  private static final int STALE = 2;
  private static final int PARTITIONS = 4;
  private static final int LOGIN_BYTES = 20_000;
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Pattern NUMBER = Pattern.compile("\"n\":(\\d+)");

  /** Aborted records have numbers from this one on. */
  private static final int ABORTED = 1_000_000;

  private enum Fate {
    FINISHES,
    DIES,
    RESTARTS,
    LEADS_AND_DIES
  }

  /** What the election has got to when the countdown to the fate begins. */
  private enum Moment {
    READ,
    SAVE,
    ELECTION
  }

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  private Lab lab;
  private Topics topics;
  private List<TopicPartition> partitions;

  /** How many records each partition has acknowledged and not aborted. They are numbered from 0. */
  private int written;

  @Test
  void with_kraft() throws Exception {
    playAll(LabSpec.DEFAULT_KAFKA_VERSION);
  }

  @Test
  void with_zookeeper() throws Exception {
    playAll("3.9.2-zookeeper");
  }

  private void playAll(String release) throws Exception {
    Prerequisite.OPENSSH.require();
    LabSpec spec =
        LabSpec.defaults()
            .withKafkaVersion(release)
            .withBrokers(3)
            .withOneJvm(false)
            .withBrokerConfig(
                Map.of(
                    "log.flush.offset.checkpoint.interval.ms",
                    "3600000",
                    "offsets.topic.num.partitions",
                    "1",
                    "transaction.state.log.num.partitions",
                    "1"));
    try (Lab started = Lab.start(spec, Progress.silent())) {
      lab = started;
      lab.line().setSpeed(LineSpeed.of(4, 10));
      topics = new Topics(lab.admin());
      for (String internal : List.of("__consumer_offsets", "__transaction_state")) {
        topics.create(
            internal,
            List.of(List.of(1)),
            Map.of("cleanup.policy", "compact", "min.insync.replicas", "1"));
      }
      int first = Integer.getInteger("recovering.seed", 0);
      for (int seed = first; seed < first + Integer.getInteger("recovering.runs", 20); seed++) {
        play(seed);
      }
    }
  }

  private void play(int seed) throws Exception {
    SplittableRandom random = new SplittableRandom(31L * seed + lab.kafkaVersion().hashCode());
    Fate fate = Fate.values()[seed % Fate.values().length];
    Moment moment = Moment.values()[random.nextInt(Moment.values().length)];
    String topic = "run" + seed;
    Path state = Files.createDirectory(folder.resolve(topic));
    partitions =
        IntStream.range(0, PARTITIONS).mapToObj(n -> new TopicPartition(topic, n)).toList();
    written = 0;
    // Each batch fills an index, and so begins another segment to recover.
    topics.create(
        topic,
        Collections.nCopies(PARTITIONS, List.of(RECOVERING, STALE)),
        Map.of(
            "segment.index.bytes", "12", "index.interval.bytes", "0", "min.insync.replicas", "1"));
    topics.await("the new topic", partitions, info -> info.isr().size() == 2);
    try (RunningGroup group = new RunningGroup(lab, topic)) {
      breakCluster(random);
      VerbOperator operator = new VerbOperator(state, lab, Set.of());
      String shell = "--broker-shell '%s'".formatted(lab.line().access().brokerShell());
      FutureTask<Tool.Run> election =
          new FutureTask<>(() ->
              operator.run(
                  "bin/kafka-recovery elect --topic %s --yes --salvage-dir %s/saved --bootstrap-server %s %s"
                      .formatted(topic, state, lab.bootstrapServers(), shell)));
      long received = lab.line().bytesReceived();
      new Thread(election).start();
      while (!election.isDone() && !reached(moment, state, received)) {
        Thread.sleep(5);
      }
      Thread.sleep(random.nextInt(moment == Moment.READ ? 4_000 : 200));
      strike(fate);
      Tool.Run run = election.get();
      System.out.print(run.out() + run.err());
      assertThat(run.status()).isIn(0, 1);

      VerbOperator.Recovery recovery = operator.follow(shell);

      System.out.printf(
          "seed %d: %s during the %s, status %d, then %s: %s%n",
          seed,
          fate,
          moment,
          run.status(),
          recovery.steps(),
          recovery.reported().map(NetSum::text).orElse("no sum"));
      List<Integer> all = IntStream.range(0, written).boxed().toList();
      Committed.read(lab, partitions)
          .forEach((id, records) ->
              assertThat(records)
                  .as("%s", id)
                  .map(record -> number(record.value()))
                  .containsExactlyInAnyOrderElementsOf(all));
      assertThat(group.values())
          .isNotEmpty()
          .map(RandomRecoveryIT::number)
          .allMatch(n -> n < ABORTED);
      // A broker that finishes before the first reading ends leaves no incident to sum up.
      if (recovery.reported().isPresent() || Files.exists(state.resolve("saved"))) {
        assertThat(recovery.sum().lost().orElse(0)).isZero();
      }
    }
    lab.admin().deleteTopics(List.of(topic)).all().get();
  }

  private boolean reached(Moment moment, Path state, long received) {
    return switch (moment) {
      case READ -> lab.line().bytesReceived() > received + LOGIN_BYTES;
      case SAVE -> Files.exists(state.resolve("saved"));
      case ELECTION ->
          Tool.text(state.resolve("saved/manifest.jsonl")).lines().count() > PARTITIONS;
    };
  }

  /** Leaves the only copy of a tail on a broker that is loading its logs. */
  private void breakCluster(SplittableRandom random) throws IOException {
    write(5);
    lab.stopBroker(STALE);
    topics.await("one replica in sync", partitions, info -> info.isr().size() == 1);
    write(20 + random.nextInt(60));
    Writer writer = new Writer(lab.bootstrapServers());
    writer.numberingFrom(ABORTED).inTransaction("tail", partitions, 3, Producer::abortTransaction);
    writer.numberingFrom(written).inTransaction("tail", partitions, 3, Producer::commitTransaction);
    written += 3;
    writer.awaitEnd("tail");
    lab.killBroker(RECOVERING);
    topics.await("no leader", partitions, info -> info.leader() == null);
    tearLastWrite(partitions.get(random.nextInt(PARTITIONS)));
    lab.startBroker(STALE);
    lab.awaitServing(STALE);
    int logged = Tool.text(lab.serverLog(RECOVERING)).length();
    lab.startBroker(RECOVERING);
    lab.slowBroker(RECOVERING, 20);
    Await.until(
        "the recovery to begin",
        LIMIT,
        () -> Tool.text(lab.serverLog(RECOVERING)).indexOf("Loading logs from", logged) >= 0);
  }

  /** Appends the first bytes of a batch, which the recovery cuts off while the log may be read. */
  private void tearLastWrite(TopicPartition id) throws IOException {
    try (Stream<Path> files = Files.list(lab.logDirs(RECOVERING).get(0).resolve(id.toString()))) {
      Path active =
          files
              .filter(file -> file.toString().endsWith(".log"))
              .max(Comparator.naturalOrder())
              .orElseThrow();
      Files.write(active, new byte[7], StandardOpenOption.APPEND);
    }
  }

  private void strike(Fate fate) {
    lab.releaseBroker(RECOVERING);
    if (fate == Fate.LEADS_AND_DIES) {
      topics.await("leaders", partitions, info -> info.leader() != null);
      write(2);
    }
    if (fate != Fate.FINISHES) {
      lab.killBroker(RECOVERING);
      lab.awaitFenced(RECOVERING);
    }
    if (fate == Fate.RESTARTS) {
      lab.startBroker(RECOVERING);
    }
  }

  private void write(int records) {
    new Writer(lab.bootstrapServers())
        .numberingFrom(written)
        .writeOneByOne(partitions.stream().collect(Collectors.toMap(id -> id, id -> records)));
    written += records;
  }

  private static int number(String value) {
    return Integer.parseInt(NUMBER.matcher(value).results().findFirst().orElseThrow().group(1));
  }
}
