package dev.kafkarecovery.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A JSON schema of the manual or of a release. Its validator has another Jackson than ours. */
final class PublishedSchema {
  private final Schema schema;

  PublishedSchema(Path file) {
    try {
      schema =
          SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12)
              .getSchema(Files.readString(file), InputFormat.JSON);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  static PublishedSchema inDocs(String name) {
    return new PublishedSchema(Path.of(System.getProperty("recovery.home"), "docs", name));
  }

  /** Returns what is wrong with the document. */
  List<String> validate(JsonNode document) {
    return schema.validate(document.toString(), InputFormat.JSON).stream()
        .map(Object::toString)
        .toList();
  }

  /** Returns the strings of the schema's array at this JSON pointer. */
  List<String> strings(String pointer) {
    return schema.getSchemaNode().at(pointer).valueStream().map(node -> node.asString()).toList();
  }
}
