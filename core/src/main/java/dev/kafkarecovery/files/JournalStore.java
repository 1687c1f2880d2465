package dev.kafkarecovery.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Where journals are written and found.
 *
 * @param chosen the file that the user named, if any
 * @param folder where each run otherwise begins a journal
 * @param fallback the same if {@code folder} is not writable
 */
public record JournalStore(Optional<Path> chosen, Path folder, Path fallback, Clock clock)
    implements Supplier<FileJournal> {
  /**
   * Opens a journal to append to.
   *
   * @throws FileException if none can be opened
   */
  @Override
  public FileJournal get() {
    if (chosen.isPresent()) {
      return FileJournal.open(chosen.get(), clock);
    }
    try {
      return FileJournal.open(Files.createDirectories(folder).resolve(name()), clock);
    } catch (FileException | IOException unusable) {
      return FileJournal.open(fallback.resolve(name()), clock);
    }
  }

  /** Throws what {@link #get} would, and creates nothing. */
  public void check() {
    if (chosen.isPresent() || !TextFile.canCreateIn(folder)) {
      FileJournal.check(chosen.orElseGet(() -> fallback.resolve(name())));
    }
  }

  private String name() {
    return JournalFolder.name(clock.instant(), ProcessHandle.current().pid());
  }

  /** The same store, appending to this journal unless the user named another. */
  public JournalStore preferring(Path journal) {
    return new JournalStore(
        chosen.or(
            () -> Optional.of(journal).filter(Files::isRegularFile).filter(Files::isWritable)),
        folder,
        fallback,
        clock);
  }

  /** The chosen journal and those of the last 14 days. */
  public List<Path> recent() {
    Set<Path> seen = new HashSet<>();
    return Stream.concat(
            Stream.of(folder, fallback)
                .flatMap(one -> JournalFolder.recent(one, clock.instant()).stream()),
            written().stream())
        .filter(file -> seen.add(file.toAbsolutePath().normalize()))
        .toList();
  }

  private Optional<Path> written() {
    return chosen.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0);
  }

  /**
   * The runs on this cluster that left replica orders changed.
   *
   * @param warnings told of each journal that was not read in full
   */
  public List<UnfinishedRun> unfinished(String clusterId, Consumer<String> warnings) {
    Set<UnfinishedRun> runs = new LinkedHashSet<>();
    Stream.of(folder, fallback)
        .forEach(one -> runs.addAll(JournalFolder.unfinished(one, clock.instant(), warnings)));
    try {
      written()
          .map(JournalReader::read)
          .ifPresent(
              findings -> {
                runs.addAll(findings.unfinished());
                findings.warning().ifPresent(warnings);
              });
    } catch (FileException e) {
      warnings.accept("An earlier journal was not checked: " + e.getMessage());
    }
    return runs.stream()
        .filter(run -> run.clusterId().isEmpty() || run.clusterId().equals(clusterId))
        .toList();
  }
}
