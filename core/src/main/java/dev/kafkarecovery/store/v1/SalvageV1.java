package dev.kafkarecovery.store.v1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;

/** Manifest lines and record headers of version 1. The segment files have not changed. */
public final class SalvageV1 {
  /** The format name in the first line of a manifest, which has the version beside it. */
  public static final String FORMAT = "kafka-recovery-salvage";

  private static final String CHECKSUM = "lineCrc32c";

  private SalvageV1() {}

  /**
   * Returns a manifest line in today's form. The end of the elected log was not stored.
   *
   * @throws IllegalArgumentException if the line does not match its checksum
   */
  public static JsonNode convert(JsonNode line) {
    if (line.has("range")) {
      return line;
    }
    ObjectNode range = line.deepCopy();
    JsonNode expected = range.remove(CHECKSUM);
    if (expected != null && !expected.asText().equals(checksum(range))) {
      throw new IllegalArgumentException("it does not match its checksum");
    }
    ObjectNode partition = range.putObject("partition");
    partition.set("topic", line.get("topic"));
    partition.set("partition", line.get("partition"));
    ObjectNode saved = range.objectNode();
    saved.set("range", range);
    saved.set("savedAt", line.get("kept"));
    saved.set("deleted", line.get("gone"));
    saved.set("files", line.get("files"));
    return saved;
  }

  /** Covers the compact line without its closing brace. */
  private static String checksum(JsonNode line) {
    byte[] bytes = line.toString().getBytes(StandardCharsets.UTF_8);
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, bytes.length - 1);
    return HexFormat.of().toHexDigits((int) crc.getValue());
  }

  /**
   * Joins the origin headers of a record that version 1 produced into today's position header.
   *
   * @param header returns the last value of a header
   */
  public static Optional<String> position(Function<String, Optional<String>> header) {
    return header
        .apply("salvage.topic")
        .map(topic ->
            "%s-%s@%s:%s"
                .formatted(
                    topic,
                    header.apply("salvage.partition").orElse(""),
                    header.apply("salvage.epoch").orElse(""),
                    header.apply("salvage.offset").orElse("")));
  }
}
