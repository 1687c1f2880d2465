package dev.kafkarecovery.node.progress;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

/** How good the time left is in simulated recoveries. */
final class TimeLeftPropertyTest {
  /**
   * The share of readings from a third of the way on whose time left is right within a factor of 2.
   *
   * @param sizes seconds that each log takes; threads take them in this order, one at a time
   */
  private static double good(List<Double> sizes, int threads, boolean countsBytes) {
    PriorityQueue<Double> free = new PriorityQueue<>(Collections.nCopies(threads, 0.0));
    List<double[]> logs = new ArrayList<>();
    for (double size : sizes) {
      double end = free.remove() + size;
      free.add(end);
      logs.add(new double[] {end, size});
    }
    double total = Collections.max(free);
    LogRecoveryHistory history = new LogRecoveryHistory();
    double good = 0;
    double all = 0;
    for (double now = 0; now < total - 5; now += Math.max(1, total / 200)) {
      double second = now;
      List<double[]> left = logs.stream().filter(log -> log[0] > second).toList();
      long bytes = (long) left.stream().mapToDouble(log -> log[1] * (100 << 20)).sum();
      OptionalLong known = countsBytes ? OptionalLong.of(bytes) : OptionalLong.empty();
      RecoveryGauges gauges =
          Reports.gauges(Reports.dir("/a", left.size(), OptionalInt.empty(), known));
      BrokerRecovery seen =
          history.add(Reports.broker(1, Broker.State.FENCED), Observed.known(gauges), now);
      if (now >= total / 3) {
        double seconds = seen.timeLeft().asOptional().orElse(Duration.ZERO).toMillis() / 1000.0;
        good += Math.abs(Math.log(seconds / (total - now))) <= Math.log(2) ? 1 : 0;
        all++;
      }
    }
    return all == 0 ? 1 : good / all;
  }

  @Property(tries = 50)
  void logs_of_equal_size(
      @ForAll @IntRange(min = 40, max = 2000) int logs,
      @ForAll @IntRange(min = 1, max = 8) int threads) {
    assertThat(good(Collections.nCopies(logs, 0.2), threads, false)).isEqualTo(1);
  }

  @Property(tries = 50)
  void small_and_large_logs_apart_need_the_bytes(
      @ForAll @IntRange(min = 50, max = 200) int small,
      @ForAll @IntRange(min = 50, max = 200) int large,
      @ForAll @IntRange(min = 1, max = 2) int threads) {
    List<Double> sizes = new ArrayList<>(Collections.nCopies(small, 0.05));
    sizes.addAll(Collections.nCopies(large, 1.0));
    assertThat(good(sizes, threads, false)).isGreaterThan(0.6);
    assertThat(good(sizes, threads, true)).isGreaterThan(0.95);
    Collections.shuffle(sizes);
    assertThat(good(sizes, threads, true)).isGreaterThan(0.9);
    Collections.sort(sizes, Collections.reverseOrder());
    assertThat(good(sizes, threads, true)).isGreaterThan(0.95);
  }
}
