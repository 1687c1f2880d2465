package dev.kafkarecovery.store;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import dev.kafkarecovery.cluster.Observed;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tells a known value from an unknown one by the first field of either. Jackson's own deduction
 * would buffer each value and parse it twice, and a snapshot consists mostly of these.
 */
final class ObservedReader extends JsonDeserializer<Observed<?>> implements ContextualDeserializer {
  private final Map<String, JsonDeserializer<Object>> byField;

  ObservedReader() {
    this(Map.of());
  }

  private ObservedReader(Map<String, JsonDeserializer<Object>> byField) {
    this.byField = byField;
  }

  @Override
  public JsonDeserializer<?> createContextual(
      DeserializationContext context, @Nullable BeanProperty property) throws JsonMappingException {
    JavaType type = context.getContextualType();
    JsonDeserializer<Object> known =
        context.findContextualValueDeserializer(
            context.constructSpecializedType(type, Observed.Known.class), property);
    JsonDeserializer<Object> unknown =
        context.findContextualValueDeserializer(
            context.constructSpecializedType(type, Observed.Unknown.class), property);
    return new ObservedReader(Map.of("value", known, "reason", unknown, "detail", unknown));
  }

  @Override
  public Observed<?> deserialize(JsonParser json, DeserializationContext context)
      throws IOException {
    if (json.isExpectedStartObjectToken()) {
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        JsonDeserializer<Object> reader = byField.get(json.currentName());
        if (reader != null) {
          return (Observed<?>) reader.deserialize(json, context);
        }
        json.nextToken();
        json.skipChildren();
      }
    }
    return context.reportInputMismatch(Observed.class, "neither a value nor a reason");
  }
}
