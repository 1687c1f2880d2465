package dev.kafkarecovery.screen;

import static dev.kafkarecovery.fake.Partitions.partition;

import com.sun.management.OperatingSystemMXBean;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Depth;
import dev.kafkarecovery.terminal.Display;
import dev.kafkarecovery.terminal.LanternaDisplay;
import dev.kafkarecovery.terminal.Size;
import dev.kafkarecovery.terminal.Theme;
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

  private ConsoleSpeed() {
    super(Path.of("."), /* live= */ true, "", /* ascii= */ false);
  }

  /** Arguments: how many partitions, and the file for the figures. */
  public static void main(String[] arguments) throws Exception {
    ConsoleSpeed speed = new ConsoleSpeed();
    speed.loop.setUncaughtExceptionHandler(
        (thread, failure) -> {
          failure.printStackTrace();
          System.exit(1);
        });
    speed.loop.start();
    Runnable look = speed.look(Integer.parseInt(arguments[0]));
    speed.measure("first snapshot", 1, look);
    speed.measure("a further snapshot, nothing changed", 10, look);
    speed.press("cursor on groups", 150, "jk");
    speed.press("a group opens and closes", 20, "enter");
    speed.press("cursor in an open group", 10, "enter", "jjjkkk", "enter");
    speed.press("filter, each letter", 5, "/topic-17", "escape");
    speed.press("filter by number, each digit", 5, "/275", "escape");
    speed.press("all selected, one group after the other", 20, " j");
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
      Thread.sleep(120);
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
  private Runnable look(int count) {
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
    ClusterSnapshot seen = new ClusterSnapshot("bench", now, brokers, count, partitions, List.of());
    return () -> session.see(new Watcher.Look(seen, Map.of()));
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
