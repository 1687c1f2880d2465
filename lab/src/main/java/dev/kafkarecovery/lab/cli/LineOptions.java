package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LineSpeed;
import dev.kafkarecovery.lab.SshLine;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that slow the lab's SSH. */
final class LineOptions {

  @Option(
      names = "--ssh-delay",
      paramLabel = "MS",
      description = "The round trip of SSH in milliseconds. Sets up SSH.")
  private @Nullable Integer delay;

  @Option(
      names = "--ssh-rate",
      paramLabel = "MB/S",
      description =
          "The megabytes a second that all SSH connections share; 0 for no limit. Sets up SSH.")
  private @Nullable Double rate;

  boolean given() {
    return delay != null || rate != null;
  }

  void check() {
    if (delay != null && delay < 0) {
      throw new LabException.Usage("--ssh-delay: give 0 or more milliseconds.");
    }
    if (rate != null && (rate < 0 || !Double.isFinite(rate))) {
      throw new LabException.Usage("--ssh-rate: give 0 or more megabytes a second.");
    }
  }

  /** Changes what the options name, and leaves the rest of the line's speed. */
  void applyTo(Lab lab) {
    if (!given()) {
      return;
    }
    SshLine line = lab.line();
    LineSpeed before = line.speed();
    line.setSpeed(
        new LineSpeed(
            delay == null ? before.roundTrip() : Duration.ofMillis(delay),
            rate == null ? before.bytesPerSecond() : LineSpeed.of(0, rate).bytesPerSecond()));
  }
}
