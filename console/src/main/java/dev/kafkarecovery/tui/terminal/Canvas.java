package dev.kafkarecovery.tui.terminal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A grid of cells, each one character wide, with a {@link Role}. Whatever is drawn outside is
 * clipped; whatever is not exactly one column wide becomes {@code ?}, so that columns stay aligned
 * and no control character reaches a terminal.
 */
public final class Canvas {
  private static final Role[] ROLES = Role.values();
  private static final Ground[] GROUNDS = Ground.values();

  private final char[] chars;
  private final byte[] roles;
  private final byte[] grounds;
  private final int stride;
  private final int left;
  private final int top;
  private final int width;
  private final int height;
  private final boolean ascii;

  /**
   * @param ascii only characters of ASCII, for terminals without UTF-8
   */
  public Canvas(int width, int height, boolean ascii) {
    this.chars = new char[width * height];
    this.roles = new byte[width * height];
    this.grounds = new byte[width * height];
    this.stride = width;
    this.left = 0;
    this.top = 0;
    this.width = width;
    this.height = height;
    this.ascii = ascii;
    Arrays.fill(chars, ' ');
    Arrays.fill(roles, code(Role.TEXT));
    Arrays.fill(grounds, code(Ground.SCREEN));
  }

  private Canvas(Canvas parent, int x, int y, int width, int height) {
    this.chars = parent.chars;
    this.roles = parent.roles;
    this.grounds = parent.grounds;
    this.stride = parent.stride;
    int x0 = Math.max(0, Math.min(x, parent.width));
    int y0 = Math.max(0, Math.min(y, parent.height));
    this.left = parent.left + x0;
    this.top = parent.top + y0;
    this.width = Math.max(0, Math.min(width, parent.width - x0));
    this.height = Math.max(0, Math.min(height, parent.height - y0));
    this.ascii = parent.ascii;
  }

  /** A part of this canvas with coordinates of its own; drawing on it draws here. */
  public Canvas part(int x, int y, int partWidth, int partHeight) {
    return new Canvas(this, x, y, partWidth, partHeight);
  }

  public int width() {
    return width;
  }

  public int height() {
    return height;
  }

  /**
   * Writes text from this cell on.
   *
   * @return the column after the last character, drawn or clipped
   */
  public int put(int x, int y, String text, Role role) {
    int column = x;
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      i += Character.charCount(point);
      if (column >= 0 && column < width && y >= 0 && y < height) {
        chars[index(column, y)] = Glyphs.cell(point, ascii);
        roles[index(column, y)] = code(role);
      }
      column++;
    }
    return column;
  }

  /** Writes text that ends right before this column. */
  public void putRight(int end, int y, String text, Role role) {
    put(end - Text.width(text), y, text, role);
  }

  /** Fills this canvas with the rows of another, from this row on. */
  public void copy(Canvas source, int firstRow) {
    for (int y = 0; y < Math.min(height, source.height - firstRow); y++) {
      for (int x = 0; x < Math.min(width, source.width); x++) {
        put(x, y, String.valueOf(source.charAt(x, firstRow + y)), source.roleAt(x, firstRow + y));
      }
    }
  }

  /** Makes the whole canvas blank. */
  public void clear() {
    for (int y = 0; y < height; y++) {
      for (int x = 0; x < width; x++) {
        put(x, y, " ", Role.TEXT);
        grounds[index(x, y)] = code(Ground.SCREEN);
      }
    }
  }

  /** Puts the selection's background under a row, whatever its roles are. */
  public void select(int y) {
    ground(y, Ground.SELECTION);
  }

  /** Puts a ground under a row. */
  public void ground(int y, Ground ground) {
    for (int x = 0; x < width && y >= 0 && y < height; x++) {
      grounds[index(x, y)] = code(ground);
    }
  }

  /** Turns everything down, to draw a dialog over it; the title bar stays what it is. */
  public void dim() {
    for (int y = 0; y < height; y++) {
      for (int x = 0; x < width; x++) {
        roles[index(x, y)] = code(Role.DIM);
        if (grounds[index(x, y)] == code(Ground.SELECTION)) {
          grounds[index(x, y)] = code(Ground.SCREEN);
        }
      }
    }
  }

  /** Draws a frame around this canvas and returns the part inside it. */
  public Canvas frame(Role border) {
    if (width < 2 || height < 2) {
      return part(0, 0, 0, 0);
    }
    String line = "─".repeat(width - 2);
    String side = "│";
    put(0, 0, "╭" + line + "╮", border);
    put(0, height - 1, "╰" + line + "╯", border);
    for (int y = 1; y < height - 1; y++) {
      put(0, y, side, border);
      put(width - 1, y, side, border);
    }
    return part(1, 1, width - 2, height - 2);
  }

  public char charAt(int x, int y) {
    return chars[index(x, y)];
  }

  public Role roleAt(int x, int y) {
    return ROLES[roles[index(x, y)]];
  }

  public Ground groundAt(int x, int y) {
    return GROUNDS[grounds[index(x, y)]];
  }

  /**
   * The first column from x on that differs from a canvas of the same size; the width if none does.
   */
  int nextChange(Canvas other, int x, int y) {
    int here = index(0, y);
    int there = other.index(0, y);
    int column = x;
    while (column < width
        && chars[here + column] == other.chars[there + column]
        && roles[here + column] == other.roles[there + column]
        && grounds[here + column] == other.grounds[there + column]) {
      column++;
    }
    return column;
  }

  /** The text from this cell on, as far as role and ground stay the same. */
  String run(int x, int y) {
    int start = index(x, y);
    int limit = index(width, y);
    int end = start + 1;
    while (end < limit && roles[end] == roles[start] && grounds[end] == grounds[start]) {
      end++;
    }
    return new String(chars, start, end - start);
  }

  /** The text, a line for each row, without trailing blanks. */
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (int y = 0; y < height; y++) {
      lines.add(new String(chars, index(0, y), width).stripTrailing());
    }
    return lines;
  }

  private int index(int x, int y) {
    return (top + y) * stride + left + x;
  }

  /** Bytes are filled and compared much faster than references. */
  @SuppressWarnings("EnumOrdinal")
  private static byte code(Enum<?> value) {
    return (byte) value.ordinal();
  }
}
