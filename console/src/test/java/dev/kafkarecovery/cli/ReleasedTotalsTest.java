package dev.kafkarecovery.cli;

import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.ParsedJournals;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.tui.screen.Golden;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The totals of every release's journals, after each of their runs. */
final class ReleasedTotalsTest {
  private static final Path RELEASES = Path.of("src/test/resources/releases");
  private static final Clock CLOCK =
      Clock.fixed(Instant.parse("2027-01-01T00:00:00Z"), ZoneOffset.UTC);

  @Test
  void they_stay_as_they_were(@TempDir Path folder) throws IOException {
    List<Path> journals;
    try (Stream<Path> files = Files.walk(RELEASES)) {
      journals =
          files
              .filter(
                  file -> file.toString().endsWith(".jsonl") && !file.endsWith("manifest.jsonl"))
              .sorted()
              .toList();
    }
    StringBuilder table = new StringBuilder();
    for (Path journal : journals) {
      Path name = RELEASES.relativize(journal);
      boolean ofSeries = name.getParent().endsWith("journals");
      Path state = Files.createDirectories(folder.resolve(ofSeries ? name.getParent() : name));
      Files.copy(journal, state.resolve(name.getFileName()));
      JournalStore store = new JournalStore(Optional.empty(), state, state, CLOCK);
      for (String cluster : ParsedJournals.clusters(store)) {
        new IncidentLog(store, cluster)
            .report()
            .ifPresent(report ->
                table.append(
                    "%s: %s; internal: %s\n"
                        .formatted(
                            name,
                            terms(report.net()),
                            terms(RecordTotals.of(report.topics(/* internal= */ true))))));
      }
    }
    Golden.screen("released-totals", table.toString());
  }

  private static String terms(RecordTotals net) {
    return "risk=%d saved=%d back=%d out=%d lost=%d untracked=%d%s%s"
        .formatted(
            net.atRisk(),
            net.restorable(),
            net.restored(),
            net.leftOut(),
            net.lost(),
            net.untracked(),
            net.upperBound() ? " bound" : "",
            net.unknown() ? " unknown" + net.unread() : "");
  }
}
