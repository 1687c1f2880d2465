package dev.kafkarecovery.cli.v1;

import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.records.SalvageText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The documents of kafka-recovery saved list and print. */
public final class SalvageJsonV1 {
  private SalvageJsonV1() {}

  public static Object listing(SalvageContents salvage, boolean verified, List<String> faults) {
    String absent = "not recorded in the manifest";
    return new FieldsV1()
        .observed(
            "clusterId",
            FieldsV1.known(Optional.of(salvage.clusterId()).filter(id -> !id.isEmpty()), absent))
        .observed("created", FieldsV1.known(salvage.created(), absent))
        .put("verified", verified)
        .put("faults", faults)
        .put("tails", ComputedList.of(salvage.ranges(), SalvageJsonV1::tail));
  }

  private static FieldsV1 tail(SavedRange saved) {
    TruncatedRange range = saved.range();
    return FieldsV1.of(range.partition())
        .put("topicId", range.topicId())
        .put("broker", range.broker())
        .put("leader", range.leader())
        .put("from", range.from())
        .put("to", range.to())
        .put("records", saved.records())
        .put("bytes", saved.bytes())
        .put(
            "beginsBelowCut",
            saved.files().stream().anyMatch(file -> file.firstOffset() < range.from()))
        .put("kept", saved.savedAt())
        .put(
            "files",
            saved.files().stream()
                .map(file -> saved.directory(Path.of("")).resolve(file.name()).toString())
                .toList());
  }

  /** Differs from version 2 in binary data, headers and records below the truncation offset. */
  public static Object record(SalvagedRecord record) {
    FieldsV1 fields = new FieldsV1();
    SalvageText.fields(record).forEach((key, value) -> put(fields, key, value));
    if (!record.kind().marker()) {
      fields.put(
          "headers",
          record.headers().stream()
              .map(header ->
                  put(
                      new FieldsV1().put("key", header.key()),
                      "value",
                      SalvageText.text(header.value())))
              .toList());
    }
    return record.truncated() ? fields : fields.put("belowCut", true);
  }

  private static FieldsV1 put(FieldsV1 fields, String key, @Nullable Object value) {
    return value instanceof Map<?, ?> binary
        ? fields.put(key + "Base64", binary.get("base64"))
        : fields.put(key, value);
  }
}
