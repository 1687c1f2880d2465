package dev.kafkarecovery.salvage.topics;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A record as far as recognition reads it. Its value can hold passwords, and is never shown.
 *
 * @param key one character for each byte; empty if it has none
 * @param value the same for the beginning of its value; empty for a tombstone
 */
public record TopicRecord(String key, String value) {
  private static final int MAX_BYTES = 64 * 1024;

  public static TopicRecord of(Optional<ByteBuffer> key, Optional<ByteBuffer> value) {
    return new TopicRecord(text(key), text(value));
  }

  private static String text(Optional<ByteBuffer> bytes) {
    if (bytes.isEmpty()) {
      return "";
    }
    byte[] beginning = new byte[Math.min(MAX_BYTES, bytes.get().remaining())];
    bytes.get().duplicate().get(beginning);
    return new String(beginning, StandardCharsets.ISO_8859_1);
  }

  /** A part of a key or value as the UTF-8 text that it is. */
  static String decode(String part) {
    return new String(part.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
  }

  /**
   * The strings of a key in Kafka's wire format, each after a length of two bytes.
   *
   * @return empty unless the key is exactly so many strings and then so many other bytes
   */
  List<String> keyStrings(int count, int otherBytes) {
    List<String> strings = new ArrayList<>();
    int at = 0;
    while (strings.size() < count && at + 2 <= key.length()) {
      int end = at + 2 + (key.charAt(at) << 8 | key.charAt(at + 1));
      if (end > key.length()) {
        return List.of();
      }
      strings.add(decode(key.substring(at + 2, end)));
      at = end;
    }
    return strings.size() == count && at + otherBytes == key.length() ? strings : List.of();
  }

  @Override
  public String toString() {
    return "a record";
  }
}
