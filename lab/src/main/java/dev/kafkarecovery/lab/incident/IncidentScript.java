package dev.kafkarecovery.lab.incident;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Folders;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.ReplicaLog;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * What all incidents share: what they do to a lab, and what every replica must hold by that.
 * Brokers are stopped and started here, so that each partition's history knows who was up.
 */
abstract class IncidentScript {

  /** A partition that has a leader in the end. */
  static final TopicPartition HEALTHY = new TopicPartition("web.sessions", 0);

  private static final Duration LIMIT = Duration.ofSeconds(60);

  final Lab lab;
  final Topics topics;
  final Writer writer;
  final List<Plan> plans;
  private final Map<TopicPartition, LogHistory> histories = new HashMap<>();
  private final Set<Integer> up;
  private final Progress progress;
  private final int steps;
  private int step;

  /**
   * @param steps how many lines the incident says
   */
  IncidentScript(Lab lab, Progress progress, int steps, List<Plan> plans) {
    this.lab = lab;
    this.progress = progress;
    this.steps = steps;
    this.plans = plans;
    topics = new Topics(lab.admin());
    writer = new Writer(lab.bootstrapServers());
    up = new TreeSet<>(lab.brokerIds());
  }

  /** Brings the incident about on a healthy lab; returns the truth about it. */
  abstract Expected play();

  /** Tells what comes next, as {@code [3/7] Writing on while broker 2 is down ...}. */
  final void say(String line) {
    step++;
    progress.say("[" + step + "/" + steps + "] " + line);
  }

  final void createHealthy() {
    topics.create(HEALTHY.topic(), List.of(List.of(1, 2), List.of(2, 1)), Map.of());
  }

  /**
   * Creates the partitions of plans and waits until each has a leader.
   *
   * @param config a topic's settings, by its name
   */
  final void create(Collection<Plan> wanted, Function<String, Map<String, String>> config) {
    Map<String, List<List<Integer>>> replicas = new LinkedHashMap<>();
    for (Plan plan : wanted) {
      replicas
          .computeIfAbsent(plan.partition().topic(), topic -> new ArrayList<>())
          .add(plan.replicas());
      histories.put(plan.partition(), new LogHistory(plan.replicas()));
    }
    replicas.forEach((topic, lists) -> topics.create(topic, lists, config.apply(topic)));
    topics.await(
        "all leaders",
        wanted.stream().map(Plan::partition).toList(),
        info -> info.leader() != null);
  }

  /**
   * Writes what the plans say for a phase; returns once the files of all replicas, of live brokers
   * and dead ones, end where they should.
   */
  final void write(Phase phase) {
    Map<TopicPartition, Integer> records = new HashMap<>();
    for (Plan plan : plans) {
      Integer count = plan.written().get(phase);
      if (count != null) {
        records.put(plan.partition(), count);
        history(plan.partition()).wrote(count);
      }
    }
    send(phase, records);
    histories.forEach(
        (partition, history) -> history.ends().forEach((id, end) -> awaitEnd(partition, id, end)));
  }

  final LogHistory history(TopicPartition partition) {
    return Objects.requireNonNull(histories.get(partition));
  }

  /** How the records of a phase are written. */
  void send(Phase phase, Map<TopicPartition, Integer> records) {
    writer.write(records);
  }

  private void awaitEnd(TopicPartition partition, int broker, long end) {
    Await.until(
        "replica " + broker + " of " + partition + " to end at " + end,
        LIMIT,
        () -> logEnd(broker, partition.topic(), partition.partition()) == end);
  }

  /**
   * Waits until no checkpointed high watermark of a broker lies beyond its log's end. For up to
   * five seconds after a truncation one can, and a disk that is left so looks as if it had lost
   * records.
   */
  final void awaitHighWatermarks(int broker) {
    Await.until(
        "broker " + broker + " to checkpoint its high watermarks",
        LIMIT,
        () -> highWatermarksFit(broker));
  }

  private boolean highWatermarksFit(int broker) {
    for (Path directory : lab.logDirs(broker)) {
      Path file = directory.resolve("replication-offset-checkpoint");
      for (String line : Folders.textFrom(file, 0).lines().toList()) {
        String[] fields = line.split(" ", -1);
        if (fields.length == 3
            && Long.parseLong(fields[2]) > logEnd(broker, fields[0], Integer.parseInt(fields[1]))) {
          return false;
        }
      }
    }
    return true;
  }

  private long logEnd(int broker, String topic, int partition) {
    return lab.replicaLog(broker, topic, partition).map(ReplicaLog::logEndOffset).orElse(0L);
  }

  /** Ends a broker with SIGTERM. */
  final void stop(int broker) {
    lab.stopBroker(broker);
    down(broker);
  }

  /** Ends a broker with SIGKILL. */
  final void kill(int broker) {
    lab.killBroker(broker);
    down(broker);
  }

  private void down(Integer broker) {
    up.remove(broker);
    histories.values().forEach(history -> history.enter(up, false));
  }

  /**
   * Starts brokers, and waits until they lead what they can without a loss and follow elsewhere.
   */
  final void start(Integer... brokers) {
    List.of(brokers).forEach(lab::startBroker);
    List.of(brokers).forEach(lab::awaitServing);
    up.addAll(List.of(brokers));
    elect(Set.of());
  }

  /** Elects the first live replica of these partitions, at a loss, where nobody leads. */
  final void elect(Set<TopicPartition> partitions) {
    topics.electUnclean(partitions);
    histories.forEach((partition, history) -> history.enter(up, partitions.contains(partition)));
    topics.awaitSettled(up);
  }

  /**
   * Holds the plans, and what is expected of internal topics, against the cluster and the brokers'
   * files.
   */
  final Expected check(List<Plan> internal) {
    List<Plan> all = new ArrayList<>(plans);
    all.addAll(internal);
    return new IncidentCheck(lab, topics, up, histories).verify(all);
  }
}
