package dev.kafkarecovery.store;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.datatype.jsr310.deser.InstantDeserializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/** Reads the timestamps that this tool writes without the general parser, which is slow. */
final class InstantReader extends JsonDeserializer<Instant> {
  private static final String SHAPE = "0000-00-00T00:00:00.000000000";
  private static final int FRACTION = SHAPE.indexOf('.');

  @Override
  public Instant deserialize(JsonParser json, DeserializationContext context) throws IOException {
    String text = json.getText();
    if (hasShape(text)) {
      try {
        return LocalDateTime.of(
                number(text, 0, 4),
                number(text, 5, 7),
                number(text, 8, 10),
                number(text, 11, 13),
                number(text, 14, 16),
                number(text, 17, FRACTION),
                number(text, FRACTION + 1, SHAPE.length()))
            .toInstant(ZoneOffset.UTC);
      } catch (DateTimeException e) {
        // The general parser accepts a leap second, and explains anything else.
      }
    }
    return InstantDeserializer.INSTANT.deserialize(json, context);
  }

  private static boolean hasShape(String text) {
    int end = text.length() - 1;
    boolean fits = end >= FRACTION && end <= SHAPE.length() && text.charAt(end) == 'Z';
    for (int i = 0; fits && i < end; i++) {
      char c = text.charAt(i);
      fits = SHAPE.charAt(i) == (c >= '0' && c <= '9' ? '0' : c);
    }
    return fits;
  }

  /** Digits that a short fraction lacks count as 0. */
  private static int number(String text, int from, int to) {
    int value = 0;
    for (int i = from; i < to; i++) {
      value = value * 10 + (i < text.length() - 1 ? text.charAt(i) - '0' : 0);
    }
    return value;
  }
}
