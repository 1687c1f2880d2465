package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * What keeps a broker from starting in the scenario {@code will-not-start}. No record is harmed.
 */
public enum Damage {
  /** {@code recovery-point-offset-checkpoint} holds zeros. */
  CHECKPOINT,
  /** A folder that is no partition lies among the logs. */
  FOREIGN_FOLDER,
  /** {@code meta.properties} names another cluster. */
  CLUSTER_ID,
  /** {@code meta.properties} names another node. */
  NODE_ID,
  /** {@code meta.properties} is gone. */
  META_PROPERTIES,
  /** One {@code partition.metadata} holds zeros. */
  PARTITION_METADATA;

  /** What a file system can leave of a file whose data had not reached the disk. */
  private static final byte[] ZEROS = new byte[43];

  /** The name on the command line, such as {@code foreign-folder}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** The damage with this label; throws a {@link LabException} that lists the labels. */
  public static Damage named(String label) {
    return Stream.of(values())
        .filter(one -> one.label().equals(label))
        .findFirst()
        .orElseThrow(() ->
            new LabException.Usage(
                "No cause is called %s; the causes are: %s."
                    .formatted(
                        label,
                        Stream.of(values()).map(Damage::label).collect(Collectors.joining(", ")))));
  }

  /** Damages every log directory of a stopped broker, since it would run on with a sound one. */
  public void inflict(List<Path> logDirs) {
    for (Path dir : logDirs) {
      try {
        inflict(dir);
      } catch (IOException e) {
        throw new LabException("Cannot damage " + dir + ": " + e + ".", e);
      }
    }
  }

  private void inflict(Path dir) throws IOException {
    Path meta = dir.resolve("meta.properties");
    switch (this) {
      case CHECKPOINT -> Files.write(dir.resolve("recovery-point-offset-checkpoint"), ZEROS);
      case FOREIGN_FOLDER -> Files.createDirectory(dir.resolve("backup"));
      case CLUSTER_ID -> set(meta, "cluster\\.id", Uuid.randomUuid().toString());
      case NODE_ID -> set(meta, "node\\.id|broker\\.id", "33");
      case META_PROPERTIES -> Files.delete(meta);
      case PARTITION_METADATA -> Files.write(firstPartitionMetadata(dir), ZEROS);
    }
  }

  private static void set(Path file, String key, String value) throws IOException {
    Files.writeString(
        file, Files.readString(file).replaceAll("(?m)^(" + key + ")=.*", "$1=" + value));
  }

  private static Path firstPartitionMetadata(Path dir) throws IOException {
    try (Stream<Path> files =
        Files.find(dir, 2, (file, any) -> file.endsWith("partition.metadata"))) {
      return files.sorted().findFirst().orElseThrow(() -> new IOException("it has no partition"));
    }
  }
}
