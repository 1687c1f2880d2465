package dev.kafkarecovery.store;

/** A file cannot be used. The message names the file, the place in it, and what is wrong. */
public final class FileException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public FileException(String message) {
    super(message);
  }

  public FileException(String message, Throwable cause) {
    super(message, cause);
  }
}
