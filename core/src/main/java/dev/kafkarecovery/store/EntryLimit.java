package dev.kafkarecovery.store;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.file.Path;

/** Counts the entries of a JSON file before any is kept: a few bytes each can fill the heap. */
final class EntryLimit {
  private static final int MAX_FIELDS = 100_000;

  /** In all lists together. The largest snapshot has fewer. */
  private static final int MAX_ELEMENTS = 16_000_000;

  private static final String PARTITIONS = "partitions";

  private EntryLimit() {}

  /** Reads the rest of the file, or throws a {@link FileException} at the first excess entry. */
  static void check(JsonParser parser, Path file, FileKind kind) throws IOException {
    int elements = 0;
    int partitions = 0;
    for (JsonToken token = parser.nextToken();
        token != null && !parser.getParsingContext().inRoot();
        token = parser.nextToken()) {
      JsonStreamContext context = parser.getParsingContext();
      JsonStreamContext owner = token.isStructStart() ? context.getParent() : context;
      if (token == JsonToken.FIELD_NAME && owner.getCurrentIndex() >= MAX_FIELDS) {
        throw kind.tooMany(file, MAX_FIELDS, "fields in one object");
      }
      if (token.isStructEnd() || !owner.inArray()) {
        continue;
      }
      if (token.isScalarValue()
          && PARTITIONS.equals(owner.getParent().getCurrentName())
          && ++partitions > FileKind.MAX_ENTRIES) {
        throw kind.tooMany(file, FileKind.MAX_ENTRIES, PARTITIONS);
      }
      if (owner.getCurrentIndex() >= FileKind.MAX_ENTRIES) {
        throw kind.tooMany(file, FileKind.MAX_ENTRIES, "entries in one list");
      }
      if (++elements > MAX_ELEMENTS) {
        throw kind.tooMany(file, MAX_ELEMENTS, "entries in its lists");
      }
    }
  }
}
