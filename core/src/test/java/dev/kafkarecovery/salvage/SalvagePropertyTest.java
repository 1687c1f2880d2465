package dev.kafkarecovery.salvage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.apache.kafka.common.utils.Utils;

final class SalvagePropertyTest {
  private static final TopicPartition P = new TopicPartition("payments", 0);

  /**
   * Wherever a run ends: the files hold each batch from the truncation offset on once, in order.
   */
  @Property(tries = 50)
  void any_interruption_and_resume_gives_the_same_bytes(
      @ForAll @Size(min = 1, max = 15) List<@IntRange(min = 1, max = 9) Integer> batches,
      @ForAll @IntRange(max = 99) int truncationPercent,
      @ForAll @IntRange(min = 1, max = 2_000) int chunkBytes,
      @ForAll @IntRange(min = 500, max = 3_000) int fileBytes,
      @ForAll @IntRange(max = 6) int readsBeforeStop,
      @ForAll @IntRange(max = 300) int lostInCrash,
      @ForAll @IntRange(max = 300) int garbage)
      throws Exception {
    FakeLogs logs = new FakeLogs();
    logs.chunkBytes = chunkBytes;
    batches.forEach(records -> logs.log(P, 2).batch(0, records, 20));
    long offset = logs.log(P, 2).end() * truncationPercent / 100;
    Path directory = Files.createTempDirectory("salvage");
    try {
      save(logs, directory, fileBytes, offset, () -> logs.reads.get() >= readsBeforeStop);
      crash(directory, lostInCrash, garbage);
      save(logs, directory, fileBytes, offset, () -> false);

      assertThat(bytes(directory)).isEqualTo(logs.log(P, 2).bytesFrom(offset));
      SalvageContents salvage = SalvageContents.read(directory);
      assertThat(salvage.ranges()).hasSize(1);
      assertThat(salvage.verify(salvage.ranges().get(0))).isEmpty();
    } finally {
      Utils.delete(directory.toFile());
    }
  }

  /** A record of a transaction, or its end. */
  record Entry(long producer, Kind kind) {}

  @Provide
  Arbitrary<List<Entry>> transactions() {
    return Combinators.combine(
            Arbitraries.longs().between(1, 3),
            Arbitraries.of(Kind.OPEN, Kind.COMMIT_MARKER, Kind.ABORT_MARKER))
        .as(Entry::new)
        .list()
        .ofMinSize(1)
        .ofMaxSize(40);
  }

  @Property(tries = 50)
  void transactions_end_as_the_next_marker_of_their_producer_says(
      @ForAll("transactions") List<Entry> entries) throws Exception {
    FakeLogs logs = new FakeLogs();
    FakeLogs.Log log = logs.log(P, 2);
    for (Entry entry : entries) {
      boolean abort = entry.kind() == Kind.ABORT_MARKER;
      log.batch(
          entry.kind() == Kind.OPEN
              ? SalvagedRecordsTest.transactional(log, entry.producer(), "v")
              : SalvagedRecordsTest.marker(log, entry.producer(), abort));
    }
    LinkedList<Kind> expected = new LinkedList<>();
    Map<Long, Kind> next = new HashMap<>();
    for (int n = entries.size() - 1; n >= 0; n--) {
      Entry entry = entries.get(n);
      if (entry.kind() == Kind.OPEN) {
        expected.addFirst(next.getOrDefault(entry.producer(), Kind.OPEN));
      } else {
        expected.addFirst(entry.kind());
        boolean abort = entry.kind() == Kind.ABORT_MARKER;
        next.put(entry.producer(), abort ? Kind.ABORTED : Kind.COMMITTED);
      }
    }
    Path directory = Files.createTempDirectory("salvage");
    try {
      save(logs, directory, 3_000, 0, () -> false);
      SalvageContents salvage = SalvageContents.read(directory);
      assertThat(new SalvagedRecords(salvage, salvage.ranges()))
          .toIterable()
          .extracting(SalvagedRecord::kind)
          .containsExactlyElementsOf(expected);
    } finally {
      Utils.delete(directory.toFile());
    }
  }

  private static void save(
      FakeLogs logs, Path directory, int fileBytes, long offset, BooleanSupplier stop)
      throws InterruptedException {
    try (Salvager salvager = new Salvager(directory, "c", logs, fileBytes, () -> Long.MAX_VALUE)) {
      var failed = salvager.save(List.of(logs.election(P, offset, 2)), stop).failed();
      assertThat(failed.isEmpty() || stop.getAsBoolean()).as("%s", failed).isTrue();
    }
  }

  /** As a power failure leaves it: the end of what is not in the manifest is missing or random. */
  private static void crash(Path directory, int lost, int garbage) throws IOException {
    Path manifest = directory.resolve("manifest.jsonl");
    List<String> lines = Files.readAllLines(manifest);
    if (lines.size() > 1) {
      String half = lines.get(1).substring(0, Math.min(lost, lines.get(1).length() - 1));
      Files.writeString(manifest, lines.get(0) + "\n" + half);
    }
    List<Path> files = files(directory);
    if (!files.isEmpty()) {
      Path last = files.get(files.size() - 1);
      byte[] bytes = Files.readAllBytes(last);
      Files.write(last, Arrays.copyOf(bytes, Math.max(0, bytes.length - lost)));
      Files.write(last, new byte[garbage], StandardOpenOption.APPEND);
    }
  }

  private static List<Path> files(Path directory) throws IOException {
    Path replica = directory.resolve("broker-2/payments-0");
    if (!Files.exists(replica)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(replica)) {
      return files.filter(file -> file.toString().endsWith(".log")).sorted().toList();
    }
  }

  private static byte[] bytes(Path directory) throws IOException {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (Path file : files(directory)) {
      all.write(Files.readAllBytes(file));
    }
    return all.toByteArray();
  }
}
