package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;

import com.sun.management.OperatingSystemMXBean;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Depth;
import dev.kafkarecovery.tui.terminal.Display;
import dev.kafkarecovery.tui.terminal.LanternaDisplay;
import dev.kafkarecovery.tui.terminal.Size;
import dev.kafkarecovery.tui.terminal.Theme;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Measures the console with very many partitions offline, on a real terminal. */
final class ConsoleSpeed extends ConsoleRig {
  private final Display terminal =
      LanternaDisplay.open(
          new FileInputStream(FileDescriptor.in),
          new FileOutputStream(FileDescriptor.out),
          new Theme(Map.of(), Map.of()),
          Depth.TRUE_COLOUR,
          /* job= */ null,
          () -> {});
  private final Thread loop = new Thread(this::run, "console");
  private final List<String> figures = new ArrayList<>();
  private long lastFrame;

  private ConsoleSpeed(Path folder) {
    super(folder, /* live= */ true, "", /* ascii= */ false);
  }

  /** Arguments: how many partitions, and the file for the figures. The journal goes beside it. */
  public static void main(String[] arguments) throws Exception {
    ConsoleSpeed speed = new ConsoleSpeed(Path.of(arguments[1]).toAbsolutePath().getParent());
    speed.loop.setUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    speed.loop.start();
    Runnable refresh = speed.refresh(Integer.parseInt(arguments[0]));
    speed.measure("first snapshot", 1, refresh);
    speed.measure("a further snapshot, nothing changed", 10, refresh);
    speed.press("into the table", 1, "tab");
    speed.press("a group opens and closes", 20, "enter");
    for (String view : List.of("by cause", "by topic", "no groups")) {

      speed.press(view + ", cursor", 5, "j".repeat(100) + "k".repeat(100));
      speed.press(view + ", another order", 2, "ttt");
      speed.press(view + ", by loss", 1, "t");
      speed.press(view + ", filter, each letter", 67, "/topic-17", "escape", "/275", "escape");
      speed.press(view + ", by name again", 1, "tt");
      speed.press("from " + view + " to the next view", 1, "v");
    }
    speed.press("selecting one row after the other", 20, " j");
    speed.press("selecting all and none", 5, "a");
    speed.press("cursor, all selected", 50, "jk");
    speed.press("review of all opens and closes", 5, "c", "escape");
    Thread.sleep(5_000); // Compilers and the garbage collector finish first.
    long before = processorNanos();
    Thread.sleep(10_000);
    speed.figures.add("idle: %.1f %% of a processor".formatted((processorNanos() - before) / 1e8));
    System.gc();
    long heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    speed.figures.add("heap after a collection: %d MB".formatted(heap >> 20));
    speed.app.post(() -> speed.app.end(0));
    speed.loop.join();
    speed.terminal.close();
    Files.write(Path.of(arguments[1]), speed.figures);
  }

  private void run() {
    try {
      app.run(this);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static long processorNanos() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
  }

  private void press(String what, int rounds, String... keys) throws InterruptedException {
    List<Runnable> events = new ArrayList<>();
    for (String key : keys) {
      keys(key).forEach(one -> events.add(() -> app.typed(one)));
    }
    measure(what, rounds, events.toArray(Runnable[]::new));
  }

  /** From an event to the end of the frame that shows it, and the processor time in between. */
  private void measure(String what, int rounds, Runnable... events) throws InterruptedException {
    List<Long> waited = new ArrayList<>();
    List<Long> worked = new ArrayList<>();
    for (int i = 0; i < rounds * events.length; i++) {
      // After this pause, the frame is not held back for the one before it.
      Thread.sleep(events.length > 1 ? 20 : 120);
      long before = ManagementFactory.getThreadMXBean().getThreadCpuTime(loop.getId());
      long begun = System.nanoTime();
      app.post(events[i % events.length]);
      waited.add(frameAfter(begun) - begun);
      worked.add(ManagementFactory.getThreadMXBean().getThreadCpuTime(loop.getId()) - before);
    }
    // With these, a 99th percentile can be taken over several runs.
    List<String> slowest =
        waited.stream()
            .sorted(Comparator.reverseOrder())
            .limit(3)
            .map(nanos -> "%.1f".formatted(nanos / 1e6))
            .toList();
    figures.add(
        "%s: %s, of it processor %s, slowest %s"
            .formatted(what, text(waited), text(worked), slowest));
  }

  private static String text(List<Long> times) {
    times.sort(null);
    double most = times.get((times.size() * 99 + 99) / 100 - 1) / 1e6;
    return "%.1f ms (99 %% within %.1f)".formatted(times.get(times.size() / 2) / 1e6, most);
  }

  /** Twenty brokers, of which every third is down. */
  private Runnable refresh(int count) {
    List<PartitionState> partitions = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int down = 100 + i % 20 / 3 * 3;
      partitions.add(
          partition("topic-%03d.events".formatted(i / 500), i % 500)
              .alive(101 + i % 6 * 3, "12:%d".formatted(1_000_000 + 17L * i))
              .dead(down)
              .alive(102 + i % 6 * 3, "12:%d".formatted(1_000_000 + 16L * i))
              .isr(down)
              .build());
    }
    List<Broker> brokers = new ArrayList<>();
    for (int id = 100; id < 120; id++) {
      Broker.State state = id % 3 == 1 ? Broker.State.FENCED : Broker.State.LIVE;
      brokers.add(new Broker(id, "host", 9092, "", state));
    }
    ClusterSnapshot seen = Snapshots.of("bench", now, brokers, count, partitions, List.of());
    return () -> session.see(new Watcher.Refresh(seen, Map.of(), Optional.empty()));
  }

  @Override
  public Size size() {
    return terminal.size();
  }

  @Override
  public synchronized void show(Canvas canvas, boolean repaint) {
    terminal.show(canvas, repaint);
    lastFrame = System.nanoTime();
    notifyAll();
  }

  private synchronized long frameAfter(long moment) throws InterruptedException {
    while (lastFrame < moment) {
      wait();
    }
    return lastFrame;
  }
}
