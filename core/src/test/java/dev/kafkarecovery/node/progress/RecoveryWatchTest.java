package dev.kafkarecovery.node.progress;

import static dev.kafkarecovery.node.progress.Reports.dir;
import static dev.kafkarecovery.node.progress.Reports.gauges;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class RecoveryWatchTest {
  private static final Duration LIMIT = Duration.ofSeconds(10);

  @AutoClose private final Ports ports = new Ports();

  /** Its listener fails, which must not end the watch. */
  private static RecoveryWatch watch(int brokers, RecoverySource... sources) {
    RecoveryWatch watch =
        new RecoveryWatch(
            List.of(sources),
            BrokerDetailsSource.NONE,
            Duration.ofMillis(300),
            Duration.ofSeconds(1),
            recoveries -> {
              throw new IllegalStateException();
            });
    watch.watch(
        IntStream.rangeClosed(1, brokers)
            .mapToObj(id -> Reports.broker(id, Broker.State.FENCED))
            .toList());
    return watch;
  }

  private static void assertUnknown(BrokerRecovery seen, String detail) {
    assertThat(seen.detail()).contains(detail).doesNotContain("s3cret");
    assertThat(seen.state()).isEqualTo(State.UNKNOWN);
    assertThat(seen.logsLeft()).isEmpty();
    assertThat(seen.timeLeft().isKnown()).isFalse();
  }

  private static void await(RecoveryWatch watch, State state) throws InterruptedException {
    assertThat(watch.await(seen -> seen.state() == state, LIMIT).get(1).state()).isEqualTo(state);
  }

  @Test
  void sick_brokers_keep_their_reasons() throws Exception {
    try (JmxPort noBroker = new JmxPort();
        JmxPort fine = new JmxPort()) {
      fine.brokerState(2).logManager("remainingLogsToRecover,dir=\"/a\"", 12);
      String addresses =
          "1=%d,2=%d,3=%d,4=%d,5=%d"
              .formatted(
                  fine.port,
                  ports.answering("", 0),
                  ports.answering("HTTP/1.1 400 Bad Request\r\n\r\n", 1),
                  ports.refusing(),
                  noBroker.port);
      try (RecoveryWatch watch = watch(6, new JmxSource(addresses, "", "", false))) {
        Map<Integer, BrokerRecovery> seen =
            watch.await(one -> one.broker() == 2 || !one.detail().startsWith("no response"), LIMIT);
        assertThat(seen.get(1).logsLeft()).hasValue(12);
        assertUnknown(seen.get(2), "no response");
        assertUnknown(seen.get(3), "does not speak JMX");
        assertUnknown(seen.get(4), "refuses connections");
        assertUnknown(seen.get(5), "Kafka before 3.3");
        assertUnknown(seen.get(6), "not listed in --jmx");
      }
    }
  }

  @Test
  void a_recovery_is_followed_from_start_to_end_over_jmx() throws Exception {
    try (JmxPort jmx = new JmxPort();
        RecoveryWatch watch = watch(1, new JmxSource("" + jmx.port, "", "", false))) {
      jmx.brokerState(1);
      await(watch, State.STARTING);
      jmx.brokerState(2).logManager("remainingLogsToRecover,dir=\"/a\"", 1800);
      await(watch, State.RECOVERING);
      jmx.remove("kafka.log:type=LogManager,name=remainingLogsToRecover,dir=\"/a\"");
      await(watch, State.LOADED);
      jmx.brokerState(3);
      watch.watch(List.of(Reports.broker(1, Broker.State.LIVE)));
      await(watch, State.SERVING);
    }
  }

  @Test
  void a_broker_that_hangs_for_ever_has_one_request_and_holds_nobody_up() throws Exception {
    CountDownLatch release = new CountDownLatch(1);
    Map<Integer, Integer> requests = new ConcurrentHashMap<>();
    RecoverySource source =
        (broker, limit) -> {
          requests.merge(broker.id(), 1, Integer::sum);
          switch (broker.id()) {
            case 1 -> release.await();
            case 2 -> throw new IllegalStateException("password=s3cret");
            case 3 -> throw new OutOfMemoryError("Requested array size exceeds VM limit");
            default -> {}
          }
          return Observed.known(gauges(dir("/a", 10)));
        };
    try (RecoveryWatch watch = watch(4, source)) {
      Map<Integer, BrokerRecovery> seen =
          watch.await(one -> one.broker() != 1 || one.detail().matches(".* [3-9] s"), LIMIT);
      assertUnknown(seen.get(1), "no response within ");
      assertUnknown(seen.get(2), "unexpected IllegalStateException");
      assertUnknown(seen.get(3), "unexpected OutOfMemoryError");
      assertThat(seen.get(4).state()).isEqualTo(State.RECOVERING);
      assertThat(requests).containsEntry(1, 1);
      assertThat(requests.get(4)).isGreaterThan(1);

      release.countDown();
      watch.watch(List.of(Reports.broker(1, Broker.State.FENCED)));
      await(watch, State.RECOVERING);
    }
  }

  @Test
  void the_second_source_is_asked_where_the_first_does_not_tell() throws Exception {
    Observed<RecoveryGauges> known = Observed.known(gauges(dir("/a", 10)));
    Observed<RecoveryGauges> notNamed = Observed.unknown(Reason.NOT_REQUESTED, "not listed");
    Observed<RecoveryGauges> refuses = Observed.unknown(Reason.UNREACHABLE, "refuses");
    List<Observed<RecoveryGauges>> addOns = List.of(known, notNamed, refuses, refuses);
    List<Observed<RecoveryGauges>> jmxPorts = List.of(refuses, refuses, known, refuses);
    RecoverySource addOn = (broker, limit) -> addOns.get(broker.id() - 1);
    RecoverySource jmx = (broker, limit) -> jmxPorts.get(broker.id() - 1);
    try (RecoveryWatch watch = watch(4, addOn, jmx)) {
      Map<Integer, BrokerRecovery> seen = watch.await(any -> true, LIMIT);
      assertThat(seen.get(1).logsLeft()).hasValue(10);
      assertThat(seen.get(2).detail()).isEqualTo("refuses");
      assertThat(seen.get(3).logsLeft()).hasValue(10);
      assertThat(seen.get(4).detail()).isEqualTo("refuses; refuses");
    }
    try (RecoveryWatch watch = watch(1)) {
      assertUnknown(watch.await(any -> true, LIMIT).get(1), "use --addon, --jmx or --metrics-url");
    }
  }

  @Test
  void broker_whose_first_answer_is_outstanding_is_not_taken_for_down() throws Exception {
    Duration hour = Duration.ofHours(1);
    RecoverySource silent =
        (broker, limit) -> {
          Thread.sleep(hour.toMillis());
          return Observed.unknown(Reason.UNREACHABLE, "");
        };
    try (RecoveryWatch watch =
        new RecoveryWatch(List.of(silent), BrokerDetailsSource.NONE, hour, hour, known -> {})) {
      watch.watch(List.of(new Broker(3, "", 0, "", Broker.State.FENCED)));
      assertThat(watch.awaitAll(any -> true, Duration.ZERO).values())
          .singleElement()
          .matches(BrokerRecovery::sourceFailed);
    }
  }
}
