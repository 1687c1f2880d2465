package dev.kafkarecovery.journal.file;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

/**
 * Shows whether a journal is as it was written. Each line ends with the checksum of an earlier line
 * and with its own, and a hidden file beside the journal holds the last one. An instance verifies
 * one journal, line by line. Lines of releases before 0.4.0 have no checksums.
 */
public final class JournalSeal {
  /** What is wrong with a line whose predecessor is not there. */
  public static final String GAP = "the lines that were written here are missing";

  private static final String SUM = ",\"sum\":\"";
  private static final int SUM_LENGTH = SUM.length() + 10;
  private static final int TAIL_LENGTH = 2 * SUM_LENGTH + 1;
  private static final Pattern TAIL =
      Pattern.compile(",\"after\":\"([0-9a-f]{8})\",\"sum\":\"([0-9a-f]{8})\"}");
  private static final String START = "00000000";

  private final Set<String> sums = new HashSet<>(Set.of(START));

  /** A JSON object with both checksums as its last fields. */
  public static String sealed(String object, String after) {
    String open = object.substring(0, object.length() - 1) + ",\"after\":\"" + after + "\"";
    return open + SUM + sum(open) + "\"}";
  }

  /** The same for a file of one line. */
  public static String sealed(String object) {
    return sealed(object, START);
  }

  /** The checksum of a sealed line. */
  static String sumOf(String sealed) {
    return sealed.substring(sealed.length() - 10, sealed.length() - 2);
  }

  public static String sum(String text) {
    return sum(text, 0);
  }

  private static String sum(String text, int lastBytesLeftOut) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    CRC32 checksum = new CRC32();
    checksum.update(bytes, 0, bytes.length - lastBytesLeftOut);
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }

  private static Path endFile(Path journal) {
    return journal.resolveSibling("." + journal.getFileName() + ".end");
  }

  /** The checksum of the line that was written last. To be read before the journal is. */
  public static String end(Path journal) {
    if (!Files.isRegularFile(endFile(journal))) {
      return START;
    }
    try (InputStream input = Files.newInputStream(endFile(journal))) {
      String sum = new String(input.readNBytes(START.length()), StandardCharsets.US_ASCII);
      return sum.matches("[0-9a-f]{8}") ? sum : START;
    } catch (IOException e) {
      return START;
    }
  }

  /** Gives whether it was kept. Without it only a cut at the end of a line goes unnoticed. */
  static boolean keepEnd(Path journal, String sum) {
    // An interrupt must not close it, and a link in a shared folder must not be followed.
    boolean interrupted = Thread.interrupted();
    try (OutputStream output =
        Files.newOutputStream(
            endFile(journal),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            LinkOption.NOFOLLOW_LINKS)) {
      output.write(sum.getBytes(StandardCharsets.US_ASCII));
      return true;
    } catch (IOException e) {
      return false;
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** A new journal does not continue a deleted one of the same name. */
  static void forgetEnd(Path journal) {
    var unused = endFile(journal).toFile().delete();
  }

  /** Whether a line ends with checksums, be they right or wrong. */
  public static boolean isSealed(String line) {
    return line.startsWith(SUM, line.length() - SUM_LENGTH);
  }

  /** Whether a sealed line differs from what was written. */
  public static boolean isChanged(String line) {
    return !sum(line, SUM_LENGTH).equals(sumOf(line));
  }

  /** Takes the next line, and gives what is wrong with it. */
  public Optional<String> verify(String line) {
    String end = line.substring(Math.max(0, line.length() - TAIL_LENGTH));
    Matcher tail = TAIL.matcher(end);
    if (!tail.matches()) {
      boolean hadChecksum = end.contains("\"after\":") || end.contains("\"sum\":");
      return hadChecksum ? Optional.of("its checksum is damaged") : Optional.empty();
    }
    boolean follows = sums.contains(tail.group(1));
    sums.add(tail.group(2));
    if (isChanged(line)) {
      return Optional.of("it was changed after it was written");
    }
    return follows ? Optional.empty() : Optional.of(GAP);
  }

  /** Whether the line with this checksum was among those verified. */
  public boolean reached(String end) {
    return sums.contains(end);
  }
}
