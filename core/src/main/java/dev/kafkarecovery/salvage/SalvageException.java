package dev.kafkarecovery.salvage;

import java.nio.file.FileSystemException;

/** Why records cannot be saved, read or produced. The message is a sentence for users. */
public final class SalvageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SalvageException(String message) {
    super(message);
  }

  public SalvageException(String message, Throwable cause) {
    super(message + ": " + reason(cause), cause);
  }

  static String reason(Throwable cause) {
    // The message of many of these is the path alone.
    return cause.getMessage() == null
            || (cause instanceof FileSystemException file && file.getReason() == null)
        ? cause.getClass().getSimpleName()
        : String.valueOf(cause.getMessage());
  }
}
