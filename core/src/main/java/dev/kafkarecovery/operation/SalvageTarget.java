package dev.kafkarecovery.operation;

import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.salvage.UnfinishedSave;
import java.nio.file.Path;

/**
 * Where records are saved before a change truncates them.
 *
 * @param folderPerRun whether runs get folders of their own in it, so that several can go on at
 *     once
 * @param bestEffort whether a change goes ahead although its records could not be saved
 */
public record SalvageTarget(Path directory, boolean folderPerRun, boolean bestEffort) {
  /** The folder of an unfinished save in a salvage directory, or else a new one. */
  public static Path runFolder(Path root, IncidentLog log) {
    return UnfinishedSave.in(root)
        .orElseGet(() -> root.resolve(JournalFolder.stamp(log.now()) + "-0"));
  }

  /** Lets the next step name this directory, should its save stay unfinished. */
  public static void remember(Path directory, IncidentLog log) {
    UnfinishedSave.begins(log.journals().folder(), log.clusterId(), directory);
  }
}
