package dev.kafkarecovery.text.records;

import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Saved records, for people and as JSON. */
public final class SalvageText {
  public static final String IN_FILES =
      "The files hold each replica's whole batches, with their transaction markers and any records before the truncation. The report counts each truncated record once.";

  private SalvageText() {}

  /** {@code 3 ranges with 5,120 records in all copies, 1.2 GiB}. */
  public static String size(SalvageContents salvage) {
    return "%s with %s in all copies, %s"
        .formatted(
            Words.count(salvage.ranges().size(), "range"),
            Words.count(salvage.ranges().stream().mapToLong(SavedRange::records).sum(), "record"),
            Words.size(salvage.ranges().stream().mapToLong(SavedRange::bytes).sum()));
  }

  /** A line for each range. */
  public static List<String> table(SalvageContents salvage) {
    TextTable table =
        new TextTable()
            .column("PARTITION", Align.LEFT)
            .column("BROKER", Align.RIGHT)
            .column("SAVED FROM", Align.RIGHT)
            .column("LOG END", Align.RIGHT)
            .column("RECORDS IN FILES", Align.RIGHT)
            .column("SIZE", Align.RIGHT)
            .column("COMPARED WITH", Align.RIGHT)
            .column("SAVED", Align.LEFT);
    for (SavedRange saved : salvage.ranges()) {
      long deleted = saved.deleted().stream().mapToLong(gone -> gone.to() - gone.from()).sum();
      table.row(
          saved.range().partition().toString(),
          String.valueOf(saved.range().broker()),
          Words.number(saved.range().from()),
          Words.number(saved.range().to()),
          Words.number(saved.records()),
          Words.size(saved.bytes()),
          saved.range().leader() == saved.range().broker()
              ? "-"
              : String.valueOf(saved.range().leader()),
          saved.savedAt()
              + saved.folder().map(folder -> " in " + folder).orElse("")
              + (deleted == 0
                  ? ""
                  : " without %s deleted or damaged".formatted(Words.number(deleted))));
    }
    return table.lines();
  }

  /** A record as fields of JSON. */
  public static Map<String, @Nullable Object> fields(SalvagedRecord record) {
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("topic", record.position().partition().topic());
    fields.put("partition", record.position().partition().partition());
    fields.put("broker", record.broker());
    fields.put("epoch", record.position().leaderEpoch());
    fields.put("offset", record.position().offset());
    fields.put("timestamp", record.timestampMs());
    fields.put("timestampType", record.appendTime() ? "LogAppendTime" : "CreateTime");
    if (record.producerId() >= 0) {
      fields.put("producerId", record.producerId());
    }
    if (record.kind().marker()) {
      fields.put("control", record.kind().name().replace("_MARKER", "").toLowerCase(Locale.ROOT));
      return fields;
    }
    fields.put("key", text(record.key()));
    fields.put("value", text(record.value()));
    fields.put(
        "headers",
        record.headers().stream()
            .map(header -> Arrays.asList(header.key(), text(header.value())))
            .toList());
    if (record.kind() != Kind.PLAIN) {
      fields.put("transaction", record.kind().name().toLowerCase(Locale.ROOT));
    }
    return fields;
  }

  /** A text if it is one in UTF-8, or else <code>{"base64":"AP+A"}</code>. */
  public static @Nullable Object text(Optional<ByteBuffer> bytes) {
    if (bytes.isEmpty()) {
      return null;
    }
    try {
      // A new decoder refuses what is no text; Charset.decode would replace it.
      return StandardCharsets.UTF_8.newDecoder().decode(bytes.get().duplicate()).toString();
    } catch (CharacterCodingException e) {
      return Map.of("base64", bytes.get());
    }
  }

  /** Names a folder inside the chosen directory that the command does not read. */
  public static String notIncluded(Path runFolder) {
    return "NOT INCLUDED: %s contains records from another cluster."
        .formatted(Words.place(runFolder));
  }
}
