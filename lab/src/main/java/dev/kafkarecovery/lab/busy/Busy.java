package dev.kafkarecovery.lab.busy;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Companion;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Incident;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A healthy cluster of three brokers with Kafka's default sizes, whose clients keep running. An
 * {@link Outage} breaks it, and the {@link Judge} tells what became of its records.
 *
 * @param megabytes how much each broker holds at first
 */
public record Busy(int megabytes) implements Incident {

  public static final int DEFAULT_MEGABYTES = 32;

  static final String MIN_ISR = "min.insync.replicas";

  private static final List<List<Integer>> REPLICAS =
      List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2));

  /** Refuses a size below one megabyte. */
  public Busy {
    if (megabytes < 1) {
      throw new LabException.Usage("A busy broker holds at least 1 MB, not " + megabytes + ".");
    }
  }

  @Override
  public LabSpec fit(LabSpec wanted) {
    Map<String, String> settings = new TreeMap<>();
    // Kafka's defaults, in place of the lab's.
    settings.put("log.index.size.max.bytes", "10485760");
    settings.put("log.retention.ms", "604800000");
    // Retention and the cleaner come round within seconds.
    settings.put("log.initial.task.delay.ms", "1000");
    settings.put("log.retention.check.interval.ms", "2000");
    settings.put("log.cleaner.backoff.ms", "2000");
    settings.putAll(wanted.brokerConfig());
    return wanted.withBrokers(3).withOneJvm(false).withBrokerConfig(settings);
  }

  @Override
  public boolean savable() {
    return false;
  }

  @Override
  public void bringAbout(Lab lab, Progress progress) {
    Topics topics = new Topics(lab.admin());
    topics.configureCluster(MIN_ISR, "2");
    for (BusyTopic topic : BusyTopic.values()) {
      topics.create(topic.topic, REPLICAS, topic.config());
    }
    topics.await("the new topics", BusyTopic.allPartitions(), info -> info.leader() != null);

    progress.say("Writing " + megabytes + " MB to each broker ...");
    Companion traffic = Companion.traffic(lab.dir());
    traffic.start(Traffic.class, List.of(lab.bootstrapServers(), Integer.toString(megabytes)));
    traffic.awaitFile(Traffic.FILLED, Duration.ofMinutes(2).plusSeconds(megabytes));
    for (String group : List.of(Traffic.BILLING, Traffic.ANALYTICS)) {
      Await.until(
          "a commit of " + group, Duration.ofMinutes(1), () -> !topics.committed(group).isEmpty());
    }
    new Expected(List.of()).store(lab.dir());
  }

  /** Waits until each topic has acknowledged a record that was written after this call. */
  public static void awaitTraffic(Lab lab) {
    long begun = System.currentTimeMillis();
    Path folder = traffic(lab).folder();
    for (BusyTopic topic : BusyTopic.values()) {
      Await.until(
          "a new record in " + topic.topic,
          Duration.ofMinutes(2),
          () -> Receipt.last(folder, topic).filter(last -> last.timestamp() > begun).isPresent());
    }
  }

  /** The process of a lab's clients, which may have ended; refuses a lab of another scenario. */
  static Companion traffic(Lab lab) {
    Companion traffic = Companion.traffic(lab.dir());
    if (!Files.exists(traffic.folder().resolve(Traffic.FILLED))) {
      throw new LabException.Usage("The lab in " + lab.dir() + " does not have the scenario busy.");
    }
    return traffic;
  }
}
