package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.node.progress.RecoveryGauges.LogDir;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * How long one log directory still takes to load: what is left, at the recent rate. All times are
 * seconds of a clock that never goes back.
 */
public final class LoadingRate {
  /** Too little was seen yet for an estimate. */
  public static final Observed<Duration> ESTIMATING =
      Observed.unknown(Reason.RECOVERING, "estimating");

  /** What an early estimate of up to so many minutes is shown as. No step relies on these. */
  private static final NavigableMap<Double, Observed<Duration>> RANGES =
      new TreeMap<>(
          Map.of(
              5.0,
              range("1-10 min"),
              20.0,
              range("2-30 min"),
              60.0,
              range("5-90 min"),
              180.0,
              range("15 min-4 h"),
              Double.POSITIVE_INFINITY,
              range("hours")));

  private static final double WATCHED_FOR_RANGE = 20;

  /** Without any change for so long there is no progress. */
  private static final double STUCK = 300;

  /** Older readings are forgotten. */
  private static final double MEMORY = 1200;

  // The last third of the time gives the rate: the first logs can be smaller than those that wait.
  // With twelve logs its error is about a third.
  private static final double SHORTEST_WINDOW = 5;
  private static final double LONGEST_WINDOW = 300;
  private static final int LOGS_IN_WINDOW = 12;

  /** What a log costs beside its bytes, in bytes: opening its files and indexes takes time too. */
  private static final double BYTES_PER_LOG = 4 << 20;

  private final List<Reading> readings = new ArrayList<>();
  private double changed;
  private double logLoaded;

  private record Reading(double second, LogDir dir) {
    int logs() {
      return dir.logsLeft().orElse(0);
    }

    boolean countsBytes() {
      return dir.bytesLeft().isPresent();
    }

    double workLeft() {
      return countsBytes() ? dir.bytesLeft().orElse(0) + BYTES_PER_LOG * logs() : logs();
    }
  }

  public void add(double second, LogDir dir) {
    Reading last = readings.isEmpty() ? null : readings.get(readings.size() - 1);
    if (last == null || !last.dir().equals(dir)) {
      changed = second;
    }
    if (last == null || last.logs() != dir.logsLeft().orElse(0)) {
      logLoaded = second;
    }
    readings.add(new Reading(second, dir));
    readings.removeIf(reading -> reading.second() < second - MEMORY);
  }

  /** Counted from the newest reading, of which there must be one. */
  public Observed<Duration> timeLeft() {
    Reading last = readings.get(readings.size() - 1);
    double unchanged = last.second() - changed;
    if (last.logs() == 0) {
      return Observed.known(Duration.ZERO);
    }
    String stuck = stuck(unchanged);
    if (!stuck.isEmpty()) {
      return Observed.unknown(Reason.RECOVERING, stuck);
    }
    List<Reading> comparable =
        readings.stream().filter(reading -> reading.countsBytes() == last.countsBytes()).toList();
    Reading first = comparable.get(0);
    int loaded = first.logs() - last.logs();
    double seconds = last.second() - first.second();
    double rate = rate(comparable, last);
    if (loaded < (seconds < 60 ? 3 : 1) || !(rate > 0)) {
      return ESTIMATING;
    }
    // A log counts when it is complete. While the last, large ones are loaded, the rate alone would
    // promise an end soon, again and again: what has taken this long can take as long again.
    double left = Math.max(last.workLeft() / rate, last.second() - logLoaded);
    return unlessGuess(left, seconds);
  }

  /**
   * An estimate counts once a fifth of its time was watched, or three minutes. A JVM starts slowly,
   * so an earlier one is far too long, and invites a needless election. It gives only a wide range.
   */
  public static Observed<Duration> unlessGuess(double secondsLeft, double secondsWatched) {
    if (secondsWatched < Math.min(secondsLeft / 5, 180)) {
      return secondsWatched < WATCHED_FOR_RANGE
          ? ESTIMATING
          : RANGES.ceilingEntry(secondsLeft / 60).getValue();
    }
    return Observed.known(Duration.ofMillis(Math.round(secondsLeft * 1000)));
  }

  private static Observed<Duration> range(String words) {
    return Observed.unknown(Reason.RECOVERING, "maybe " + words);
  }

  /** Whether only a rough range is known of this time. */
  public static boolean rough(Observed<Duration> left) {
    return RANGES.containsValue(left);
  }

  /**
   * Keeps the earlier range in place of the next shorter one, which it overlaps, so that the two do
   * not alternate.
   */
  static BrokerRecovery steadied(BrokerRecovery now, Observed<Duration> earlier) {
    List<Observed<Duration>> ranges = List.copyOf(RANGES.values());
    if (!rough(now.timeLeft()) || ranges.indexOf(earlier) != ranges.indexOf(now.timeLeft()) + 1) {
      return now;
    }
    String detail =
        now.detail()
            .replace(
                now.timeLeft().why().orElseThrow().detail(), earlier.why().orElseThrow().detail());
    return new BrokerRecovery(
        now.broker(),
        now.state(),
        now.logsLeft(),
        now.logsTotal(),
        earlier,
        now.restarts(),
        detail,
        now.start());
  }

  /** Returns the time until both have ended, which is unknown if either is. */
  public static Observed<Duration> slower(Observed<Duration> one, Observed<Duration> other) {
    if (rough(one) && other.isKnown()) {
      return withinRange(other, one);
    }
    if (rough(other) && one.isKnown()) {
      return withinRange(one, other);
    }
    for (Observed<Duration> range : RANGES.values()) {
      if (range.equals(one) || range.equals(other)) {
        return range.equals(one) ? other : one;
      }
    }
    return one.flatMap(first -> other.map(second -> first.compareTo(second) > 0 ? first : second));
  }

  private static Observed<Duration> withinRange(
      Observed<Duration> known, Observed<Duration> range) {
    double minutes = known.asOptional().orElseThrow().toSeconds() / 60.0;
    return slower(RANGES.ceilingEntry(minutes).getValue(), range);
  }

  /** Such as {@code no progress for 5 min}; empty if it is too early to say so. */
  public static String stuck(double unchangedSeconds) {
    return unchangedSeconds < STUCK
        ? ""
        : "no progress for %d min".formatted((int) unchangedSeconds / 60);
  }

  private static double rate(List<Reading> readings, Reading last) {
    Reading from = readings.get(0);
    double third = (last.second() - from.second()) / 3;
    double window = Math.min(LONGEST_WINDOW, Math.max(SHORTEST_WINDOW, third));
    for (Reading reading : readings) {
      if (last.second() - reading.second() >= window
          && reading.logs() - last.logs() >= LOGS_IN_WINDOW) {
        from = reading;
      }
    }
    double seconds = last.second() - from.second();
    return seconds > 0 ? (from.workLeft() - last.workLeft()) / seconds : 0;
  }
}
