package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.operation.salvage.SaveProposal;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SavedRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Gathers the {@code result} of a save's JSON document while the save runs. */
public final class SaveResult {
  /**
   * @param contents of the whole directory; empty after a dry run, and if it has no manifest
   * @param volumes empty unless the disks were saved after a comparison with the leaders
   */
  record Document(
      String directory,
      boolean dryRun,
      boolean complete,
      Optional<Contents> contents,
      List<Volume> volumes,
      List<String> problems) {}

  /** Each replica's copy of a record counts. */
  record Contents(int ranges, long records, long bytes) {}

  record Volume(int broker, SaveProposal.Volume state, String text) {}

  private final Output output;
  private final Path directory;
  private final boolean dryRun;
  private final List<Volume> volumes = new ArrayList<>();
  private final Set<String> problems = new LinkedHashSet<>();

  public SaveResult(Output output, Path directory, boolean dryRun) {
    this.output = output;
    this.directory = directory;
    this.dryRun = dryRun;
  }

  /** Prints a problem once, and keeps it for the document. */
  public void problem(String sentence) {
    if (problems.add(sentence)) {
      output.error(sentence);
    }
  }

  /** Keeps the problems that a review or a listing has printed. */
  public void shown(List<String> sentences) {
    problems.addAll(sentences);
  }

  /** Prints whether a broker's volume is still needed, and keeps that for the document. */
  public void volume(SaveProposal after, int broker, DiskContents disk, String text) {
    output.line(text);
    volumes.add(new Volume(broker, after.volume(broker, disk), text));
  }

  /** Hands the result of a save that ends with this status to the JSON document. */
  public void finish(int status) {
    output.document(() ->
        new Document(
            directory.toAbsolutePath().toString(),
            dryRun,
            status == ExitStatus.FINE,
            dryRun ? Optional.empty() : contents(),
            volumes,
            List.copyOf(problems)));
  }

  private Optional<Contents> contents() {
    try {
      List<SavedRange> ranges = SalvageContents.read(directory).ranges();
      return Optional.of(
          new Contents(
              ranges.size(),
              ranges.stream().mapToLong(SavedRange::records).sum(),
              ranges.stream().mapToLong(SavedRange::bytes).sum()));
    } catch (SalvageException e) {
      // A save that found nothing writes no manifest.
      return Optional.empty();
    }
  }
}
