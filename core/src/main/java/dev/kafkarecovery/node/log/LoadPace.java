package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.node.progress.LoadingRate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * How fast a directory is loaded, by its log alone. Each recovered segment and each finished log is
 * a step. Steps are frequent enough to give the present speed, and all logs so far give the steps
 * per log.
 */
final class LoadPace {
  private static final double SHORTEST_WINDOW = 5;
  private static final double LONGEST_WINDOW = 300;
  private static final int STEPS_IN_WINDOW = 200;

  /** In seconds. Thousands of steps can be made in one. */
  private static final double MARK_EVERY = 0.5;

  private record Mark(double second, long steps) {}

  private final List<Mark> marks = new ArrayList<>();
  private long steps;
  private int logs;
  private Mark lastLog;
  private double lastStep;

  LoadPace(double second) {
    lastLog = new Mark(second, 0);
    lastStep = second;
    marks.add(lastLog);
  }

  void segment(double second) {
    steps++;
    lastStep = second;
    double since = second - marks.get(marks.size() - 1).second();
    if (since >= MARK_EVERY) {
      marks.add(new Mark(second, steps));
    } else if (since <= 0) {
      // A log without times gives all its earlier lines at once, and they show no speed.
      marks.set(marks.size() - 1, new Mark(second, steps));
    }
  }

  void log(double second) {
    segment(second);
    logs++;
    lastLog = new Mark(second, steps);
  }

  Observed<Duration> timeLeft(int logsLeft, double now) {
    String stuck = LoadingRate.stuck(now - lastStep);
    double seconds = now - marks.get(0).second();
    if (!stuck.isEmpty() || logs < (seconds < 60 ? 3 : 1) || steps == marks.get(0).steps()) {
      return stuck.isEmpty()
          ? LoadingRate.ESTIMATING
          : Observed.unknown(Observed.Reason.RECOVERING, stuck);
    }
    double window = Math.min(LONGEST_WINDOW, Math.max(SHORTEST_WINDOW, seconds / 4));
    Mark from = marks.get(0);
    for (Mark mark : marks) {
      if (now - mark.second() >= window && steps - mark.steps() >= STEPS_IN_WINDOW) {
        from = mark;
      }
    }
    double perLog = (double) lastLog.steps() / logs;
    double left = logsLeft * perLog - Math.min((double) (steps - lastLog.steps()), perLog);
    // While the last, large logs are loaded, what has taken this long can take as long again.
    double atThisSpeed = left * (now - from.second()) / (steps - from.steps());
    return LoadingRate.unlessGuess(Math.max(atThisSpeed, now - lastLog.second()), seconds);
  }
}
