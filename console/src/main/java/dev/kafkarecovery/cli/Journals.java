package dev.kafkarecovery.cli;

import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.FileJournal;
import dev.kafkarecovery.files.JournalFolder;
import dev.kafkarecovery.files.JournalReader;
import dev.kafkarecovery.files.UnfinishedRun;
import dev.kafkarecovery.text.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens the journal where it was asked for, or in the user's state folder. */
public final class Journals {
  private Journals() {}

  /**
   * Opens a journal; says on standard error where it is, if not where one would look.
   *
   * @param asked the file of {@code --journal}; null for the default
   * @throws FileException if the asked one cannot be opened, or none at all
   */
  public static FileJournal open(@Nullable Path asked, Environment environment) {
    return open(asked, environment, environment.err()::println);
  }

  /**
   * The same.
   *
   * @param elsewhere told where the journal is, if neither there nor in the state folder
   */
  static FileJournal open(
      @Nullable Path asked, Environment environment, Consumer<String> elsewhere) {
    if (asked != null) {
      return FileJournal.open(asked, environment.clock());
    }
    String name = JournalFolder.name(environment.clock().instant(), ProcessHandle.current().pid());
    try {
      return FileJournal.open(
          Files.createDirectories(stateFolder(environment)).resolve(name), environment.clock());
    } catch (FileException | IOException unusable) {
      Path instead = Path.of(System.getProperty("java.io.tmpdir")).resolve(name);
      elsewhere.accept("the journal is " + instead + ": the state folder is not writable");
      return FileJournal.open(instead, environment.clock());
    }
  }

  /**
   * What earlier runs on this cluster left undone, as sentences with the command that helps; to be
   * read before this process writes a journal.
   *
   * @param asked the file of {@code --journal}, which is looked at, too
   */
  static List<String> leftUndone(
      @Nullable Path asked,
      String clusterId,
      ConnectionOptions connection,
      Environment environment) {
    List<String> sentences = new ArrayList<>();
    Instant now = environment.clock().instant();
    List<UnfinishedRun> runs =
        new ArrayList<>(JournalFolder.unfinished(stateFolder(environment), now, sentences::add));
    try {
      if (asked != null && Files.isRegularFile(asked) && asked.toFile().length() > 0) {
        JournalReader.Findings findings = JournalReader.read(asked);
        runs.addAll(findings.unfinished());
        findings.warning().ifPresent(sentences::add);
      }
    } catch (FileException e) {
      sentences.add("An earlier journal was not checked: " + e.getMessage());
    }
    for (UnfinishedRun run : runs) {
      if (run.clusterId().isEmpty() || run.clusterId().equals(clusterId)) {
        sentences.add(
            "%s left %s with a changed order of replicas. To put it back:"
                    .formatted(
                        run.journal().equals(asked)
                            ? "An earlier run, or one that still goes on,"
                            : "An earlier run",
                        Words.count(run.orders().size(), "partition"))
                + " bin/kafka-unclean-recovery.sh %s --restore-order "
                    .formatted(connection.asTyped())
                + Words.path(run.journal()));
      }
    }
    return sentences;
  }

  static Path stateFolder(Environment environment) {
    return Environment.folder(environment.variables(), "XDG_STATE_HOME", ".local/state");
  }
}
