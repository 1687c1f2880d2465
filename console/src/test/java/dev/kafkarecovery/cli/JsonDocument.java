package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads what a tool printed with {@code --output json}: it must be as docs/report.schema.json says.
 */
public final class JsonDocument {
  private static final PublishedSchema SCHEMA = PublishedSchema.inDocs("report.schema.json");

  private JsonDocument() {}

  public static JsonNode read(String text) {
    try {
      JsonNode document =
          new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(text);
      assertThat(SCHEMA.validate(document)).as(text).isEmpty();
      return document;
    } catch (IOException failure) {
      throw new AssertionError("not one JSON document: " + text, failure);
    }
  }

  /** The topics whose loss a verb's document calls unknown for this cause. */
  public static List<String> unknownTopics(JsonNode document, String cause) {
    List<String> topics = new ArrayList<>();
    for (JsonNode unknown : document.at("/netResult/unknown")) {
      if (unknown.get("cause").asText().equals(cause)) {
        unknown.get("topics").forEach(topic -> topics.add(topic.asText()));
      }
    }
    return topics;
  }
}
