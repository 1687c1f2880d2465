package dev.kafkarecovery.salvage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a salvage directory holds, by its manifest: JSON lines, first {@link Header}, then a {@link
 * SavedRange} each.
 *
 * @param clusterId the cluster that the records come from; empty if the manifest lacks it
 * @param created when the directory was made, if the manifest says so
 * @param ranges in the order in which they were saved. Of ranges of one replica that overlap, only
 *     the newest
 */
public record Salvage(
    Path directory, String clusterId, Optional<String> created, List<SavedRange> ranges) {
  static final String MANIFEST = "manifest.jsonl";

  /** What kind of directory it is. */
  record Header(String format, String clusterId) {
    static final String FORMAT = "kafka-salvage-2";
  }

  public Salvage {
    ranges = List.copyOf(ranges);
  }

  /**
   * Reads the manifest of a directory.
   *
   * @throws SalvageException if there is none, or it is damaged
   */
  public static Salvage read(Path directory) {
    return ManifestReader.read(directory)
        .orElseThrow(
            () ->
                new SalvageException(
                    ("%s contains no salvaged records: specify the directory given as"
                            + " --salvage-dir")
                        .formatted(directory)));
  }

  /** The same directory with only these ranges. */
  public Salvage with(List<SavedRange> chosen) {
    return new Salvage(directory, clusterId, created, chosen);
  }

  /** Reads the files of a range and compares them with the manifest; gives a sentence per fault. */
  public List<String> verify(SavedRange saved) {
    Path replica = saved.range().directory(directory);
    return saved.files().stream()
        .map(file -> BatchSummary.fault(replica.resolve(file.name()), file))
        .flatMap(Optional::stream)
        .toList();
  }

  /** The salvage directories that runs of the console made inside a directory. */
  public static List<Path> runFolders(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(Salvage::isRunFolder).sorted().toList();
    } catch (IOException e) {
      // Reading its manifest says what is wrong with the directory.
      return List.of();
    }
  }

  static boolean isRunFolder(Path path) {
    return String.valueOf(path.getFileName()).matches("\\d{8}T\\d{6}Z-\\d+");
  }
}
