package dev.kafkarecovery.store;

import java.nio.file.Path;
import java.util.Locale;

/** The kinds of input file, each with its size limit (docs/reference/commands.md). */
public enum FileKind {
  PLAN("a plan or partition list", 128, "split it into several files"),
  SNAPSHOT("a snapshot", 320, "save fewer partitions with --path-to-json-file"),
  JOURNAL("a journal", 512, "split it before a run-started line"),
  MANIFEST("a salvage manifest", 256, "restore it from a copy"),
  SETTINGS("a settings file", 1, "remove what is not a setting");

  /** Of partitions, of the entries of any list, and of lines. */
  static final int MAX_ENTRIES = 2_000_000;

  private final String label;
  private final int mebibytes;
  private final String remedy;

  FileKind(String label, int mebibytes, String remedy) {
    this.label = label;
    this.mebibytes = mebibytes;
    this.remedy = remedy;
  }

  /** Throws a {@link FileException} if the size is over the limit. */
  void checkSize(Path file, long bytes) {
    if (bytes > mebibytes * 1024L * 1024) {
      throw new FileException(
          "%s is larger than %d MiB, the limit for %s: check that it is the right file, or %s"
              .formatted(file, mebibytes, label, remedy));
    }
  }

  FileException tooMany(Path file, int limit, String what) {
    return new FileException(
        String.format(
            Locale.ROOT,
            "%s has more than %,d %s, the limit for %s: check that it is the right file, or %s",
            file,
            limit,
            what,
            label,
            remedy));
  }

  /** Throws a {@link FileException} that names the version if this release cannot read it. */
  public void checkVersion(Path file, String version, int newest) {
    if (!version.matches("[1-9]\\d{0,8}") || Integer.parseInt(version) > newest) {
      throw new FileException(
          "%s is %s of version %s, and this release reads versions 1 to %d: use the release that wrote it"
              .formatted(file, label, version, newest));
    }
  }
}
