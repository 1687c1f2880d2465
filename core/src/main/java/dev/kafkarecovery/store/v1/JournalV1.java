package dev.kafkarecovery.store.v1;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Journal lines of version 1. One file can hold lines of several versions. */
public final class JournalV1 {
  /** Includes run-ended, which did not say whether the orders were restored. */
  private static final Set<String> NO_ORDER_CHANGE =
      Set.of(
          "elect-sent",
          "elect-answered",
          "held-back",
          "came-back",
          "released",
          "salvage-choice",
          "salvage-begun",
          "salvage-done",
          "salvage-failed",
          "run-ended");

  private JournalV1() {}

  /** Returns the line in today's form; empty for an old event that does not affect orders. */
  public static Optional<JsonNode> convert(JsonNode line) {
    String event = line.path("event").asText();
    if (line.has("run")) {
      return Optional.of(line);
    }
    if (NO_ORDER_CHANGE.contains(event)) {
      return Optional.empty();
    }
    return Optional.of(
        switch (event) {
          case "reorder-sent" -> line("order-sent", changes(line));
          case "reorder-answered" -> line("order-answered", line.path("answers"));
          case "restore-order-sent" -> line(event, changes(line));
          case "restore-order-answered" -> line(event, line.path("answers"));
          default -> line;
        });
  }

  private static JsonNode line(String event, JsonNode partitions) {
    return JsonNodeFactory.instance.objectNode().put("event", event).set("partitions", partitions);
  }

  private static JsonNode changes(JsonNode line) {
    JsonNode from = line.path("from");
    JsonNode to = line.path("to");
    if (!to.isObject() || from.size() != to.size()) {
      throw new IllegalArgumentException("from and to must name the same partitions");
    }
    ObjectNode changes = JsonNodeFactory.instance.objectNode();
    for (Map.Entry<String, JsonNode> order : to.properties()) {
      ObjectNode change = changes.putObject(order.getKey());
      change.set("before", from.get(order.getKey()));
      change.set("set", order.getValue());
    }
    return changes;
  }
}
