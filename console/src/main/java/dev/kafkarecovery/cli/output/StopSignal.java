package dev.kafkarecovery.cli.output;

import java.io.PrintStream;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.IntConsumer;
import java.util.function.ObjIntConsumer;

/**
 * Ends a run in good order when the process is told to stop. While nothing was sent, it leaves at
 * once. While an operation runs, the first signal keeps new requests from starting and lets those
 * in flight be verified and reported; a second one, or too long a wait, says what is known and
 * leaves.
 */
public final class StopSignal {
  private static final int SIGNAL_STATUS = 128;
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private final PrintStream err;
  private final IntConsumer leave;
  private ObjIntConsumer<String> finalOutput = (reason, exitStatus) -> {};
  private volatile ObjIntConsumer<String> afterFinalOutput = (reason, exitStatus) -> {};
  private boolean sending;
  private boolean changed;
  private String sent = "nothing was sent";
  private int status;

  /**
   * @param leave ends the process at once with this status
   */
  public StopSignal(PrintStream err, IntConsumer leave) {
    this.err = err;
    this.leave = leave;
  }

  /** True once no new request may start. */
  public synchronized boolean requested() {
    return status != 0;
  }

  /** The exit status that the signal asks for; empty while there was none. */
  public synchronized OptionalInt status() {
    return status == 0 ? OptionalInt.empty() : OptionalInt.of(status);
  }

  /**
   * What is printed if a command ends before its report, by the reason and the exit status: in JSON
   * mode standard output must not stay empty.
   */
  public synchronized void finalOutput(ObjIntConsumer<String> words) {
    finalOutput = words;
  }

  /** Prints that, for whoever ends the command. */
  public void printFinalOutput(String reason, int exitStatus) {
    ObjIntConsumer<String> words;
    synchronized (this) {
      words = finalOutput;
    }
    words.accept(reason, exitStatus);
    afterFinalOutput.accept(reason, exitStatus);
  }

  /** What is printed then, whichever command runs. */
  public void afterFinalOutput(ObjIntConsumer<String> words) {
    afterFinalOutput = words;
  }

  /** From now on requests are under way that change the cluster. */
  public synchronized void sending() {
    sending = true;
    sent = "nothing more is sent";
  }

  /** Requests may have been sent. */
  public synchronized void changed() {
    changed = true;
  }

  public synchronized boolean anyChange() {
    return changed;
  }

  /** What was sent is over: until the next {@link #sending} a signal ends the process at once. */
  public synchronized void idle() {
    sending = false;
  }

  /**
   * Called when the process receives a signal, from any thread.
   *
   * @param name such as {@code TERM}
   * @param number such as 15
   */
  public void received(String name, int number) {
    boolean first;
    boolean waiting;
    String what;
    synchronized (this) {
      first = status == 0;
      waiting = sending;
      what = sent;
      if (first) {
        status = SIGNAL_STATUS + number;
      }
    }
    if (!waiting) {
      leaveNow("stopped by SIG%s; %s".formatted(name, what));
    } else if (first) {
      err.println(
          ("SIG%s: nothing new is sent; waiting for in-flight requests (repeat to exit"
                  + " immediately)")
              .formatted(name));
      watch();
    } else {
      leaveNow("SIG" + name + " again: exiting immediately");
    }
  }

  private void watch() {
    Thread watcher =
        new Thread(
            () -> {
              try {
                Thread.sleep(PATIENCE.toMillis());
              } catch (InterruptedException interrupted) {
                return;
              }
              leaveNow("in-flight requests timed out");
            },
            "stop-watch");
    watcher.setDaemon(true);
    watcher.start();
  }

  private void leaveNow(String reason) {
    err.println(reason);
    int code = status().orElseThrow();
    printFinalOutput(reason, code);
    err.flush();
    leave.accept(code);
  }
}
