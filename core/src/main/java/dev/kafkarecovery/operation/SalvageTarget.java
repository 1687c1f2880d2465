package dev.kafkarecovery.operation;

import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalFolder;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.UnfinishedSave;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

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

  /**
   * The directory that a printed command saves to. That is an unfinished one, or else a new run
   * folder: in the operator's directory, in the one that this incident used last, or beside the
   * journals.
   *
   * @param named by the options or the settings
   */
  public static Path next(IncidentLog log, IncidentHistory history, Optional<Path> named) {
    Path root =
        UnfinishedSave.recent(log.journals().folder(), log.clusterId())
            .filter(begun -> Files.isDirectory(begun.resolveSibling("")))
            .orElse(log.journals().folder().resolve("salvage").resolve(log.clusterId()));
    for (Path used : history.salvage().directories()) {
      if (Files.isDirectory(used)) {
        root = used;
      }
    }
    root = named.orElse(root);
    Path fresh = runFolder(SalvageContents.isRunFolder(root) ? root.resolveSibling("") : root, log);
    return UnfinishedSave.last(log.journals().folder(), log.clusterId()).orElse(fresh);
  }

  /** Lets the next step name this directory, should its save stay unfinished. */
  public static void remember(Path directory, IncidentLog log) {
    UnfinishedSave.begins(log.journals().folder(), log.clusterId(), directory);
  }
}
