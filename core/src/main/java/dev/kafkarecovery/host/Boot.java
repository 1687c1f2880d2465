package dev.kafkarecovery.host;

/**
 * The present run of a host's kernel, as it concerns one file.
 *
 * @param id changes with each boot, and with each mount of an ext4 or XFS volume; empty if it is
 *     not known
 * @param wroteFile the file is shown to have been written in this run, on a volume that has been
 *     attached ever since. No power cut can then have taken unflushed writes
 */
public record Boot(String id, boolean wroteFile) {
  public static final Boot UNKNOWN = new Boot("", false);

  static final String ID_FILE = "/proc/sys/kernel/random/boot_id";
  static final String UPTIME_FILE = "/proc/uptime";

  /**
   * Has a folder for each type of file system, and in that a new one for each device that is
   * mounted.
   */
  static final String MOUNTS = "/sys/fs";

  /** By how much the clock of a host that has rebooted may be behind its earlier self. */
  private static final long CLOCK_ERROR_SECONDS = 600;

  /** Kafka flushes a checkpoint between writing and renaming it. */
  private static final long RENAME_SECONDS = 5;

  /**
   * All times are in seconds, by the host's clock.
   *
   * @param attached when the node of the volume's device last changed. A volume can come from a
   *     host that lost power
   * @param changed the file's ctime, which a copy does not preserve
   */
  static Boot of(String id, long now, long uptime, long attached, long modified, long changed) {
    long since = Math.max(now - uptime, attached) + CLOCK_ERROR_SECONDS;
    boolean original = changed - modified <= RENAME_SECONDS;
    return new Boot(id, original && since < modified && modified <= now);
  }
}
