package dev.kafkarecovery.store;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Refuses a near miss of a field whose absence would turn a safety check off. */
final class MisspeltFields extends DeserializationProblemHandler {
  private static final List<String> SAFETY_FIELDS =
      List.of(
          "clusterId",
          "lostBrokers",
          "version",
          "designatedLeader",
          "basis",
          "basisLeader",
          "evidence",
          "harmless");

  @Override
  public boolean handleUnknownProperty(
      DeserializationContext context,
      JsonParser parser,
      JsonDeserializer<?> deserializer,
      Object bean,
      String name)
      throws JsonMappingException {
    for (String field : SAFETY_FIELDS) {
      if (similar(letters(name), letters(field))
          && deserializer.getKnownPropertyNames().contains(field)) {
        throw JsonMappingException.from(
            parser,
            name,
            new IllegalArgumentException(
                "has the unknown field \"%s\": write \"%s\", or remove it".formatted(name, field)));
      }
    }
    return false;
  }

  private static String letters(String name) {
    return name.toLowerCase(Locale.ROOT).replace("_", "").replace("-", "").replace(" ", "");
  }

  /** True if at most one letter is added, dropped or changed, or two neighbours are swapped. */
  private static boolean similar(String one, String other) {
    int at = Arrays.mismatch(one.toCharArray(), other.toCharArray());
    if (at < 0 || at == one.length() || at == other.length()) {
      return Math.abs(one.length() - other.length()) <= 1;
    }
    String left = one.substring(at);
    String right = other.substring(at);
    return left.substring(1).equals(right)
        || left.equals(right.substring(1))
        || left.substring(1).equals(right.substring(1))
        || (left.length() > 1
            && right.equals("" + left.charAt(1) + left.charAt(0) + left.substring(2)));
  }
}
