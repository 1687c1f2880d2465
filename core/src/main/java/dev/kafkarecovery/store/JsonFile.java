package dev.kafkarecovery.store;

import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalInt;

/** A file with one JSON object, read as people write and paste it. */
final class JsonFile {
  /** Larger files come from a program. They are streamed, without repairs. */
  private static final int MAX_PASTED_BYTES = 4 * 1024 * 1024;

  private static final ObjectReader LENIENT =
      Json.reader()
          .withFeatures(
              JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES,
              JsonReadFeature.ALLOW_SINGLE_QUOTES,
              JsonReadFeature.ALLOW_JAVA_COMMENTS,
              JsonReadFeature.ALLOW_YAML_COMMENTS,
              JsonReadFeature.ALLOW_TRAILING_COMMA)
          .withHandler(new MisspeltFields());

  private interface Parse<T> {
    T from(JsonParser parser) throws IOException;
  }

  private final FileContent content;
  private final FileKind kind;

  JsonFile(Path file, FileKind kind) {
    this.content = FileContent.of(file, kind);
    this.kind = kind;
    // An entry takes at least two bytes.
    if (content.size() > 2L * FileKind.MAX_ENTRIES) {
      parse(parser -> {
        EntryLimit.check(parser, file, kind);
        return true;
      });
    }
  }

  /**
   * Reads only the version, since the rest of a newer file may have any shape.
   *
   * @param fields the top-level fields that can hold it
   * @throws FileException if this release cannot read that version
   */
  OptionalInt version(int newest, String... fields) {
    return parse(parser -> {
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        boolean wanted = List.of(fields).contains(parser.currentName());
        if (parser.nextToken() != JsonToken.VALUE_NULL && wanted) {
          String version = parser.getText().strip();
          kind.checkVersion(content.file(), version, newest);
          return OptionalInt.of(Integer.parseInt(version));
        }
        parser.skipChildren();
      }
      return OptionalInt.empty();
    });
  }

  /**
   * Reads the object.
   *
   * @throws FileException naming the place and what to correct
   */
  <T> T read(Class<T> type) {
    return parse(parser -> LENIENT.readValue(parser, type));
  }

  private <T> T parse(Parse<T> parse) {
    Path file = content.file();
    try (Reader text =
            content.size() <= MAX_PASTED_BYTES
                ? new StringReader(PastedText.repair(content.text()))
                : content.reader(CodingErrorAction.REPORT);
        JsonParser parser = LENIENT.createParser(text)) {
      JsonToken first = parser.nextToken();
      if (first == null) {
        throw new FileException("%s is empty; it must contain a JSON object".formatted(file));
      }
      if (first == JsonToken.VALUE_NULL) {
        throw new FileException("%s must contain a JSON object, not null".formatted(file));
      }
      return parse.from(parser);
    } catch (JsonProcessingException e) {
      JsonLocation at = e.getLocation();
      String place =
          at == null || at.getLineNr() < 1
              ? ""
              : ", line %d, column %d".formatted(at.getLineNr(), at.getColumnNr());
      // Without the cause, which quotes the file: it may be a file of passwords, named by mistake.
      throw new FileException("%s%s: %s".formatted(file, place, JsonMistake.describe(e)));
    } catch (IOException e) {
      throw FileContent.unreadable(file, e);
    }
  }
}
