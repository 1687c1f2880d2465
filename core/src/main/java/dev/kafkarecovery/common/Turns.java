package dev.kafkarecovery.common;

import java.util.ArrayList;
import java.util.List;

/** A fair semaphore. Waiting for a turn is no silence while the work that holds one goes on. */
public final class Turns {
  private final int count;

  /** In the order of arrival. The first {@link #count} of them hold a turn. */
  private final List<Ticket> queue = new ArrayList<>();

  private record Ticket(Thread thread, Activity activity) {}

  public Turns(int count) {
    this.count = count;
  }

  /**
   * Waits for a turn, which the same thread has to {@link #release}. An interrupt stays pending.
   */
  public synchronized void take() {
    Ticket own = new Ticket(Thread.currentThread(), Activity.current());
    queue.add(own);
    boolean interrupted = false;
    while (queue.indexOf(own) >= count) {
      for (Ticket holder : queue.subList(0, count)) {
        own.activity().follow(holder.activity());
      }
      try {
        wait(Activity.POLL_MS);
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  public synchronized void release() {
    queue.removeIf(ticket -> ticket.thread().equals(Thread.currentThread()));
    notifyAll();
  }
}
