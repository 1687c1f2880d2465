package dev.kafkarecovery.node.log;

import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.log.BrokerRun.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The processes in a broker's log, and its clock: which process wrote a line, and when. */
final class RunTimeline {
  private static final int RUNS_KEPT = 50;

  private final List<BrokerRun> runs = new ArrayList<>();
  private double second;
  private Optional<LogTime> time = Optional.empty();

  /** The last line with a possible time, which is parsed only when it is needed. */
  private String untimed = "";

  /** Oldest first. */
  List<BrokerRun> all() {
    return runs;
  }

  boolean isEmpty() {
    return runs.isEmpty();
  }

  Optional<LogTime> lastTime() {
    return time;
  }

  /** Until the log has shown a time, a line has the time of its arrival. */
  void arrived(double arrival) {
    if (time.isEmpty()) {
      second = arrival;
    }
  }

  void mayHaveTime(String line) {
    untimed = line;
  }

  void addRun() {
    runs.add(new BrokerRun(now()));
  }

  /** The time of the last line, in seconds. */
  double now() {
    if (!untimed.isEmpty()) {
      LogTime.in(untimed)
          .ifPresent(found -> {
            if (time.isEmpty()) {
              runs.forEach(run -> run.date(found.second()));
            }
            time = Optional.of(found);
            second = found.second();
          });
      untimed = "";
    }
    return second;
  }

  BrokerRun newest() {
    if (runs.isEmpty()) {
      addRun();
    }
    return runs.get(runs.size() - 1);
  }

  /**
   * The process that has written a line about loading logs. That is not the newest one if a second
   * start was tried while the first still loads.
   */
  BrokerRun loader() {
    BrokerRun newest = newest();
    int index = runs.size() - 1;
    while (index >= 0 && runs.get(index).stage().compareTo(Stage.LOADING) < 0) {
      index--;
    }
    boolean earlierGoesOn =
        index >= 0
            && index < runs.size() - 1
            && runs.get(index).stage() != Stage.STARTED
            && !runs.get(index).ending();
    if (earlierGoesOn) {
      List<BrokerRun> later = runs.subList(index + 1, runs.size());
      later.forEach(BrokerRun::overlap);
      if (newest.goneBy(now())) {
        later.clear();
      }
      runs.get(index).seen(now());
      return runs.get(index);
    }
    if (newest.goneBy(now()) && newest.failedOn(Causes.LOCK)) {
      // The holder of the lock began before the part of the log that was read.
      runs.set(runs.size() - 1, new BrokerRun(now()));
    }
    return newest();
  }

  /**
   * Adds a process unless the newest one can have written the first line of this stage. It cannot
   * if it has passed the stage, or has ended.
   */
  void begin(Stage stage, String text, boolean ofKafka) {
    // What a start script has complained of did not keep Kafka from running.
    if (ofKafka && runs.size() > 1 && newest().beforeKafka()) {
      runs.remove(runs.size() - 1);
    }
    boolean ended = !runs.isEmpty() && (newest().dead() || newest().isShutDown());
    if (!runs.isEmpty() && (newest().stage().compareTo(stage) >= 0 || ended)) {
      newest().seen(now());
      untimed = text;
      addRun();
      if (runs.size() > RUNS_KEPT) {
        runs.remove(0);
      }
    }
    untimed = text;
  }
}
