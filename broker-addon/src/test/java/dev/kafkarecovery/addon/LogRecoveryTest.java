package dev.kafkarecovery.addon;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logs and bytes that are left, in every state of a broker. */
final class LogRecoveryTest {
  @TempDir private Path temp;
  private final FakeBroker broker = new FakeBroker();
  private final LogRecovery recovery = new LogRecovery(new BrokerBeans(broker.server()));
  private Path dir;
  private Set<String> dirs;

  @BeforeEach
  void two_logs() throws Exception {
    dir = Files.createDirectories(temp.resolve("logs"));
    dirs = Set.of(dir.toString());
    broker.dir(dir, false);
    Uuid id = Uuid.randomUuid();
    Path flushed = FakeBroker.replica(dir, id, "orders-0");
    FakeBroker.segment(flushed, 0, 1_000);
    FakeBroker.segment(flushed, 10, 200);
    FakeBroker.segment(flushed, 20, 70);
    FakeBroker.segment(FakeBroker.replica(dir, id, "orders-1"), 0, 500);
    Files.writeString(dir.resolve("recovery-point-offset-checkpoint"), "0\n1\norders 0 15\n");
    Files.writeString(dir.resolve("meta.properties"), "cluster.id=abc\nnode.id=7\n");
  }

  @Test
  void nothing_is_left_before_loading_and_on_a_broker_that_serves() throws Exception {
    assertThat(recovery.look()).as("look again").isTrue();
    assertThat(recovery.remainingLogs()).isZero();
    assertThat(recovery.remainingBytes(dirs)).isZero();

    broker.state(3);
    broker.gauge(FakeBroker.remainingLogs(dir), 2);
    assertThat(recovery.look()).as("serving").isFalse();
    assertThat(recovery.remainingLogs()).as("a gauge that was left behind").isZero();
    assertThat(recovery.describe().dirs().get(0).remainingLogs()).isEqualTo(-1);
    assertThat(recovery.describe().brokerId()).isEqualTo(7);
    assertThat(recovery.clusterId()).hasValue("abc");
  }

  @Test
  void segments_from_the_recovery_point_on_are_left_until_their_log_is_loaded() throws Exception {
    broker.state(1);
    broker.gauge(FakeBroker.remainingLogs(dir), 2);
    assertThat(recovery.remainingBytes(dirs)).as("not counted yet").isNull();
    recovery.look();
    assertThat(recovery.remainingLogs()).isEqualTo(2);
    assertThat(recovery.remainingBytes(dirs)).isEqualTo(200 + 70 + 500);

    broker.loaded("orders-0", 21);
    broker.gauge(FakeBroker.remainingLogs(dir), 1);
    assertThat(recovery.remainingBytes(dirs)).isEqualTo(500);
    assertThat(recovery.describe().dirs())
        .containsExactly(
            new DescribeLogRecovery.Dir(dir.toString(), false, 2, 1, 770, 500, List.of()));

    broker.remove(FakeBroker.remainingLogs(dir));
    assertThat(recovery.remainingBytes(dirs)).as("loaded").isZero();
  }

  @Test
  void after_a_clean_stop_logs_are_loaded_and_no_bytes_recovered() throws Exception {
    Path mark = Files.createFile(dir.resolve(".kafka_cleanshutdown"));
    recovery.look();
    Files.delete(mark);
    broker.gauge(FakeBroker.remainingLogs(dir), 2);
    recovery.look();
    assertThat(recovery.remainingLogs()).isEqualTo(2);
    assertThat(recovery.remainingBytes(dirs)).isZero();
  }

  @Test
  void nobody_waits_for_a_directory_that_is_offline() throws Exception {
    Path second = Files.createDirectories(temp.resolve("second"));
    broker.dir(second, true);
    broker.gauge(FakeBroker.remainingLogs(second), 5);
    broker.gauge(FakeBroker.remainingLogs(dir), 2);
    assertThat(recovery.remainingLogs()).isEqualTo(2);
    assertThat(recovery.describe().dirs())
        .filteredOn(DescribeLogRecovery.Dir::offline)
        .extracting(DescribeLogRecovery.Dir::remainingLogs)
        .containsExactly(-1);
  }

  @Test
  void the_metrics_are_gauges_that_go_when_they_are_closed() throws Exception {
    MBeanServer server = broker.server();
    ObjectName logs = new ObjectName("kafka.log:type=LogManager,name=remainingLogsToRecovery");
    ObjectName bytes = new ObjectName("kafka.log:type=LogManager,name=remainingBytesToRecovery");
    broker.gauge(FakeBroker.remainingLogs(dir), 2);
    AddOnMetrics gauges = AddOnMetrics.register(server, recovery, dirs);
    assertThat(server.getAttribute(logs, "Value")).isEqualTo(2L);
    assertThat(server.getAttribute(bytes, "Value")).as("not counted yet").isNull();
    assertThat(server.queryNames(new ObjectName(bytes + ",dir=*"), null)).hasSize(1);
    gauges.close();
    assertThat(server.isRegistered(logs)).isFalse();
    assertThat(server.queryNames(new ObjectName(bytes + ",*"), null)).isEmpty();
  }
}
