package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Activity;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

/** The output of {@code stat} behind a shell. A large disk has hundreds of thousands of records. */
final class FileListing {
  /** No path contains the two slashes that end a record. */
  static final String STAT = "stat -L -c '%f %s %u %i %y %n//'";

  private static final String END = "//\n";
  private static final Pattern RECORD =
      Pattern.compile(
          "(\\p{XDigit}+) (\\d+) (\\d+) (\\d+) (\\d{4})-(\\d\\d)-(\\d\\d) (\\d\\d):(\\d\\d):(\\d\\d)(?:\\.(\\d{9}))? (?:[+-]\\d{4} )?(.*)",
          Pattern.DOTALL);
  private static final String FOREIGN = "the host's stat is not that of GNU or BusyBox";
  private static final byte GZIP_MAGIC = 0x1f;

  private FileListing() {}

  /**
   * The script that lists the current directory down to this depth. Each group of files is
   * compressed by itself, since one {@code gzip} for all would be silent for long on a cold disk.
   */
  static String find(int depth) {
    String group =
        "unset GZIP; if command -v gzip >/dev/null; then %s \"$@\" | gzip; else %s \"$@\"; fi"
            .formatted(STAT, STAT);
    return "find -L . -mindepth 1 -maxdepth %d -exec sh -c %s sh {} +"
        .formatted(depth, ShellCommand.quote(group));
  }

  static Map<String, Host.Stat> byName(Shell.Reply reply) throws IOException {
    Map<String, Host.Stat> found = new LinkedHashMap<>();
    forEach(reply, found::put);
    return found;
  }

  static void forEach(Shell.Reply reply, BiConsumer<String, Host.Stat> receiver)
      throws IOException {
    ByteBuffer output = reply.output();
    InputStream bytes =
        new ByteArrayInputStream(output.array(), output.arrayOffset(), output.limit());
    boolean compressed = output.hasRemaining() && output.get(0) == GZIP_MAGIC;
    try (InputStreamReader text =
        new InputStreamReader(
            compressed ? new GZIPInputStream(bytes) : bytes, StandardCharsets.UTF_8)) {
      char[] chunk = new char[16 << 10];
      String rest = "";
      for (int count = text.read(chunk); count >= 0; count = text.read(chunk)) {
        rest += new String(chunk, 0, count);
        Matcher parts = RECORD.matcher(rest);
        int at = 0;
        for (int end = rest.indexOf(END); end >= 0; end = rest.indexOf(END, at)) {
          if (!parts.region(at, end).matches()) {
            throw new IOException(FOREIGN);
          }
          receiver.accept(parts.group(12), stat(parts));
          at = end + END.length();
        }
        rest = rest.substring(at);
        Activity.current().alive();
      }
      if (!rest.isEmpty()) {
        throw new IOException(FOREIGN);
      }
    }
  }

  private static Host.Stat stat(Matcher parts) throws IOException {
    try {
      LocalDateTime modified =
          LocalDateTime.of(
              number(parts, 5),
              number(parts, 6),
              number(parts, 7),
              number(parts, 8),
              number(parts, 9),
              number(parts, 10),
              number(parts, 11));
      return new Host.Stat(
          Integer.parseInt(parts.group(1), 16),
          Long.parseLong(parts.group(2)),
          modified.toInstant(ZoneOffset.UTC),
          Long.parseLong(parts.group(3)),
          Long.parseUnsignedLong(parts.group(4)));
    } catch (DateTimeException | NumberFormatException e) {
      throw new IOException(FOREIGN, e);
    }
  }

  private static int number(Matcher parts, int group) {
    return parts.start(group) < 0 ? 0 : Integer.parseInt(parts.group(group));
  }
}
