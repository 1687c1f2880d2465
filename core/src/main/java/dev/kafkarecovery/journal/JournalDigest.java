package dev.kafkarecovery.journal;

import dev.kafkarecovery.journal.file.JournalSeal;
import dev.kafkarecovery.store.FileContent;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.FileKind;
import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.store.TextFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * What a cluster's journals until some time have left unfinished, so that they need not be read
 * again. It is only a cache: without it the result is the same.
 *
 * @param until no incident spans this time
 * @param carried the events that later incidents still need
 */
record JournalDigest(int version, Instant until, List<Covered> files, List<IncidentEvent> carried) {
  private static final int VERSION = 1;
  static final JournalDigest NONE = new JournalDigest(VERSION, Instant.EPOCH, List.of(), List.of());

  /** By which a file is known to be unchanged. */
  record Stamp(long size, long modifiedMs) {
    /** Written out because linking the generated method delays every check. */
    @Override
    public boolean equals(Object other) {
      return other instanceof Stamp that && size == that.size && modifiedMs == that.modifiedMs;
    }

    @Override
    public int hashCode() {
      return Objects.hash(size, modifiedMs);
    }

    static Stamp of(Path file) {
      return new Stamp(file.toFile().length(), file.toFile().lastModified());
    }
  }

  /**
   * A journal as it was read.
   *
   * @param lines how many of its lines the digest stands for
   * @param whole whether it holds nothing else that is needed
   */
  record Covered(String path, Stamp stamp, int lines, boolean whole) {}

  JournalDigest(Instant until, List<Covered> files, List<IncidentEvent> carried) {
    this(VERSION, until, files, carried);
  }

  /** {@link #NONE} if the file is missing, damaged or of another release. */
  static JournalDigest read(Path file) {
    if (!Files.isRegularFile(file)) {
      return NONE;
    }
    try {
      String text =
          new String(FileContent.of(file, FileKind.JOURNAL).bytes(), StandardCharsets.UTF_8);
      if (!JournalSeal.isSealed(text) || JournalSeal.isChanged(text)) {
        return NONE;
      }
      return Json.parse(text)
          .map(node -> Json.value(node, JournalDigest.class))
          .filter(digest -> digest.version == VERSION)
          .orElse(NONE);
    } catch (FileException | IllegalArgumentException e) {
      return NONE;
    }
  }

  /** Gives whether it was written. */
  boolean write(Path file) {
    try {
      TextFile.write(file, JournalSeal.sealed(Json.line(this)), /* overwrite= */ true);
      return true;
    } catch (FileException e) {
      return false;
    }
  }
}
