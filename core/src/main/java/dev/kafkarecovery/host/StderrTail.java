package dev.kafkarecovery.host;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/** Keeps the end of what a command prints on standard error. */
final class StderrTail {
  private static final int KEPT = 2_000;
  private static final int SHOWN = 200;
  private static final Pattern SECRET =
      Pattern.compile("(?i)((?:password|secret|token)[\\w.-]*=|bearer |://[^\\s/:]+:)[^\\s@]+");

  private static final Pattern DROPPED =
      Pattern.compile("_exchange_identification|Connection (closed|reset) by");
  private static final Pattern REFUSED = Pattern.compile("open failed|Permission denied");

  private final ShellCommand command;
  private final Thread reader;
  private volatile String text = "";

  StderrTail(ShellCommand command, Process process) {
    this.command = command;
    reader = ChildProcesses.background("last-words", () -> read(process));
  }

  private void read(Process process) {
    byte[] bytes = new byte[KEPT];
    String all = "";
    try (InputStream in = process.getErrorStream()) {
      for (int count = in.read(bytes); count >= 0; count = in.read(bytes)) {
        all += new String(bytes, 0, count, StandardCharsets.UTF_8);
        all = all.substring(Math.max(0, all.length() - KEPT));
        text = all;
      }
    } catch (IOException e) {
      // The command is gone; what it said before counts.
    }
  }

  /** The last line of a command that has ended; empty if it said nothing. */
  String line() {
    try {
      reader.join(1_000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return lineOf(command.hideArguments(text));
  }

  /**
   * Whether it ended with the system's text for ECONNREFUSED, which is all that bash and nc tell.
   */
  boolean connectionRefused() {
    return text.toLowerCase(Locale.ROOT).contains("connection refused");
  }

  /**
   * Whether it ended as OpenSSH does when a server drops it. A jump host that cannot reach its
   * target also says "open failed".
   */
  boolean connectionDropped() {
    return DROPPED.matcher(text).find() && !REFUSED.matcher(text).find();
  }

  static String lineOf(String text) {
    String last =
        text.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("command terminated with"))
            .reduce("", (earlier, later) -> later);
    last = SECRET.matcher(last).replaceAll("$1***");
    return last.substring(0, Math.min(last.length(), SHOWN)).replaceFirst("\\.$", "");
  }
}
