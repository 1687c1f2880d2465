package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Works on several partitions at once, each thread with connections of its own. */
public final class RestoreWorkers {
  /** The work on one partition. */
  public interface Job<T> {
    /** Does it; returns what stopped it. */
    Optional<RestoreBlocker> run(RetryingClient client, T item);
  }

  private final Cluster cluster;
  private final int threads;
  private final BooleanSupplier stop;
  private final Map<OptionalInt, RestoreBlocker> unreachable = new ConcurrentHashMap<>();
  private volatile boolean abandoned;

  public RestoreWorkers(Cluster cluster, int threads, BooleanSupplier stop) {
    this.cluster = cluster;
    this.threads = threads;
    this.stop = () -> abandoned || stop.getAsBoolean();
  }

  /**
   * Returns when no thread works any more. An unreachable leader is waited for only once.
   *
   * @param skipped told of each item that is not begun, and why
   */
  public <T> void run(
      List<T> items,
      Function<T, RestoreTask> task,
      Job<T> job,
      BiConsumer<T, RestoreBlocker> skipped)
      throws InterruptedException {
    Queue<T> queue = new ConcurrentLinkedQueue<>(items);
    Runnable work =
        () -> {
          try (TopicClient topics = cluster.topicClient()) {
            RetryingClient client = new RetryingClient(topics, cluster.ticker(), stop);
            for (T item = queue.poll(); item != null; item = queue.poll()) {
              OptionalInt leader = task.apply(item).leader();
              RestoreBlocker known =
                  stop.getAsBoolean()
                      ? new RestoreBlocker(Cause.STOPPED, "it was interrupted")
                      : unreachable.get(leader);
              if (known != null) {
                skipped.accept(item, known);
              } else {
                job.run(client, item)
                    .filter(blocker -> blocker.cause() == Cause.UNREACHABLE)
                    .ifPresent(blocker -> unreachable.put(leader, blocker));
              }
            }
          }
        };
    Activity activity = Activity.current();
    CompletableFuture<Void> all =
        CompletableFuture.allOf(
            Stream.generate(() ->
                    CompletableFuture.runAsync(() -> activity.run(work), RestoreWorkers::start))
                .limit(Math.min(threads, items.size()))
                .toArray(CompletableFuture<?>[]::new));
    try {
      all.get();
    } catch (InterruptedException e) {
      // Interrupting the threads would close their files.
      abandoned = true;
      all.join();
      throw e;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw new IllegalStateException(e);
    }
  }

  private static void start(Runnable work) {
    Thread thread = new Thread(work, "restore");
    thread.setDaemon(true);
    thread.start();
  }
}
