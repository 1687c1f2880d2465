package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.DrawnHistory.Event;
import dev.kafkarecovery.cli.DrawnHistory.Fault;
import dev.kafkarecovery.cli.DrawnHistory.Judged;
import dev.kafkarecovery.cli.DrawnHistory.Played;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Compares the sum of the records with the truth, in drawn histories of several outages.
 *
 * <ol>
 *   <li>A complete sum shows no less loss than there is, and no more put back than is back.
 *   <li>Where all replicas were read in time, the sum is complete and each term is exact.
 *   <li>After the restores that the check lists, no saved committed record is missing.
 * </ol>
 *
 * <p>{@code -Drecovery.histories=N} sets the number of histories, and {@code -Drecovery.stories=N}
 * how many are told for each fault. {@code -Drecovery.history=SEED,...} replays some, and keeps
 * their journals and each run's output in {@code target/history}.
 */
@Isolated
final class RecordSumPropertyTest {
  static final String LEGEND =
      "e4 is the leader epoch; 1* leads and 2x is stopped; [3.. 0:5 2:9] is a log from offset 3, in which epoch 0 ends at 5 and epoch 2 at 9.";

  private static final int FEWEST_FOR_ALL_EVENTS = 40;
  private static final int HISTORIES =
      Integer.getInteger(
          "recovery.histories",
          Boolean.getBoolean("recovery.long") ? 2_000 : FEWEST_FOR_ALL_EVENTS);
  private static final int STORIES = Integer.getInteger("recovery.stories", 2);

  private final String temporaryFolder = System.getProperty("java.io.tmpdir");

  /** Prefers a file system in memory, because journals and salvage files are forced to disk. */
  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext extension)
        throws IOException {
      Path memory = Path.of("/dev/shm");
      return Files.isWritable(memory)
          ? Files.createTempDirectory(memory, "histories")
          : Files.createTempDirectory("histories");
    }
  }

  /** Each reading of the journals lists the temporary folder, which is slow if that is crowded. */
  @BeforeEach
  void useEmptyTemporaryFolder() throws IOException {
    System.setProperty(
        "java.io.tmpdir",
        Files.createDirectories(Path.of("target", "history-tmp").toAbsolutePath()).toString());
  }

  @AfterEach
  void restoreTemporaryFolder() {
    System.setProperty("java.io.tmpdir", temporaryFolder);
  }

  @Test
  void the_sum_follows_from_the_records(@TempDir(factory = InMemory.class) Path folder)
      throws Exception {
    String seeds = System.getProperty("recovery.history");
    List<Played> histories = seeds == null ? playAll(folder) : replay(seeds);

    Map<Event, Integer> events = new EnumMap<>(Event.class);
    histories.forEach(
        history -> history.events().forEach(event -> events.merge(event, 1, Integer::sum)));
    long inTime =
        histories.stream()
            .filter(history -> history.sums().get(history.sums().size() - 1).readInTime())
            .count();
    List<Judged> sums = histories.stream().flatMap(history -> history.sums().stream()).toList();
    List<Judged> unknown = sums.stream().filter(sum -> !sum.shown().complete()).toList();
    System.out.printf(
        "%d histories, %d read in time to their end. %d sums, %d unknown, %d of those needlessly: their terms were right.%nHistories with each event: %s%n",
        histories.size(),
        inTime,
        sums.size(),
        unknown.size(),
        unknown.stream().filter(sum -> sum.truth().matches(sum.shown())).count(),
        events);

    String faults =
        Stream.of(Fault.values())
            .map(fault -> describe(fault, histories))
            .collect(Collectors.joining());
    assertThat(faults).withFailMessage("%s%n%s", LEGEND, faults).isEmpty();
    if (histories.size() >= FEWEST_FOR_ALL_EVENTS) {
      assertThat(events).containsOnlyKeys(Event.values());
      assertThat(inTime).isGreaterThanOrEqualTo(histories.size() / 3);
    }
  }

  private static List<Played> playAll(Path folder) throws InterruptedException {
    ExecutorService pool =
        Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors() + 1);
    try {
      List<Future<Played>> playing =
          IntStream.range(0, HISTORIES)
              .mapToObj(seed -> pool.submit(() -> play(seed, folder.resolve("seed" + seed))))
              .toList();
      List<Played> histories = new ArrayList<>();
      for (Future<Played> history : playing) {
        try {
          histories.add(history.get());
        } catch (ExecutionException e) {
          throw new AssertionError("Seed " + histories.size() + " could not be played", e);
        }
      }
      return histories;
    } finally {
      pool.shutdownNow();
    }
  }

  private static Played play(int seed, Path folder) throws IOException {
    Played history = new DrawnHistory(seed, folder, /* keepsOutput= */ false).play();
    Utils.delete(folder.toFile());
    return history;
  }

  private static List<Played> replay(String seeds) throws IOException {
    List<Played> histories = new ArrayList<>();
    for (String seed : seeds.split(",", -1)) {
      histories.add(replay(Integer.parseInt(seed)));
    }
    return histories;
  }

  private static Played replay(int seed) throws IOException {
    Path folder = Path.of("target", "history", "seed-" + seed).toAbsolutePath();
    Utils.delete(folder.toFile());
    Played history = new DrawnHistory(seed, folder, /* keepsOutput= */ true).play();
    System.out.printf("  %s%nIts files are in %s%n", String.join("\n  ", history.story()), folder);
    return history;
  }

  /** Lists the seeds that show a fault, shortest story first, and tells the first stories. */
  private static String describe(Fault fault, List<Played> histories) {
    List<Played> failed =
        histories.stream()
            .filter(history -> history.faults().containsKey(fault))
            .sorted(Comparator.comparingInt(history -> history.faults().get(fault).size()))
            .toList();
    if (failed.isEmpty()) {
      return "";
    }
    return "%n== %s in %d: %s%n"
            .formatted(fault, failed.size(), failed.stream().map(Played::seed).toList())
        + failed.stream()
            .limit(STORIES)
            .map(history ->
                "-Drecovery.history=%d%n  %s%n"
                    .formatted(history.seed(), String.join("\n  ", history.faults().get(fault))))
            .collect(Collectors.joining());
  }
}
