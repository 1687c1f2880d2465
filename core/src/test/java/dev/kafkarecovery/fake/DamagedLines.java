package dev.kafkarecovery.fake;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** What templates, editors and pasting do to the lines of a settings file. */
public final class DamagedLines {
  /** Both ends of each secret in the samples: a secret may be cut in two. */
  public static final String[] MARKS = {"zq7x", "w9kj"};

  private static final List<String> JOINTS = List.of(" ", "", "\\\n", " \\\n  ", "\\n", ",", " # ");

  private DamagedLines() {}

  /** The sample with a secret for each SECRET, and one to three mistakes. */
  public static String of(String sample, Random random) {
    String secret = pick(List.of("zq7xw9kj", "zq7x-w9kj", "zq7x/w9kj==", "zq7x w9kj"), random);
    List<String> lines = new ArrayList<>(sample.replace("SECRET", secret).lines().toList());
    for (int left = random.nextInt(3); left >= 0; left--) {
      int at = random.nextInt(lines.size());
      String line = lines.get(at);
      int column = random.nextInt(line.length() + 1);
      String next = lines.get((at + 1) % lines.size());
      String joint = pick(JOINTS, random);
      switch (random.nextInt(8)) {
        case 0 -> lines = new ArrayList<>(List.of(String.join(joint, lines)));
        case 1, 2 -> lines.set(at, line + joint + next);
        case 3 -> lines.set(at, line + joint + next.substring(next.indexOf('=') + 1));
        case 4 -> lines.set(at, line.substring(0, column) + "\n" + line.substring(column));
        case 5 -> lines.set(at, line.replaceFirst("=", pick(List.of("", " ", ": "), random)));
        case 6 -> lines.set(at, line.replaceFirst(pick(List.of("\"", ";", "\\\\"), random), ""));
        default -> lines.set(at, line.replaceFirst("=.*", "=" + secret));
      }
    }
    return String.join("\n", lines);
  }

  private static String pick(List<String> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
