package dev.kafkarecovery.lab.busy;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** What can happen to a {@link Busy} lab. The controller and the clients keep running. */
public enum Outage {
  /** All brokers are killed. Their logs differ in last batches that were never acknowledged. */
  ALL_KILLED,

  /** Broker 3 is killed with acknowledged records that the live brokers 1 and 2 lack. */
  LEADER_LOST;

  private static final Duration LIMIT = Duration.ofMinutes(1);

  /** Enough for each producer of small batches to write to each partition. */
  private static final Duration WRITING_TIME = Duration.ofMillis(800);

  /** The name on the command line, such as {@code all-killed}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The outage with this label; throws a {@link LabException} that lists the labels. */
  public static Outage named(String label) {
    for (Outage outage : values()) {
      if (outage.label().equals(label)) {
        return outage;
      }
    }
    throw new LabException.Usage(
        "No outage is called " + label + "; choose all-killed or leader-lost.");
  }

  /** Breaks a lab whose brokers and clients all run, which may have recovered from an outage. */
  public void strike(Lab lab, Progress progress) {
    boolean allRun =
        Busy.traffic(lab).isRunning() && lab.brokerIds().stream().allMatch(lab::isRunning);
    if (!allRun) {
      throw new LabException.Usage("An outage needs all brokers and the producers running.");
    }
    Topics topics = new Topics(lab.admin());
    topics.awaitSettled(lab.brokerIds());
    switch (this) {
      case ALL_KILLED -> killAll(lab, topics, progress);
      case LEADER_LOST -> loseLeader(lab, topics, progress);
    }
  }

  /** Brokers 2 and 3 each take writes alone for a moment, before the controller fences anyone. */
  private static void killAll(Lab lab, Topics topics, Progress progress) {
    topics.electPreferred(Set.copyOf(BusyTopic.allPartitions()));
    Busy.awaitTraffic(lab);
    progress.say("Killing all brokers under traffic ...");
    lab.suspendBroker(3);
    lab.killBroker(1);
    letProducersWrite();
    Await.until("broker 2 to be ahead of broker 1", LIMIT, () -> isAhead(lab, 2, 1));
    lab.killBroker(2);
    lab.resumeBroker(3);
    letProducersWrite();
    lab.killBroker(3);
  }

  private static void letProducersWrite() {
    long end = System.nanoTime() + WRITING_TIME.toNanos();
    Await.until("the producers to write", LIMIT, () -> System.nanoTime() - end > 0);
  }

  private static boolean isAhead(Lab lab, int broker, int other) {
    for (TopicPartition partition : BusyTopic.allPartitions()) {
      boolean cheapToRead = !partition.topic().equals(BusyTopic.LARGE.topic);
      if (cheapToRead && logEnd(lab, broker, partition) > logEnd(lab, other, partition)) {
        return true;
      }
    }
    return false;
  }

  private static long logEnd(Lab lab, int broker, TopicPartition partition) {
    return lab.replicaLog(broker, partition.topic(), partition.partition())
        .orElseThrow()
        .logEndOffset();
  }

  /** One broker can acknowledge records alone only while the minimum ISR is lowered to 1. */
  private static void loseLeader(Lab lab, Topics topics, Progress progress) {
    progress.say("Stopping brokers 1 and 2, and letting broker 3 take writes alone ...");
    topics.configureCluster(Busy.MIN_ISR, "1");
    lab.stopBroker(1);
    lab.stopBroker(2);
    topics.await(
        "broker 3 to be in sync alone",
        BusyTopic.allPartitions(),
        info -> Topics.inSync(info).equals(Set.of(3)));
    Busy.awaitTraffic(lab);
    topics.configureCluster(Busy.MIN_ISR, "2");
    letProducersWrite();

    progress.say("Killing broker 3, and starting brokers 1 and 2 ...");
    lab.killBroker(3);
    lab.startBroker(1);
    lab.startBroker(2);
    lab.awaitServing(1);
    lab.awaitServing(2);
    topics.await(
        "the partitions to be offline", BusyTopic.allPartitions(), info -> info.leader() == null);
  }
}
