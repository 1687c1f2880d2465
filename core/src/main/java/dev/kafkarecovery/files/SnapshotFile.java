package dev.kafkarecovery.files;

import com.fasterxml.jackson.annotation.JsonProperty;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.legacy.SnapshotV1;
import java.nio.file.Path;

/** What was seen of a cluster, to be looked at later. */
public final class SnapshotFile {
  private static final int VERSION = 2;

  private record Document(
      @JsonProperty(required = true) int snapshotVersion,
      @JsonProperty(required = true) ClusterSnapshot cluster) {}

  private SnapshotFile() {}

  /**
   * Reads a snapshot.
   *
   * @throws FileException if it is none, or of a newer version
   */
  public static ClusterSnapshot read(Path file) {
    JsonFile json = new JsonFile(file, FileKind.SNAPSHOT);
    return json.version(VERSION, "snapshotVersion", "version").orElse(VERSION) == 1
        ? json.read(SnapshotV1.class).convert()
        : json.read(Document.class).cluster();
  }

  /**
   * Writes a snapshot, wholly or not at all.
   *
   * @throws FileException if it cannot be written, or exists and must not be overwritten
   */
  public static void write(Path file, ClusterSnapshot snapshot, boolean overwrite) {
    TextFile.writeJson(
        file, FileKind.SNAPSHOT, new Document(VERSION, snapshot), /* indented= */ false, overwrite);
  }
}
