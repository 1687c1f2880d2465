package dev.kafkarecovery.host;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The kernel's list of file locks. Reading it disturbs nobody, whereas trying a lock can fail a
 * broker's start.
 */
final class LockTable {
  static final String FILE = "/proc/locks";
  static final String NAMESPACE = "/proc/self/ns/pid";

  /** The host's own PID namespace. In any other, the list leaves out the processes outside it. */
  static final String HOST_NAMESPACE = "pid:[4026531836]";

  private static final Pattern LOCK =
      Pattern.compile(" (-?\\d+) (\\p{XDigit}+):(\\p{XDigit}+):(\\d+) ");

  /** The unit of a process's start time, which Linux fixes for user space. */
  private static final int MILLIS_PER_TICK = 10;

  /** The uptime in seconds, and then the 22nd field of a process's status. */
  private static final Pattern TIMES =
      Pattern.compile("(\\d{1,12}\\.\\d+) [^\\n]*\\n.*\\) (?:\\S+ ){19}(\\d{1,15}) ");

  private LockTable() {}

  /** The files that tell when a process has started. */
  static List<String> startFiles(long pid) {
    return List.of("/proc/uptime", "/proc/%d/stat".formatted(pid));
  }

  /**
   * Returns a process's start by the joined text of its {@link #startFiles}, or the epoch if that
   * does not tell.
   */
  static Instant started(String text, Instant now) {
    Matcher times = TIMES.matcher(text);
    if (!times.lookingAt()) {
      return Instant.EPOCH;
    }
    long uptime = (long) (1_000 * Double.parseDouble(times.group(1)));
    return now.minusMillis(uptime - MILLIS_PER_TICK * Long.parseLong(times.group(2)));
  }

  /**
   * Returns the process that the text of {@link #FILE} names for the file with these numbers from
   * {@code stat}.
   */
  static OptionalLong holder(String table, long device, long inode) {
    long major = major(device);
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    for (MatchResult lock : LOCK.matcher(table).results().toList()) {
      // Overlay and Btrfs report other device numbers to stat than the kernel lists.
      boolean sameDevice =
          major == 0
              || (Long.parseLong(lock.group(2), 16) == major
                  && Long.parseLong(lock.group(3), 16) == minor);
      if (sameDevice && Long.parseUnsignedLong(lock.group(4)) == inode) {
        return OptionalLong.of(Long.parseLong(lock.group(1)));
      }
    }
    return OptionalLong.empty();
  }

  static long major(long device) {
    return (device >> 8) & 0xfff;
  }
}
