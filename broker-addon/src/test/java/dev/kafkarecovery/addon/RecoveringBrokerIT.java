package dev.kafkarecovery.addon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.kafka.AddOns;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Expected.ExpectedPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.SecuredAccess;
import dev.kafkarecovery.lab.incident.Scenario;
import dev.kafkarecovery.node.progress.RecoveryGauges;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import javax.management.ObjectName;
import javax.management.remote.JMXConnector;
import javax.management.remote.JMXConnectorFactory;
import javax.management.remote.JMXServiceURL;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A broker that recovers its logs serves nothing. Its add-on, there from the start, does. The
 * brokers ask for logins, as in {@link LiveBrokerIT}.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RecoveringBrokerIT {
  private static final int RECOVERING = 3;

  /** One part in so many of the time the broker runs, so that it recovers for half a minute. */
  private static final int SLOWNESS = 5;

  private static final int LOOKS = 3;

  @ParameterizedTest
  @ValueSource(strings = "3.9.2")
  void loaded_logs_and_progress_are_told_while_the_broker_recovers(String kafkaVersion)
      throws Exception {
    LabSpec spec =
        LabSpec.defaults().withKafkaVersion(kafkaVersion).withAddOn(true).withSecured(true);
    try (Lab lab = Lab.start(spec, Scenario.SLOW_RECOVERY, line -> {})) {
      lab.releaseBroker(RECOVERING);
      lab.slowBroker(RECOVERING, SLOWNESS);
      assertThat(metric(lab, "remainingLogsToRecovery")).isPositive();
      int port = lab.addOnPort(RECOVERING);
      Properties plain = Rig.properties("bootstrap.servers=" + lab.bootstrapServers());
      AddOns addOn = Rig.addOns(RECOVERING, port, plain);
      assertThat(ends(snapshot(lab, Optional.empty()))).as("without add-on").isEmpty();

      Map<String, Long> truth = truth(lab);
      Map<String, Long> ends = Map.of();
      int last = Integer.MAX_VALUE;
      boolean bytes = false;
      for (int n = 0; n < LOOKS && lab.isSlowed(RECOVERING); n++) {
        ClusterSnapshot snapshot = snapshot(lab, Optional.of(addOn));
        assertThat(snapshot.gaps()).isEmpty();
        Map<String, Long> now = ends(snapshot);
        assertThat(now).as("no log is forgotten").containsAllEntriesOf(ends);
        assertThat(truth).containsAllEntriesOf(now);
        ends = now;
        RecoveryGauges gauges = Rig.gauges(RECOVERING, port, plain).asOptional().orElseThrow();
        int left = gauges.logDirs().stream().mapToInt(dir -> dir.logsLeft().orElse(0)).sum();
        if (left > 0) {
          assertThat(left).isLessThanOrEqualTo(last);
          last = left;
          bytes |= gauges.logDirs().stream().anyMatch(dir -> dir.bytesLeft().orElse(0) > 0);
        }
      }
      assertThat(last).as("it was seen to recover").isLessThan(Integer.MAX_VALUE);
      assertThat(bytes).as("bytes were counted").isTrue();
      assertThat(ends).as("logs that were loaded when others were not").isNotEmpty();

      lab.releaseBroker(RECOVERING);
      lab.awaitServing(RECOVERING);
      assertThat(metric(lab, "remainingLogsToRecovery")).isZero();
      assertThat(metric(lab, "remainingBytesToRecovery")).isZero();
      assertThat(snapshot(lab, Optional.empty()).brokers())
          .as("logins to brokers that started with the add-on")
          .filteredOn(Broker::live)
          .hasSize(3);
    }
  }

  /** What is offline, by new connections that log in to the brokers. */
  private static ClusterSnapshot snapshot(Lab lab, Optional<AddOns> addOns) throws Exception {
    SecuredAccess access = lab.secured().orElseThrow();
    Properties oncall =
        Rig.properties(
            Files.readString(access.clientProperties("oncall")),
            "bootstrap.servers=" + access.servers());
    try (KafkaCluster cluster = KafkaCluster.open(oncall, addOns, Clock.systemUTC())) {
      return cluster.snapshot(Targets.ALL_OFFLINE, Duration.ofSeconds(30));
    }
  }

  /** The known log ends of the recovering broker. The other logs are not loaded yet. */
  private static Map<String, Long> ends(ClusterSnapshot snapshot) {
    Map<String, Long> ends = new HashMap<>();
    for (PartitionState partition : snapshot.partitions()) {
      partition
          .replica(RECOVERING)
          .ifPresent(replica -> {
            assertThat(replica.online()).isFalse();
            Optional<ReplicaLog> log = replica.log().asOptional();
            log.ifPresent(known -> ends.put(partition.id().toString(), known.endOffset()));
            assertThat(
                    log.isPresent()
                        || replica.log().isUnknown(Reason.RECOVERING)
                        || replica.log().isUnknown(Reason.NOT_LIVE))
                .as("%s", replica)
                .isTrue();
          });
    }
    return ends;
  }

  /** Where the logs of the recovering broker really end. */
  private static Map<String, Long> truth(Lab lab) {
    Map<String, Long> truth = new HashMap<>();
    for (ExpectedPartition partition : lab.expected().partitions()) {
      lab.replicaLog(RECOVERING, partition.topic(), partition.partition())
          .ifPresent(log ->
              truth.put(partition.topic() + "-" + partition.partition(), log.logEndOffset()));
    }
    assertThat(truth).hasSizeGreaterThan(20);
    return truth;
  }

  /** A metric of the add-on, read from the broker's JMX. */
  @SuppressWarnings("BanJNDI")
  private static long metric(Lab lab, String name) throws Exception {
    String url = "service:jmx:rmi:///jndi/rmi://127.0.0.1:%d/jmxrmi";
    try (JMXConnector jmx =
        JMXConnectorFactory.connect(new JMXServiceURL(url.formatted(lab.jmxPort(RECOVERING))))) {
      ObjectName gauge = new ObjectName("kafka.log:type=LogManager,name=" + name);
      return ((Number) jmx.getMBeanServerConnection().getAttribute(gauge, "Value")).longValue();
    }
  }
}
