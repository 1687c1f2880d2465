package dev.kafkarecovery.salvage;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.store.FileContent;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.FileKind;
import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.store.v1.SalvageV1;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads a manifest of any release. A line that was cut short counts as not written. */
final class ManifestReader {
  private static final int VERSION = 2;
  private static final String FORMAT_PREFIX = "kafka-salvage-";

  private record ReplicaId(TopicPartition partition, int broker) {}

  private final Path file;
  private Optional<JsonNode> header = Optional.empty();
  private final Set<SavedRange> ranges = new LinkedHashSet<>();
  private final Map<ReplicaId, List<SavedRange>> byReplica = new HashMap<>();
  private boolean versionOne;
  private int tornLine;

  private ManifestReader(Path file) {
    this.file = file;
  }

  /**
   * Returns what a directory holds; empty if it has no manifest yet.
   *
   * @throws SalvageException if the manifest is damaged, too large or of a newer version
   */
  static Optional<SalvageContents> read(Path directory) {
    ManifestReader reader = new ManifestReader(directory.resolve(SalvageContents.MANIFEST));
    if (Files.exists(reader.file)) {
      try {
        FileContent.of(reader.file, FileKind.MANIFEST).forEachLine(reader::take);
      } catch (FileException e) {
        throw new SalvageException(String.valueOf(e.getMessage()));
      }
    }
    return reader.header.map(first ->
        new SalvageContents(
            directory,
            first.path("clusterId").asText(),
            Optional.ofNullable(first.path("created").textValue()),
            List.copyOf(reader.ranges)));
  }

  private void take(String text, int number) {
    // Version 1 went on after a torn line; later versions overwrite it.
    if (tornLine > 0 && !versionOne) {
      throw damaged(tornLine, "it is truncated");
    }
    try {
      Optional<JsonNode> line = Json.parse(text);
      if (line.isEmpty()) {
        tornLine = number;
      } else if (header.isEmpty()) {
        checkHeader(line.get());
        header = line;
      } else {
        add(
            Json.value(versionOne ? SalvageV1.convert(line.get()) : line.get(), SavedRange.class)
                .in(Optional.empty()));
      }
    } catch (IllegalArgumentException e) {
      throw damaged(number, String.valueOf(e.getMessage()));
    }
  }

  private void checkHeader(JsonNode line) {
    String format = line.path("format").asText();
    versionOne = format.equals(SalvageV1.FORMAT);
    if (!versionOne && !format.startsWith(FORMAT_PREFIX)) {
      throw new IllegalArgumentException("it has the unknown format '%.60s'".formatted(format));
    }
    FileKind.MANIFEST.checkVersion(
        file,
        versionOne ? line.path("version").asText() : format.substring(FORMAT_PREFIX.length()),
        VERSION);
    if (!line.path("clusterId").isTextual()) {
      throw new IllegalArgumentException("clusterId is missing");
    }
  }

  private void add(SavedRange newer) {
    List<SavedRange> own =
        byReplica.computeIfAbsent(
            new ReplicaId(newer.range().partition(), newer.range().broker()),
            id -> new ArrayList<>(1));
    for (SavedRange older : List.copyOf(own)) {
      if (older.range().overlaps(newer.range())) {
        own.remove(older);
        ranges.remove(older);
      }
    }
    own.add(newer);
    ranges.add(newer);
  }

  private SalvageException damaged(int number, String why) {
    return new SalvageException(
        "line %d of %s is damaged: %s. Correct or remove the line in a copy of the directory"
            .formatted(number, file, why));
  }
}
