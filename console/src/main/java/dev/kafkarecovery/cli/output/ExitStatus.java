package dev.kafkarecovery.cli.output;

/** What the commands end with. After a signal it is 128 and the signal's number. */
public final class ExitStatus {
  /** All that was asked is done, or was not needed. */
  public static final int FINE = 0;

  /** Anything failed. */
  public static final int FAILED = 1;

  /** Bad arguments or input; nothing was sent. */
  public static final int USAGE = 2;

  /** Of the verb check: applications work, but the recovery is not finished. */
  public static final int STEPS_REMAIN = 3;

  private ExitStatus() {}
}
