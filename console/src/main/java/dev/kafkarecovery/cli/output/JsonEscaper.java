package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.text.Sanitizer;
import java.io.PrintStream;
import java.io.Writer;

/** Writes JSON without characters that the terminal cannot show, or would obey. */
final class JsonEscaper extends Writer {
  private final PrintStream out;
  private final boolean ascii;

  JsonEscaper(PrintStream out, boolean ascii) {
    this.out = out;
    this.ascii = ascii;
  }

  /** A surrogate pair that spans two calls is escaped half by half, which is the same JSON. */
  @Override
  public void write(char[] json, int offset, int length) {
    StringBuilder escaped = new StringBuilder(length);
    new String(json, offset, length)
        .codePoints()
        .forEach(point -> {
          if (point == '\n' || (Sanitizer.harmless(point) && (point <= '~' || !ascii))) {
            escaped.appendCodePoint(point);
          } else {
            for (char half : Character.toChars(point)) {
              escaped.append("\\u%04x".formatted((int) half));
            }
          }
        });
    out.print(escaped);
  }

  @Override
  public void flush() {
    out.flush();
  }

  @Override
  public void close() {
    flush();
  }
}
