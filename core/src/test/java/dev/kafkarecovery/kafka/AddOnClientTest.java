package dev.kafkarecovery.kafka;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery;
import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery.Dir;
import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery.RecoveryThread;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo.PartitionLog;
import dev.kafkarecovery.kafka.rpc.GetReplicaLogInfo.TopicLogs;
import dev.kafkarecovery.kafka.rpc.RpcCodes;
import dev.kafkarecovery.node.progress.BrokerAddresses;
import dev.kafkarecovery.node.progress.RecoveryGauges;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What add-ons tell of brokers that do not serve yet, over real sockets. */
final class AddOnClientTest {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private static Broker broker(int id) {
    return new Broker(id, "127.0.0.1", 9092, "", Broker.State.FENCED);
  }

  private static AddOnClient client(String addresses) {
    Properties client = new Properties();
    client.setProperty("bootstrap.servers", "127.0.0.1:9");
    return new AddOnClient(new AddOns(BrokerAddresses.hostPorts("--addon", addresses), client));
  }

  /** The add-on of a broker whose log of partition 0 holds this; 1 is not loaded, 2 is missing. */
  private static FakeBroker addOn(int broker, int error, int epoch, long end, Dir... dirs) {
    var recovery =
        new DescribeLogRecovery.Response(
            0, (short) error, Optional.empty(), broker, 2, 1_000, List.of(dirs));
    return new FakeBroker()
        .on(RpcCodes.DESCRIBE_LOG_RECOVERY, request -> recovery::write)
        .on(
            RpcCodes.GET_REPLICA_LOG_INFO,
            request -> {
              var topic = GetReplicaLogInfo.Request.read(request).topics().get(0);
              List<PartitionLog> logs =
                  List.of(
                      new PartitionLog(0, epoch, -1, end, (short) 0, Optional.empty()),
                      PartitionLog.failed(1, RpcCodes.LOG_NOT_LOADED, Optional.empty()));
              return new GetReplicaLogInfo.Response(0, -1, List.of(new TopicLogs(topic.id(), logs)))
                  ::write;
            });
  }

  @Test
  void log_of_a_starting_broker_is_known_whatever_the_other_add_ons_do() throws Exception {
    try (FakePort five = new FakePort(addOn(5, 0, 4, 2050));
        FakePort mixedUp = new FakePort(addOn(9, 0, 4, 7));
        FakePort silent = new FakePort(FakePort.SILENT)) {
      List<PartitionState> partitions = new ArrayList<>();
      for (int n = 0; n < 3; n++) {
        partitions.add(
            partition("foo", n)
                .alive(1, 40, "4:50")
                .dead(2)
                .dead(3)
                .dead(4)
                .dead(5)
                .dead(6)
                .build());
      }
      Map<Integer, Broker> brokers = new TreeMap<>();
      for (int id = 1; id <= 6; id++) {
        brokers.put(id, broker(id));
      }
      List<MissingEvidence> gaps = new ArrayList<>();
      // Those that are silent come first, and there are more of them than processors.
      List<PartitionState> told =
          client(
                  "%d,5=127.0.0.1:%d,6=127.0.0.1:%d"
                      .formatted(silent.number(), five.number(), mixedUp.number()))
              .addLogs(partitions, brokers, gaps, LIMIT);

      assertThat(told.get(0).log(5))
          .hasValueSatisfying(log -> {
            assertThat(List.of(log.startOffset(), log.endOffset())).containsExactly(40L, 2050L);
            assertThat(log.lastEpoch()).isEqualTo(4);
          });
      assertThat(log(told.get(1)).isUnknown(Reason.RECOVERING)).isTrue();
      assertThat(log(told.get(2)).isUnknown(Reason.NOT_LIVE)).isTrue();
      assertThat(told.get(0).replica(6).get().log().isKnown()).isFalse();
      assertThat(gaps)
          .singleElement()
          .satisfies(
              gap -> assertThat(gap.detail()).endsWith("belongs to broker 9: correct --addon"));
    }
  }

  private static Observed<ReplicaLog> log(PartitionState partition) {
    return partition.replica(5).orElseThrow().log();
  }

  @Test
  void progress_of_all_directories_is_told_and_what_is_not_counted_is_no_zero() throws Exception {
    Dir loading =
        new Dir(
            "/d1",
            false,
            100,
            40,
            9_000,
            4_000,
            List.of(new RecoveryThread(0, 7), new RecoveryThread(1, -1)));
    Dir waiting = new Dir("/d2", false, -1, -1, -1, -1, List.of());
    try (FakePort port = new FakePort(addOn(3, 0, 0, 0, loading, waiting))) {
      RecoveryGauges gauges =
          client("" + port.number()).read(broker(3), LIMIT).asOptional().orElseThrow();
      assertThat(gauges.brokerState()).hasValue(2);
      assertThat(gauges.processStarted()).hasValue(Instant.ofEpochSecond(1));
      assertThat(gauges.logsLoaded()).hasValue(60);
      assertThat(gauges.logDirs())
          .extracting(dir -> dir.logsLeft(), dir -> dir.segmentsLeft())
          .containsExactly(
              tuple(OptionalInt.of(40), OptionalInt.of(7)),
              tuple(OptionalInt.empty(), OptionalInt.empty()));
    }
  }

  @Test
  void add_on_that_tells_nothing_has_its_reason() throws Exception {
    assertThat(why(addOn(3, 31, 0, 0))).contains("denies this user read access");
    assertThat(why(addOn(3, 42, 0, 0))).contains("returned error 42");
    assertThat(why(FakePort.HTTP)).contains("(security.protocol is PLAINTEXT)");
    assertThat(why(FakePort.SILENT)).contains("did not respond within 3 s");
    assertThat(client("" + FakePort.refusing()).read(broker(3), LIMIT).why().get().detail())
        .contains("refuses connections");
  }

  private static String why(FakePort.Listener listener) throws Exception {
    try (FakePort port = new FakePort(listener)) {
      return client("" + port.number()).read(broker(3), LIMIT).why().orElseThrow().detail();
    }
  }
}
