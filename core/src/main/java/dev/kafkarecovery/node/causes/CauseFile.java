package dev.kafkarecovery.node.causes;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code causes.txt}, whose first lines describe its format. */
final class CauseFile {
  private static final String NAME = "causes.txt";

  /** The words with a pattern, or the words alone. They may hold quotes. */
  private static final Pattern SIGN = Pattern.compile("\"(.+)\" (\\w+) \"(.+)\"|\"(.+)\"");

  /** One {@code key: value} of the file. */
  private record Field(String key, String value) {
    IllegalArgumentException invalid() {
      return new IllegalArgumentException("%s: unexpected \"%s: %s\"".formatted(NAME, key, value));
    }
  }

  private CauseFile() {}

  static List<Cause> read(List<Cause> diskCauses) {
    try (InputStream file =
        Objects.requireNonNull(CauseFile.class.getResourceAsStream(NAME), NAME)) {
      return parse(new String(file.readAllBytes(), StandardCharsets.UTF_8), diskCauses);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The causes in the order of the text, which must give each disk cause its place. */
  static List<Cause> parse(String text, List<Cause> diskCauses) {
    Map<String, Cause> unplaced = new HashMap<>();
    for (Cause cause : diskCauses) {
      unplaced.put(cause.code(), cause);
    }
    Map<String, Cause> causes = new LinkedHashMap<>();
    Deque<Field> fields = fields(text);
    while (!fields.isEmpty()) {
      Field first = fields.remove();
      Cause cause =
          switch (first.key()) {
            case "cause" -> cause(first, fields);
            case "disk cause" -> unplaced.remove(first.value());
            default -> throw first.invalid();
          };
      if (cause == null || causes.put(cause.code(), cause) != null) {
        throw first.invalid();
      }
    }
    if (!unplaced.isEmpty()) {
      throw new IllegalArgumentException(NAME + " lacks the disk causes " + unplaced.keySet());
    }
    return List.copyOf(causes.values());
  }

  private static Deque<Field> fields(String text) {
    Deque<Field> fields = new ArrayDeque<>();
    for (String line : text.split("\n", -1)) {
      if (line.isBlank() || line.startsWith("#")) {
        continue;
      }
      if (line.startsWith(" ")) {
        Field begun = fields.removeLast();
        fields.add(new Field(begun.key(), String.join(" ", begun.value(), line.strip())));
      } else {
        int colon = line.indexOf(':');
        if (colon < 0) {
          throw new IllegalArgumentException(NAME + ": no key in " + line);
        }
        fields.add(new Field(line.substring(0, colon), line.substring(colon + 1).strip()));
      }
    }
    return fields;
  }

  /** Takes the fields up to the next cause. */
  private static Cause cause(Field code, Deque<Field> fields) {
    Field clause = fields.poll();
    if (clause == null || !clause.key().equals("clause")) {
      throw new IllegalArgumentException(NAME + ": no clause follows " + code.value());
    }
    Cause cause = new Cause(code.value(), clause.value());
    while (!fields.isEmpty() && !fields.element().key().endsWith("cause")) {
      Field field = fields.remove();
      switch (field.key()) {
        case "clause with path" -> cause.withPath(field.value());
        case "sign" -> addSign(cause, field, Cause.Weight.LASTING);
        case "retried sign" -> addSign(cause, field, Cause.Weight.RETRIED);
        case "incidental sign" -> addSign(cause, field, Cause.Weight.INCIDENTAL);
        case "traits" -> {
          for (String name : field.value().split(",", -1)) {
            cause.traits(Cause.Trait.valueOf(name.strip()));
          }
        }
        case "advice" -> cause.advice(field.value());
        case "warning" -> cause.warning(field.value());
        case "shared warning" -> cause.warning(Warnings.named(field.value()));
        default -> throw field.invalid();
      }
    }
    return cause;
  }

  private static void addSign(Cause cause, Field field, Cause.Weight weight) {
    Matcher sign = SIGN.matcher(field.value());
    if (!sign.matches()) {
      throw field.invalid();
    }
    Pattern pattern =
        switch (Objects.toString(sign.group(2), "")) {
          case "" -> Cause.NO_PATH;
          case "matching" -> Pattern.compile(Cause.NO_PATH.pattern() + "(?:" + sign.group(3) + ")");
          case "path" -> Pattern.compile(sign.group(3));
          default -> throw field.invalid();
        };
    cause.sign(Objects.requireNonNullElse(sign.group(1), sign.group(4)), pattern, weight);
  }
}
