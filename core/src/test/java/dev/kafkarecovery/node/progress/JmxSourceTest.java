package dev.kafkarecovery.node.progress;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Real RMI to a JMX port in this JVM. */
final class JmxSourceTest {
  @AutoClose private final JmxPort jmx = new JmxPort();

  JmxSourceTest() throws Exception {}

  private RecoveryGauges read() {
    Observed<RecoveryGauges> answer =
        new JmxSource("{host}:" + jmx.port, "", "", false)
            .read(Reports.broker(1, Broker.State.FENCED), Duration.ofSeconds(5));
    return answer.asOptional().orElseThrow(() -> new AssertionError(answer));
  }

  @Test
  void a_recovering_broker_is_read_whole() throws Exception {
    jmx.brokerState(2)
        .logManager("remainingLogsToRecover,dir=\"/data 1\"", 120)
        .logManager("remainingLogsToRecover,dir=\"/data2\"", 0)
        .logManager("remainingSegmentsToRecover,dir=\"/data 1\",threadNum=0", 3)
        .logManager("remainingSegmentsToRecover,dir=\"/data 1\",threadNum=1", 2)
        .logManager("remainingSegmentsToRecover,dir=\"/data 1\",threadNum=2", null)
        .logManager("remainingBytesToRecovery,dir=\"/data 1\"", 5_000_000_000L)
        .logManager("LogDirectoryOffline,logDirectory=\"/data 1\"", 0)
        .logManager("LogDirectoryOffline,logDirectory=\"/data2\"", 1)
        .set("kafka.log:type=Log,name=LogEndOffset,topic=orders,partition=0", 100L)
        .set("kafka.log:type=Log,name=LogEndOffset,topic=orders,partition=1", 100L)
        .set("kafka.log:type=Log,name=LogEndOffset,topic=__cluster_metadata,partition=0", 100L);

    RecoveryGauges seen = read();

    assertThat(seen.brokerState()).hasValue(2);
    assertThat(seen.processStarted()).contains(Reports.STARTED);
    assertThat(seen.logsLoaded()).hasValue(2);
    assertThat(seen.logDirs())
        .containsExactly(
            Reports.dir("/data 1", 120, OptionalInt.of(5), OptionalLong.of(5_000_000_000L)),
            Reports.offline("/data2"));
  }

  @Test
  void the_add_ons_count_is_used_where_kafka_has_none_and_its_zero_is_not() throws Exception {
    jmx.brokerState(2).logManager("remainingLogsToRecovery", 40);
    assertThat(read().logDirs()).containsExactly(Reports.dir("", 40));

    jmx.logManager("remainingLogsToRecovery", 0);
    assertThat(read().logDirs()).isEmpty();

    jmx.logManager("remainingLogsToRecovery", 41)
        .logManager("remainingLogsToRecover,dir=\"/a\"", 39);
    assertThat(read().logDirs()).containsExactly(Reports.dir("/a", 39));
  }
}
