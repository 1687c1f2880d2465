package dev.kafkarecovery.store;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.exc.InputCoercionException;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.InvalidFormatException;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;

/** Explains a parser's exception in the terms of the file. */
final class JsonMistake {
  private JsonMistake() {}

  static String describe(JsonProcessingException e) {
    if (e instanceof StreamConstraintsException
        || e.getCause() instanceof StreamConstraintsException) {
      return String.valueOf(e.getOriginalMessage()).contains("nesting depth")
          ? "brackets are nested more than 1,000 levels deep: check that it is the right file"
          : "a name, number or string is too long: check that it is the right file";
    }
    if (e instanceof InputCoercionException || e.getCause() instanceof InputCoercionException) {
      return (e instanceof JsonMappingException mapping ? field(mapping) : "a number ")
          + "is too large";
    }
    if (e instanceof MismatchedInputException mismatched) {
      return field(mismatched) + expected(mismatched);
    }
    if (e.getCause() instanceof IllegalArgumentException invalid) {
      return (e instanceof JsonMappingException mapping ? field(mapping) : "")
          + invalid.getMessage();
    }
    return syntax(String.valueOf(e.getOriginalMessage()));
  }

  /** Such as {@code partitions[1].partition }. */
  private static String field(JsonMappingException e) {
    StringBuilder path = new StringBuilder();
    for (JsonMappingException.Reference part : e.getPath()) {
      if (part.getFieldName() == null) {
        path.append("[%d]".formatted(part.getIndex()));
      } else {
        path.append(path.isEmpty() ? "" : ".").append(part.getFieldName());
      }
    }
    return path.isEmpty() ? "the file " : path + " ";
  }

  private static String expected(MismatchedInputException e) {
    String message = String.valueOf(e.getOriginalMessage());
    if (message.startsWith("Missing") || message.startsWith("Null value for creator")) {
      return "is missing";
    }
    if (message.startsWith("Trailing token")) {
      return "has content after the end of its object";
    }
    if (e instanceof InvalidNullException) {
      return "must not be null";
    }
    Class<?> type = e.getTargetType();
    if (type == int.class || type == Integer.class || type == long.class) {
      return "must be an integer";
    }
    if (type == String.class) {
      return "must be a string in double quotes";
    }
    if (e instanceof InvalidFormatException invalid) {
      return "cannot be " + invalid.getValue();
    }
    return type != null && Iterable.class.isAssignableFrom(type)
        ? "must be an array"
        : "must be an object";
  }

  private static String syntax(String message) {
    if (message.contains("character escape")) {
      return "a backslash in a string must be doubled";
    }
    if (message.contains("end-of-input")) {
      return "the file ends too early; a bracket, brace or quote is not closed";
    }
    if (message.startsWith("Unrecognized token")) {
      return "text must be in double quotes, and only comments may surround the JSON object";
    }
    if (message.startsWith("Illegal unquoted character")) {
      return "a string contains a line break or control character: close the quote, or"
          + " join the lines";
    }
    return "not JSON: " + message.replaceAll("(?s)(\\n| \\(for \\w+ starting at|: enable `).*", "");
  }
}
