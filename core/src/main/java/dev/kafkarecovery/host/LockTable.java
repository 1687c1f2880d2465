package dev.kafkarecovery.host;

import java.util.regex.MatchResult;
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

  private static final Pattern LOCK = Pattern.compile(" (\\p{XDigit}+):(\\p{XDigit}+):(\\d+) ");

  private LockTable() {}

  /**
   * Whether the text of {@link #FILE} has a lock on the file with these numbers from {@code stat}.
   */
  static boolean lists(String table, long device, long inode) {
    long major = major(device);
    long minor = (device & 0xff) | ((device >> 12) & 0xfff00);
    for (MatchResult lock : LOCK.matcher(table).results().toList()) {
      // Overlay and Btrfs report other device numbers to stat than the kernel lists.
      boolean sameDevice =
          major == 0
              || (Long.parseLong(lock.group(1), 16) == major
                  && Long.parseLong(lock.group(2), 16) == minor);
      if (sameDevice && Long.parseUnsignedLong(lock.group(3)) == inode) {
        return true;
      }
    }
    return false;
  }

  static long major(long device) {
    return (device >> 8) & 0xfff;
  }
}
