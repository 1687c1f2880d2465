package dev.kafkarecovery.salvage.restore;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Utils;

/** Names the keys of records in journals and findings. */
final class KeyNames {
  /** Stands for keys that have no record left in the log. */
  static final String OF_TOMBSTONES = "any key of a saved tombstone";

  private static final int MAX_BYTES = 256;
  private static final Pattern TEXT = Pattern.compile("[ -~\\p{L}\\p{N}]*");

  private KeyNames() {}

  /** Text in quotes, and anything else in hexadecimal. */
  static String of(ByteBuffer key) {
    byte[] bytes = Utils.toArray(key, Math.min(MAX_BYTES, key.remaining()));
    String text = Utils.utf8(bytes);
    String name =
        TEXT.matcher(text).matches() ? "'" + text + "'" : "0x" + HexFormat.of().formatHex(bytes);
    return key.remaining() > MAX_BYTES ? name + "..." : name;
  }
}
