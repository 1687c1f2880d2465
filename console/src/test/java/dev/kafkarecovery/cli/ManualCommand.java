package dev.kafkarecovery.cli;

import dev.kafkarecovery.text.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command of the product that a page of the manual shows.
 *
 * @param inline it stands in a sentence, and so may leave out required arguments
 */
record ManualCommand(String page, String program, List<String> arguments, boolean inline) {
  static final String LAB = "recovery-lab";

  private static final Path HOME = Path.of(System.getProperty("recovery.home"));
  private static final Set<String> RELEASED = CommandModels.releasedPrograms().keySet();
  private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");
  private static final Pattern INLINE = Pattern.compile("`([^`\n]+)`");
  private static final Pattern FUNCTION = Pattern.compile("(?m)^(\\w+)\\(\\) \\{ (.*); }$");
  private static final Pattern WORD = Pattern.compile("(?:'[^']*'|\"[^\"]*\"|<[^>]*>|\\S)+");

  static List<ManualCommand> all() throws IOException {
    List<ManualCommand> commands = new ArrayList<>();
    try (Stream<Path> root = Files.list(HOME);
        Stream<Path> docs = Files.walk(HOME.resolve("docs"))) {
      for (Path page : Stream.concat(root, docs).sorted().toList()) {
        if (page.toString().endsWith(".md")) {
          commands.addAll(in(page.getFileName().toString(), Files.readString(page)));
        }
      }
    }
    return commands;
  }

  static List<ManualCommand> in(String page, String text) {
    List<MatchResult> functions = FUNCTION.matcher(text).results().toList();
    Stream<String> lines =
        found(BLOCK, FUNCTION.matcher(text).replaceAll(""))
            .flatMap(block -> block.replace("\\\n", " ").lines());
    Stream<String> spans = found(INLINE, BLOCK.matcher(text).replaceAll(""));
    return Stream.concat(
            lines
                .flatMap(line -> expanded(line, functions))
                .map(line -> read(page, line, /* inline= */ false)),
            spans
                .flatMap(span -> expanded(span, functions))
                .map(span -> read(page, span, /* inline= */ true)))
        .flatMap(Optional::stream)
        .toList();
  }

  /** A call of a shell function stands for one command for each definition on its page. */
  private static Stream<String> expanded(String line, List<MatchResult> functions) {
    String[] call = line.split(" ", 2);
    List<String> bodies =
        functions.stream()
            .filter(function -> call.length == 2 && function.group(1).equals(call[0]))
            .map(function -> function.group(2).replace("\"$@\"", call[1]))
            .toList();
    return bodies.isEmpty() ? Stream.of(line) : bodies.stream();
  }

  private static Optional<ManualCommand> read(String page, String line, boolean inline) {
    List<String> words = WORD.matcher(line).results().map(MatchResult::group).toList();
    if (inline && words.size() > 1 && beginsVerb(words.get(0))) {
      return Optional.of(new ManualCommand(page, Verb.PROGRAM, unquoted(words), inline));
    }
    for (int i = 0; i < words.size(); i++) {
      String name = words.get(i).replaceFirst("^bin/", "");
      boolean runs = i == 0 || words.get(i).startsWith("bin/") || words.get(i - 1).equals("|");
      if (runs && (name.equals(Verb.PROGRAM) || name.equals(LAB) || RELEASED.contains(name))) {
        return Optional.of(
            new ManualCommand(page, name, unquoted(words.subList(i + 1, words.size())), inline));
      }
    }
    return Optional.empty();
  }

  private static boolean beginsVerb(String word) {
    return Verb.named(word).isPresent() || !Verb.below(word).isEmpty();
  }

  /** Up to a pipe, a redirection or a comment. */
  private static List<String> unquoted(List<String> words) {
    return words.stream()
        .takeWhile(word -> !word.matches("[|>#&].*"))
        .map(word -> word.replaceFirst("^\\$\\{\\w+:\\+(.*)}$", "$1").replaceAll("['\"]", ""))
        .toList();
  }

  private static Stream<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1));
  }

  @Override
  public String toString() {
    return "%s: %s %s".formatted(page, program, String.join(" ", arguments));
  }
}
