package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.tui.terminal.Theme;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Settings that most users leave alone.
 *
 * @param refresh the pause between two snapshots
 * @param logTimeLimit how long a broker may take to describe its logs
 * @param snapshotFolder the folder that is offered for saved snapshots
 * @param profiles what is configured for a cluster ID
 */
public record ConsoleSettings(
    Duration refresh,
    Duration logTimeLimit,
    Path snapshotFolder,
    Function<String, Profile> profiles) {
  /** The time limit is enough for a healthy broker, and a sick one does not hold up the rest. */
  public static final ConsoleSettings DEFAULT =
      new ConsoleSettings(
          Duration.ofSeconds(2),
          Duration.ofSeconds(4),
          Path.of(""),
          id -> new Profile(id, Optional.empty()));

  /** What applies once the cluster's ID is known. */
  public record Profile(String name, Optional<Theme> theme) {}
}
