package dev.kafkarecovery.lab.incident;

import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * The incident {@code lost-quorum}: two of three combined nodes are killed. The survivor, node 1,
 * is in sync for one topic and had left the ISR of the other.
 */
final class LostQuorum {
  private static final String IN_SYNC = "orders.events";
  private static final String LAGGING = "payments.ledger";

  private LostQuorum() {}

  static LabSpec fit(LabSpec wanted) {
    if (wanted.secured() || wanted.kafkaVersion().endsWith("-zookeeper")) {
      throw new LabException.Usage(
          "The scenario lost-quorum needs KRaft and cannot be combined with --secured.");
    }
    Map<String, String> settings = new TreeMap<>(wanted.brokerConfig());
    settings.put("process.roles", "broker,controller");
    // A throttled follower still gets one fetch per quota window.
    settings.put("replica.fetch.max.bytes", "1024");
    return wanted.withBrokers(3).withOneJvm(false).withBrokerConfig(settings);
  }

  static Expected play(Lab lab, Progress progress) {
    Topics topics = new Topics(lab.admin());
    Writer writer = new Writer(lab.bootstrapServers());
    progress.say("Writing to two topics ...");
    topics.create(
        IN_SYNC,
        IntStream.range(0, 6)
            .mapToObj(n -> List.of(1 + n % 3, 1 + (n + 1) % 3, 1 + (n + 2) % 3))
            .toList(),
        Map.of("min.insync.replicas", "2"));
    topics.create(
        LAGGING, List.of(List.of(2, 3, 1), List.of(3, 2, 1)), Map.of("min.insync.replicas", "2"));
    Map<TopicPartition, Integer> orders = records(IN_SYNC, 6, 100);
    Map<TopicPartition, Integer> ledger = records(LAGGING, 2, 100);
    writer.write(orders);
    writer.write(ledger);

    progress.say("Letting node 1 fall out of the ISR of " + LAGGING + " ...");
    topics.configure(LAGGING, "follower.replication.throttled.replicas", "0:1,1:1");
    topics.configureBroker(1, "follower.replication.throttled.rate", "1");
    lab.stopBroker(1);
    writer.write(records(LAGGING, 2, 4_900));
    lab.startBroker(1);
    lab.awaitServing(1);
    topics.await("node 1 to be in sync", orders.keySet(), info -> info.isr().size() == 3);
    topics.electPreferred(orders.keySet());
    topics.await("node 1 to lag", ledger.keySet(), info -> !Topics.inSync(info).contains(1));
    // Node 1 acknowledges these only once it knows the new leaders.
    writer.write(orders);

    progress.say("Killing nodes 2 and 3 ...");
    lab.killBroker(2);
    lab.killBroker(3);
    return new Expected(List.of());
  }

  private static Map<TopicPartition, Integer> records(String topic, int partitions, int count) {
    return IntStream.range(0, partitions)
        .boxed()
        .collect(Collectors.toMap(n -> new TopicPartition(topic, n), n -> count));
  }
}
