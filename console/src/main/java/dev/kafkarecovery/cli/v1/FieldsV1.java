package dev.kafkarecovery.cli.v1;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.text.partitions.DecisionText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A JSON object of version 1: an unknown value is null, with the reason in {@code keyUnknown}. */
final class FieldsV1 {
  static final String RECOVERY_TOOL = "kafka-unclean-recovery";
  static final String NOT_COLLECTED = "not collected by this release";

  private final Map<String, @Nullable Object> values = new LinkedHashMap<>();

  static FieldsV1 document(String tool) {
    return new FieldsV1().put("version", 1).put("tool", tool);
  }

  static FieldsV1 of(TopicPartition id) {
    return new FieldsV1().put("topic", id.topic()).put("partition", id.partition());
  }

  static <T> Observed<T> known(Optional<T> value, String otherwise) {
    return value.map(Observed::known).orElse(Observed.unknown(Reason.NOT_REQUESTED, otherwise));
  }

  static Observed<Long> known(OptionalLong value, String otherwise) {
    return known(value.stream().boxed().findFirst(), otherwise);
  }

  /** An empty optional is written as null. */
  FieldsV1 put(String key, @Nullable Object value) {
    values.put(key, value);
    return this;
  }

  FieldsV1 observed(String key, Observed<?> value) {
    put(key, value.asOptional());
    value
        .why()
        .ifPresent(why ->
            put(
                key + "Unknown",
                why.detail().isEmpty() ? DecisionText.unknown(why) : why.detail()));
    return this;
  }

  FieldsV1 notCollected(String... keys) {
    for (String key : keys) {
      put(key, null).put(key + "Unknown", NOT_COLLECTED);
    }
    return this;
  }

  @JsonValue
  Map<String, @Nullable Object> values() {
    return values;
  }
}
