package dev.kafkarecovery.addon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo.PartitionLog;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo.TopicLogs;
import dev.kafkarecovery.lab.Expected.ExpectedPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.SecuredAccess;
import dev.kafkarecovery.lab.incident.Scenario;
import dev.kafkarecovery.node.progress.RecoveryGauges;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The add-on attached to the running brokers of a secured cluster. Logins to the broker and to the
 * add-on are SASL of two different Kafkas in one JVM.
 */
@ParameterizedClass
@ValueSource(strings = "4.4.0")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LiveBrokerIT {
  private static final List<Integer> ALIVE = List.of(1, 2);

  @Parameter String kafkaVersion;
  private final Map<Integer, Integer> ports = new TreeMap<>();
  private final List<ExpectedPartition> electable = new ArrayList<>();
  private Lab lab;
  private Properties oncall;
  private Path config;

  @BeforeParameterizedClassInvocation
  void start() throws Exception {
    LabSpec spec = LabSpec.defaults().withKafkaVersion(kafkaVersion).withSecured(true);
    lab = Lab.start(spec, Scenario.LOST_ISR, line -> {});
    electable.clear();
    lab.expected().partitions().stream()
        .filter(partition -> partition.expectedLeader() != null)
        .forEach(electable::add);
    SecuredAccess access = lab.secured().orElseThrow();
    String login = Files.readString(access.clientProperties("oncall"));
    Path client = lab.dir().resolve("elect.properties");
    Files.writeString(client, login + "bootstrap.servers=" + access.servers());
    oncall = Rig.properties(Files.readString(client));
    config = lab.dir().resolve("addon.properties");
    Files.writeString(
        config,
        """
        listeners=SASL_SSL://127.0.0.1:0
        sasl.enabled.mechanisms=SCRAM-SHA-512
        listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=\
          org.apache.kafka.common.security.scram.ScramLoginModule required;
        addon.scram.password.oncall=%s
        addon.elect.principals=User:oncall
        addon.client.config=%s
        addon.journal=%s
        """
                .formatted(
                    access.password("oncall"), client, lab.dir().resolve("addon-journal.jsonl"))
            + login.replaceAll("(?m)^sasl.*", "").replace("client.p12", "broker.p12"));
  }

  @AfterParameterizedClassInvocation
  void stop() {
    if (lab != null) {
      lab.close();
    }
  }

  private long pid(int broker) {
    return lab.pid(broker).orElseThrow();
  }

  private TestClient client(int broker) throws Exception {
    return new TestClient(ports.get(broker), oncall);
  }

  /** What is offline, over new connections that log in to the brokers. */
  private ClusterSnapshot snapshot() throws InterruptedException {
    try (KafkaCluster cluster = KafkaCluster.open(oncall, Optional.empty(), Clock.systemUTC())) {
      return cluster.snapshot(Targets.ALL_OFFLINE, Duration.ofSeconds(30));
    }
  }

  @Test
  @Order(1)
  void attaching_says_where_it_listens_and_twice_is_refused() throws Exception {
    for (int broker : ALIVE) {
      Shell.Result result = Shell.addOn("attach", pid(broker), "--config", config);
      assertThat(result.status()).as(result.text()).isZero();
      ports.put(broker, result.port());
      assertThat(Shell.addOn("status", pid(broker)).port()).isEqualTo(result.port());
    }
    Shell.Result again = Shell.addOn("attach", pid(1));
    assertThat(again.status()).isEqualTo(1);
    assertThat(again.text()).contains("detach it first");
  }

  @Test
  @Order(2)
  void it_tells_of_every_replica_what_the_broker_itself_tells() throws Exception {
    List<PartitionState> partitions = snapshot().partitions();
    Map<String, String> told = new TreeMap<>();
    Map<String, String> plain = new TreeMap<>();
    for (int broker : ALIVE) {
      Map<Uuid, List<Integer>> wanted = new HashMap<>();
      for (PartitionState partition : partitions) {
        if (partition.replica(broker).isPresent()) {
          ReplicaLog log = partition.log(broker).orElseThrow();
          int number = partition.id().partition();
          plain.put(
              broker + " " + partition.topicId() + " " + number,
              log.endOffset() + " epoch " + log.lastEpoch());
          wanted
              .computeIfAbsent(Uuid.fromString(partition.topicId()), id -> new ArrayList<>())
              .add(number);
        }
      }
      try (TestClient client = client(broker)) {
        for (TopicLogs topic : client.logs(wanted).topics()) {
          for (PartitionLog log : topic.partitions()) {
            told.put(
                broker + " " + topic.topicId() + " " + log.partition(),
                log.logEndOffset() + " epoch " + log.lastWrittenLeaderEpoch());
          }
        }
      }
    }
    assertThat(plain).hasSizeGreaterThan(60);
    assertThat(told).isEqualTo(plain);
  }

  @Test
  @Order(3)
  void a_broker_that_serves_recovers_nothing() throws Exception {
    RecoveryGauges gauges = Rig.gauges(1, ports.get(1), oncall).asOptional().orElseThrow();
    assertThat(gauges.brokerState()).hasValue(3);
    assertThat(gauges.logDirs())
        .extracting(dir -> dir.path() + " " + dir.offline() + " " + dir.logsLeft())
        .containsExactly(lab.logDirs(1).get(0) + " false " + OptionalInt.empty());
    assertThat(Rig.gauges(2, ports.get(1), oncall).why().orElseThrow().detail())
        .contains("belongs to broker 1");
  }

  @Test
  @Order(4)
  void designated_leaders_are_elected_and_unsafe_ones_refused() throws Exception {
    try (TestClient client = client(1)) {
      Map<String, Errors> refused = client.elect(wanted(electable, partition -> 4));
      assertThat(refused).hasSizeGreaterThan(40).containsEntry("", Errors.NONE);
      refused.remove("");
      assertThat(refused.values())
          .containsOnly(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE, Errors.INVALID_REPLICA_ASSIGNMENT);

      Map<String, Errors> elected =
          client.elect(wanted(electable.subList(1, electable.size()), LiveBrokerIT::leader));
      assertThat(elected).hasSizeGreaterThan(40);
      assertThat(elected.values()).containsOnly(Errors.NONE);
      assertThat(lab.dir().resolve("addon-journal.jsonl"))
          .content()
          .contains("election-sent", "run-ended");
    }
    try (TestClient client = client(1)) {
      client.send(TestClient.election(wanted(electable.subList(0, 1), LiveBrokerIT::leader)));
    }
    String last = electable.get(0).topic() + "-" + electable.get(0).partition();
    long end = System.nanoTime() + 30_000_000_000L;
    while (snapshot().partitions().stream().anyMatch(one -> one.id().toString().equals(last))) {
      assertThat(System.nanoTime()).as("it is finished without the caller").isLessThan(end);
      Thread.sleep(200);
    }
    assertThat(snapshot().partitions())
        .hasSize(lab.expected().partitions().size() - electable.size());
  }

  private static int leader(ExpectedPartition partition) {
    return Optional.ofNullable(partition.expectedLeader()).orElseThrow();
  }

  private static Map<String, Map<Integer, Integer>> wanted(
      List<ExpectedPartition> partitions, ToIntFunction<ExpectedPartition> leader) {
    Map<String, Map<Integer, Integer>> wanted = new TreeMap<>();
    partitions.forEach(partition ->
        wanted
            .computeIfAbsent(partition.topic(), topic -> new TreeMap<>())
            .put(partition.partition(), leader.applyAsInt(partition)));
    return wanted;
  }

  @Test
  @Order(5)
  void detaching_leaves_the_broker_serving_and_nothing_of_the_add_on() throws Exception {
    for (int broker : ALIVE) {
      assertThat(Shell.jcmd(pid(broker), "Thread.print")).contains("kafka-recovery-addon");
      Shell.Result result = Shell.addOn("detach", pid(broker));
      assertThat(result.status()).as(result.text()).isZero();
      assertThat(Shell.jcmd(pid(broker), "Thread.print"))
          .contains("kafka-request-handler")
          .doesNotContain("kafka-recovery-addon");
      assertThat(Shell.addOn("status", pid(broker)).text()).contains("has no add-on");
    }
    // Broker 1 elected: the JDK keeps classes of that for a while, by soft references.
    assertThat(classLoaders(2)).contains("\"app\"").doesNotContain("URLClassLoader");
    assertThat(snapshot().totalPartitions()).isGreaterThan(40);
  }

  @Test
  @Order(6)
  void it_can_be_attached_again_and_is_not_with_settings_that_cannot_be_used() throws Exception {
    for (int round = 0; round < 3; round++) {
      assertThat(Shell.addOn("attach", pid(2), "--config", config).status()).isZero();
      assertThat(Shell.addOn("detach", pid(2)).status()).isZero();
    }
    Path wrong = Files.writeString(lab.dir().resolve("wrong"), "listeners=PLAINTEXT://0.0.0.0:0\n");
    Shell.Result result = Shell.addOn("attach", pid(2), "--config", wrong);
    assertThat(result.status()).isEqualTo(1);
    assertThat(result.text()).contains("would answer anybody");
    assertThat(Shell.jcmd(pid(2), "Thread.print")).doesNotContain("kafka-recovery-addon");
    assertThat(classLoaders(2)).doesNotContain("URLClassLoader");
  }

  private String classLoaders(int broker) throws Exception {
    Shell.jcmd(pid(broker), "GC.run");
    return Shell.jcmd(pid(broker), "VM.classloaders");
  }
}
