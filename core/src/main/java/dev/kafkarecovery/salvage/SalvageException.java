package dev.kafkarecovery.salvage;

import java.nio.file.FileSystemException;

/** Why records cannot be saved, read or produced. The message is a sentence for users. */
public final class SalvageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean needsNewDirectory;

  public SalvageException(String message) {
    this(message, /* needsNewDirectory= */ false);
  }

  private SalvageException(String message, boolean needsNewDirectory) {
    super(message);
    this.needsNewDirectory = needsNewDirectory;
  }

  public SalvageException(String message, Throwable cause) {
    super(message + ": " + reason(cause), cause);
    needsNewDirectory = false;
  }

  /** What the directory already holds keeps a save from continuing in it. */
  static SalvageException useNewDirectory(String why) {
    return new SalvageException(why + ": use a new directory", /* needsNewDirectory= */ true);
  }

  boolean needsNewDirectory() {
    return needsNewDirectory;
  }

  static String reason(Throwable cause) {
    // The message of many of these is the path alone.
    return cause.getMessage() == null
            || (cause instanceof FileSystemException file && file.getReason() == null)
        ? cause.getClass().getSimpleName()
        : String.valueOf(cause.getMessage());
  }
}
