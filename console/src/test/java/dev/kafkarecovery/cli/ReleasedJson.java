package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Compares today's JSON with what a release printed or promised. */
final class ReleasedJson {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Prose and times: only their type is promised. */
  private static final Set<String> FREE =
      Set.of(
          "sentence",
          "text",
          "advice",
          "reason",
          "explanation",
          "warnings",
          "unknown",
          "takenAt",
          "problem",
          "effect",
          "next",
          "details",
          "detail");

  private ReleasedJson() {}

  static void assertValid(Path schema, String output) throws IOException {
    assertThat(new PublishedSchema(schema).validate(JSON.readTree(output))).isEmpty();
  }

  /** The output has the fields of a verb's document and of its result, from another incident. */
  static void assertHasFields(String released, String output) throws IOException {
    for (String pointer : List.of("", "/result")) {
      JsonNode now = JSON.readTree(output).at(pointer);
      for (var field : JSON.readTree(released).at(pointer).properties()) {
        assertThat(now.path(field.getKey()).getNodeType())
            .as("%s/%s", pointer, field.getKey())
            .isEqualTo(field.getValue().getNodeType());
      }
    }
  }

  /** Today's type has every field and constant of the released document. */
  static void assertExpressible(Class<?> type, String released) throws IOException {
    assertSame(
        List.of(), List.of(), released, JSON.writeValueAsString(JSON.readValue(released, type)));
  }

  /**
   * @param except the fields and the kinds of findings that need more than the fake cluster has
   */
  static void assertSame(
      List<String> notCollected, List<String> except, String released, String output)
      throws IOException {
    JsonNode old = documents(released);
    for (String field : except) {
      old.findParents(field).forEach(parent -> ((ObjectNode) parent).remove(field));
    }
    for (JsonNode findings : old.findValues("findings")) {
      if (findings instanceof ArrayNode list) {
        list.removeIf(finding -> except.contains(finding.path("kind").asText()));
      }
    }
    compare("", old, documents(output), notCollected);
  }

  private static JsonNode documents(String text) throws IOException {
    return JSON.valueToTree(JSON.readerFor(JsonNode.class).readValues(text).readAll());
  }

  private static void compare(String path, JsonNode old, JsonNode now, List<String> notCollected) {
    assertThat(now.getNodeType()).as(path).isEqualTo(old.getNodeType());
    if (path.endsWith("Unknown")
        || path.endsWith(".lastCheck.at")
        || FREE.contains(path.substring(path.lastIndexOf('.') + 1))) {
      return;
    }
    if (old.isArray()) {
      assertThat(now.size()).as("%s: %s", path, now).isEqualTo(old.size());
      for (int i = 0; i < old.size(); i++) {
        compare(path + "." + i, old.get(i), now.get(i), notCollected);
      }
    } else if (old.isObject()) {
      old.forEachEntry((key, value) -> {
        boolean unknown = now.path(key).isNull() && now.path(key + "Unknown").isTextual();
        // A value that the release did not collect may be known now.
        String field = key.replaceFirst("Unknown$", "");
        boolean gained =
            old.path(field + "Unknown").asText().equals("not collected by this release")
                && now.has(field);
        if (!gained && !(unknown && notCollected.contains(key))) {
          compare(path + "." + key, value, now.path(key), notCollected);
        }
      });
    } else {
      assertThat(now).as(path).isEqualTo(old);
    }
  }
}
