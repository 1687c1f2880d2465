package dev.kafkarecovery.store;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.kafkarecovery.cluster.ClusterPaths;
import dev.kafkarecovery.common.DebugLog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps the paths of each cluster's nodes for a later incident, in a file per cluster ID. While no
 * broker answers the ID is unknown, so a file is found by its bootstrap addresses. The paths only
 * save typing: a file that cannot be read or written is passed over.
 *
 * @param addresses the {@code host:port} of this run
 */
public record PathsFolder(Path folder, Set<String> addresses) {
  private static final int VERSION = 1;

  /** The ID comes from a broker's disk, and becomes a file name. */
  private static final Pattern CLUSTER_ID = Pattern.compile("[\\w-]{1,64}");

  private static final Pattern PATH = Pattern.compile("/[ -~]*");

  private record Document(
      @JsonProperty(required = true) int pathsVersion,
      @JsonProperty(required = true) Instant savedAt,
      @JsonProperty(required = true) List<String> bootstrapServers,
      @JsonProperty(required = true) ClusterPaths cluster) {}

  /** Those of the cluster that was last seen at one of the addresses. */
  public ClusterPaths read() {
    List<Document> documents = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      files
          .filter(file -> file.toString().endsWith(".json"))
          .forEach(file -> read(file).ifPresent(documents::add));
    } catch (IOException | UncheckedIOException e) {
      return ClusterPaths.NONE;
    }
    return documents.stream()
        .filter(document -> !Collections.disjoint(document.bootstrapServers(), addresses))
        .max(Comparator.comparing(Document::savedAt))
        .map(Document::cluster)
        .orElse(ClusterPaths.NONE);
  }

  private static Optional<Document> read(Path file) {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try {
      Document document = new JsonFile(file, FileKind.SETTINGS).read(Document.class);
      boolean usable =
          document.pathsVersion() == VERSION
              && document.cluster().nodes().stream().allMatch(PathsFolder::absolute);
      return usable ? Optional.of(document) : Optional.empty();
    } catch (FileException e) {
      DebugLog.failure("reading remembered paths", e);
      return Optional.empty();
    }
  }

  private static boolean absolute(ClusterPaths.Node node) {
    List<String> paths = new ArrayList<>(node.directories());
    node.configFile().ifPresent(paths::add);
    node.serverLog().ifPresent(paths::add);
    return paths.stream().allMatch(PATH.asMatchPredicate());
  }

  /** Adds these nodes and this run's addresses to the cluster's file. */
  public void write(ClusterPaths paths, Instant now) {
    if (addresses.isEmpty() || !CLUSTER_ID.matcher(paths.clusterId()).matches()) {
      return;
    }
    Path file = folder.resolve(paths.clusterId() + ".json");
    Optional<Document> earlier = read(file);
    Set<String> servers = new TreeSet<>(addresses);
    earlier.ifPresent(document -> servers.addAll(document.bootstrapServers()));
    ClusterPaths all =
        new ClusterPaths(
            paths.clusterId(),
            earlier.map(document -> document.cluster().nodes()).orElse(List.of()));
    for (ClusterPaths.Node node : paths.nodes()) {
      if (absolute(node)) {
        all = all.with(node);
      }
    }
    try {
      Files.createDirectories(folder);
      TextFile.writeJson(
          file,
          FileKind.SETTINGS,
          new Document(VERSION, now, List.copyOf(servers), all),
          /* indented= */ true,
          /* overwrite= */ true);
    } catch (IOException | FileException e) {
      DebugLog.failure("remembering paths", e);
    }
  }
}
