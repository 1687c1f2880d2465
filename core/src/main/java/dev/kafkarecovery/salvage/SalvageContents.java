package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.OffsetSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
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
public record SalvageContents(
    Path directory, String clusterId, Optional<String> created, List<SavedRange> ranges) {
  static final String MANIFEST = "manifest.jsonl";

  /** What kind of directory it is. */
  record Header(String format, String clusterId) {
    static final String FORMAT = "kafka-salvage-2";
  }

  public SalvageContents {
    ranges = List.copyOf(ranges);
  }

  /**
   * Reads the manifest of a directory.
   *
   * @throws SalvageException if there is none, or it is damaged
   */
  public static SalvageContents read(Path directory) {
    return ManifestReader.read(directory)
        .orElseThrow(() ->
            new SalvageException(
                "%s contains no salvaged records: name the directory of a save, or the --salvage-dir of an election"
                    .formatted(directory)));
  }

  /**
   * Reads a directory and the console's run folders in it. If the directory has a manifest of its
   * own, folders of other clusters are left out.
   *
   * @throws SalvageException as {@link #read}, and if the cluster is ambiguous
   */
  public static SalvageContents readAll(Path directory) {
    List<SalvageContents> parts = new ArrayList<>();
    ManifestReader.read(directory).ifPresent(parts::add);
    Optional<String> cluster =
        parts.stream().map(SalvageContents::clusterId).filter(id -> !id.isEmpty()).findFirst();
    for (Path folder : runFolders(directory)) {
      ManifestReader.read(folder)
          .filter(run -> cluster.stream().allMatch(run.clusterId::equals))
          .ifPresent(parts::add);
    }
    return parts.isEmpty() ? read(directory) : combine(directory, parts);
  }

  /** The run folders in this directory that hold records of another cluster. */
  public List<Path> unexpectedFolders() {
    return runFolders(directory).stream()
        .filter(folder ->
            ManifestReader.read(folder)
                .filter(run -> !clusterId.isEmpty() && !run.clusterId.equals(clusterId))
                .isPresent())
        .toList();
  }

  /**
   * Several directories as one.
   *
   * @throws SalvageException if they are of different clusters
   */
  public static SalvageContents combine(Path directory, List<SalvageContents> parts) {
    Map<String, Path> clusters = new TreeMap<>();
    List<SavedRange> ranges = new ArrayList<>();
    for (SalvageContents part : parts) {
      clusters.put(part.clusterId, part.directory);
      Path folder =
          part.directory.startsWith(directory)
              ? directory.relativize(part.directory)
              : part.directory.toAbsolutePath();
      part.ranges.forEach(saved ->
          ranges.add(saved.in(Optional.of(folder.toString()).filter(name -> !name.isEmpty()))));
    }
    clusters.remove("");
    if (clusters.size() > 1) {
      throw new SalvageException(
          "%s contains records from several clusters: specify one folder, such as %s"
              .formatted(
                  directory,
                  clusters.entrySet().stream()
                      .map(entry -> "%s (cluster %s)".formatted(entry.getValue(), entry.getKey()))
                      .collect(Collectors.joining(" or "))));
    }
    return new SalvageContents(directory, parts.get(0).clusterId, parts.get(0).created, ranges);
  }

  /** The same directory with only these ranges. */
  public SalvageContents with(List<SavedRange> chosen) {
    return new SalvageContents(directory, clusterId, created, chosen);
  }

  /** Reads the files of a range and compares them with the manifest; gives a sentence per fault. */
  public List<String> verify(SavedRange saved) {
    Path replica = saved.directory(directory);
    return saved.files().stream()
        .map(file -> BatchSummary.fault(replica.resolve(file.name()), file))
        .flatMap(Optional::stream)
        .toList();
  }

  /** The salvage directories that runs of the console made inside a directory. */
  public static List<Path> runFolders(Path directory) {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(SalvageContents::isRunFolder).sorted().toList();
    } catch (IOException e) {
      // Reading its manifest says what is wrong with the directory.
      return List.of();
    }
  }

  public static boolean isRunFolder(Path path) {
    return String.valueOf(path.getFileName()).matches("\\d{8}T\\d{6}Z-\\d+");
  }

  /** Throws a {@link SalvageException} that names each damaged file of a range. */
  public void requireIntact(SavedRange saved) {
    List<String> faults = verify(saved);
    if (!faults.isEmpty()) {
      throw new SalvageException(String.join("; ", faults));
    }
  }

  /**
   * Returns the chosen ranges that have all their files, so that a missing one does not hold up the
   * others.
   *
   * @param passedOver takes the fault of each other range, unless one of these has all its records
   * @throws SalvageException if a file is damaged
   */
  public List<SavedRange> intact(Predicate<SavedRange> chosen, Consumer<String> passedOver) {
    List<SavedRange> present = new ArrayList<>(ranges.stream().filter(chosen).toList());
    List<SavedRange> absent = present.stream().filter(this::lacksFiles).toList();
    present.removeAll(absent);
    present.forEach(this::requireIntact);
    for (SavedRange gone : absent) {
      if (present.stream().noneMatch(saved -> hasAllOf(saved, gone))) {
        verify(gone).forEach(passedOver);
      }
    }
    return present;
  }

  private boolean lacksFiles(SavedRange saved) {
    return saved.files().stream()
        .anyMatch(file -> Files.notExists(saved.directory(directory).resolve(file.name())));
  }

  private boolean hasAllOf(SavedRange saved, SavedRange other) {
    return saved.range().from() <= other.range().from()
        && saved.deleted().isEmpty()
        && other.lastEpoch().isPresent()
        && new OffsetSet(SavedBatches.epochs(directory, saved))
            .contains(other.lastEpoch().getAsInt(), other.range().to() - 1);
  }
}
