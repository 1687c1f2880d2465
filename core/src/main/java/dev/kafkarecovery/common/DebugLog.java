package dev.kafkarecovery.common;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The log of {@code --debug-log}. It does nothing until a writer is set, so no logging library has
 * to start.
 *
 * <p>Never pass it a setting's value, an argument of a shell command, or the contents of a record
 * or a broker's log.
 */
public final class DebugLog {
  private static final String OWN_CODE = "dev.kafkarecovery.";
  private static final int MAX_CAUSES = 20;

  private static volatile @Nullable Consumer<String> writer;

  private DebugLog() {}

  /** Sends the entries of all threads there; null turns the log off. */
  public static void writeTo(@Nullable Consumer<String> next) {
    writer = next;
  }

  public static boolean enabled() {
    return writer != null;
  }

  /** Writes one entry, formatted as by {@link String#format}. */
  @SuppressWarnings("AnnotateFormatMethod") // Error Prone's annotations are no dependency.
  public static void log(String format, @Nullable Object... arguments) {
    Consumer<String> current = writer;
    if (current != null) {
      current.accept(String.format(format, arguments));
    }
  }

  /** The milliseconds since a moment of {@link System#nanoTime}. */
  public static long millisSince(long nanoTime) {
    return (System.nanoTime() - nanoTime) / 1_000_000;
  }

  /** Writes what failed, with the stack traces of the exception and its causes. */
  public static void failure(String what, Throwable failure) {
    if (!enabled()) {
      return;
    }
    StringBuilder entry = new StringBuilder(what).append(" failed");
    Throwable next = failure;
    for (int depth = 0; next != null && depth < MAX_CAUSES; depth++) {
      entry.append(depth == 0 ? "\n" : "\nCaused by: ").append(next.getClass().getName());
      if (hasOwnMessage(next)) {
        entry.append(": ").append(next.getMessage());
      }
      for (StackTraceElement frame : next.getStackTrace()) {
        entry.append("\n    at ").append(frame);
      }
      next = next.getCause();
    }
    log("%s", entry);
  }

  /** A library's message may quote the data that it could not parse, so only ours are kept. */
  private static boolean hasOwnMessage(Throwable failure) {
    String message = failure.getMessage();
    StackTraceElement[] frames = failure.getStackTrace();
    if (message == null || frames.length == 0 || !frames[0].getClassName().startsWith(OWN_CODE)) {
      return false;
    }
    Throwable cause = failure.getCause();
    String quoted = cause == null ? null : cause.getMessage();
    return quoted == null || !message.contains(quoted);
  }
}
