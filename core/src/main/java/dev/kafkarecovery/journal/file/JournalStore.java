package dev.kafkarecovery.journal.file;

import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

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

  /**
   * The chosen journal and those in both folders.
   *
   * @param unread told of each place that cannot be looked at
   */
  public List<Path> all(Consumer<String> unread) {
    List<Path> found = new ArrayList<>();
    for (Path place : List.of(folder, fallback)) {
      try {
        found.addAll(JournalFolder.journals(place, /* anyName= */ place.equals(folder)));
      } catch (FileException e) {
        if (place.equals(folder)) {
          unread.accept(String.valueOf(e.getMessage()));
        }
      }
    }
    chosen.filter(Files::isRegularFile).ifPresent(found::add);
    chosen
        .filter(Files::isDirectory)
        .ifPresent(file -> unread.accept(file + " is a directory, not a journal"));
    Set<Path> seen = new HashSet<>();
    return found.stream().filter(file -> seen.add(file.toAbsolutePath().normalize())).toList();
  }

  /** The chosen journal if there is no such file, as after a typing mistake. */
  public Optional<Path> missing() {
    return chosen.filter(file -> !Files.exists(file));
  }
}
