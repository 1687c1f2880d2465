package dev.kafkarecovery.advice;

import dev.kafkarecovery.node.log.ServerLogSources;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the operator's options name besides the cluster and the disks.
 *
 * @param logs the console can change them
 * @param missingJournal a journal that was named to be read, and does not exist
 * @param salvageDirectory that of the options or the settings
 */
public record NamedSources(
    Supplier<ServerLogSources> logs,
    Optional<Path> missingJournal,
    Optional<Path> salvageDirectory) {
  public static final NamedSources NONE =
      new NamedSources(() -> ServerLogSources.NONE, Optional.empty(), Optional.empty());
}
