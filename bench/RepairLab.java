package bench;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Incident;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The cluster and the stock producer of bench/repair-speed. Arguments: the numbers of partitions
 * and of clients.
 *
 * <p>Prints the Kafka version and the live brokers' addresses. After a line on standard input it
 * prints when (ms since 1970) every partition has acknowledged a write with acks=all, and then when
 * all have three live replicas in sync. The line "clients" then adds the groups and transactional
 * IDs, and prints how many Kafka lists. Another line, or the end of the input, removes the cluster.
 */
final class RepairLab {
  private static final List<Integer> LIVE = List.of(1, 2, 3);
  private static final int TOPIC_SIZE = 500;
  private static final int CLIENT_PARTITIONS = 10;

  /** Each partition was in sync on the lost brokers 4 and 5, and has one stale live replica. */
  private record TwoOfFiveLost(int partitions) implements Incident {
    @Override
    public String label() {
      return "two-of-five-lost-" + partitions;
    }

    @Override
    public boolean large() {
      return true;
    }

    @Override
    public void bringAbout(Lab lab, Progress progress) {
      Topics topics = new Topics(lab.admin());
      Map<TopicPartition, Integer> records = new HashMap<>();
      for (int first = 0; first < partitions; first += TOPIC_SIZE) {
        String topic = "events-" + first / TOPIC_SIZE;
        List<List<Integer>> replicas = new ArrayList<>();
        for (int n = first; n < Math.min(partitions, first + TOPIC_SIZE); n++) {
          replicas.add(List.of(4 + n % 2, 5 - n % 2, LIVE.get(n % 3)));
          records.put(new TopicPartition(topic, n - first), 2);
        }
        topics.create(topic, replicas, Map.of("min.insync.replicas", "2"));
      }
      new Writer(lab.bootstrapServers()).write(records);
      LIVE.forEach(lab::stopBroker);
      new Writer(lab.bootstrapServers()).write(records);
      List.of(4, 5).forEach(lab::killBroker);
      LIVE.forEach(lab::startBroker);
      LIVE.forEach(lab::awaitServing);
      topics.await("all partitions to be offline", records.keySet(), one -> one.leader() == null);
    }
  }

  public static void main(String[] arguments) throws Exception {
    int partitions = Integer.parseInt(arguments[0]);
    var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    LabSpec spec = LabSpec.defaults().withBrokers(5);
    try (Lab lab = Lab.start(spec, new TwoOfFiveLost(partitions), Progress.silent())) {
      String servers = String.join(",", LIVE.stream().map(lab::address).toList());
      Set<String> topics = lab.admin().listTopics().names().get();
      System.out.println(lab.kafkaVersion() + " " + servers);
      if (in.readLine() != null) {
        observe(servers, topics, partitions);
        if ("clients".equals(in.readLine())) {
          addClients(servers, partitions, Integer.parseInt(arguments[1]));
          in.readLine();
        }
      }
    }
  }

  /** Each group is behind in its partitions, so that the check reads the batches at its commits. */
  private static void addClients(String servers, int partitions, int clients) throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(16);
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
      List<Callable<Void>> work = new ArrayList<>();
      for (int client = 0; client < clients; client++) {
        String name = "client-" + client;
        Map<TopicPartition, OffsetAndMetadata> commits = new HashMap<>();
        for (int n = 0; n < CLIENT_PARTITIONS; n++) {
          int at = (client * CLIENT_PARTITIONS + n) % partitions;
          commits.put(
              new TopicPartition("events-" + at / TOPIC_SIZE, at % TOPIC_SIZE),
              new OffsetAndMetadata(1));
        }
        work.add(
            () -> {
              transact(servers, name, commits.keySet());
              return admin.alterConsumerGroupOffsets(name, commits).all().get();
            });
      }
      for (Future<Void> done : threads.invokeAll(work)) {
        done.get();
      }
      int groups = admin.listGroups().all().get().size();
      System.out.println(groups + " " + admin.listTransactions().all().get().size());
    } finally {
      threads.shutdownNow();
    }
  }

  private static void transact(String servers, String id, Set<TopicPartition> partitions) {
    Map<String, Object> config = Map.of("bootstrap.servers", servers, "transactional.id", id);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      producer.beginTransaction();
      for (TopicPartition one : partitions) {
        producer.send(new ProducerRecord<>(one.topic(), one.partition(), "k", "v"));
      }
      producer.commitTransaction();
    }
  }

  /** Writes to a partition once it has two replicas in sync: refused writes would slow brokers. */
  private static void observe(String servers, Set<String> topics, int partitions) throws Exception {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            servers,
            "acks",
            "all",
            "enable.idempotence",
            false,
            "metadata.max.age.ms",
            250,
            "batch.size",
            256);
    Duration limit = Duration.ofMinutes(5);
    try (var producer =
        new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
      Set<TopicPartition> sent = new HashSet<>();
      List<Future<?>> writes = new ArrayList<>();
      Await.until(
          "two replicas in sync",
          limit,
          () -> {
            for (String topic : topics) {
              for (PartitionInfo one : producer.partitionsFor(topic)) {
                if (one.inSyncReplicas().length >= 2
                    && sent.add(new TopicPartition(topic, one.partition()))) {
                  writes.add(producer.send(new ProducerRecord<>(topic, one.partition(), "k", "v")));
                }
              }
            }
            return sent.size() == partitions;
          });
      for (Future<?> write : writes) {
        write.get();
      }
      System.out.println(System.currentTimeMillis());
      Await.until(
          "three replicas in sync",
          limit,
          () ->
              topics.stream()
                  .flatMap(topic -> producer.partitionsFor(topic).stream())
                  .allMatch(one -> one.replicas().length == 3 && one.inSyncReplicas().length == 3));
      System.out.println(System.currentTimeMillis());
    }
  }
}
