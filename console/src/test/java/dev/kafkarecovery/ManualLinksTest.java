package dev.kafkarecovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every link of the manual, and every mention of a page in the code, leads somewhere. */
final class ManualLinksTest {
  private static final Path HOME = Path.of(System.getProperty("recovery.home")).normalize();
  private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");
  private static final Pattern MENTION = Pattern.compile("(docs/[\\w/-]+\\.md(#[\\w-]+)?)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)");

  @Test
  void links_lead_to_files_and_headings() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : pages()) {
      for (String link : found(LINK, prose(page))) {
        String target = link.startsWith("#") ? page.getFileName() + link : link;
        if (!exists(page.getParent(), target)) {
          broken.add(HOME.relativize(page) + ": " + link);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  @Test
  void the_readme_leads_to_every_page() throws IOException {
    List<Path> linked =
        found(LINK, prose(HOME.resolve("README.md"))).stream()
            .map(link -> HOME.resolve(link.split("#", 2)[0]))
            .toList();
    assertThat(pages())
        .filteredOn(page -> !page.endsWith("README.md"))
        .isNotEmpty()
        .filteredOn(page -> !linked.contains(page))
        .isEmpty();
  }

  @Test
  void pages_that_code_and_scripts_name_exist() throws IOException {
    List<Path> sources = files("bin", "bench", ".ci", "dist/container", "dist/src");
    sources.addAll(files("lab/src/main/java", "lab-tests/src/test/java"));
    for (String module : List.of("core", "console", "broker-addon")) {
      sources.addAll(files(module + "/src/main/java", module + "/src/test/java"));
    }
    List<String> broken = new ArrayList<>();
    for (Path source : sources) {
      for (String mention : found(MENTION, Files.readString(source))) {
        if (!exists(HOME, mention)) {
          broken.add(HOME.relativize(source) + ": " + mention);
        }
      }
    }
    assertThat(broken).isEmpty();
  }

  private static List<Path> pages() throws IOException {
    List<Path> files = files("docs", "console/src/test/resources/releases/README.md");
    try (Stream<Path> root = Files.list(HOME)) {
      root.forEach(files::add);
    }
    return files.stream().filter(file -> file.toString().endsWith(".md")).toList();
  }

  private static List<Path> files(String... roots) throws IOException {
    List<Path> files = new ArrayList<>();
    for (String root : roots) {
      try (Stream<Path> tree = Files.walk(HOME.resolve(root))) {
        tree.filter(Files::isRegularFile).forEach(files::add);
      }
    }
    return files;
  }

  private static boolean exists(Path folder, String target) throws IOException {
    String[] parts = target.split("#", 2);
    Path file = folder.resolve(parts[0]);
    if (!Files.exists(file)) {
      return false;
    }
    return parts.length == 1
        || found(HEADING, prose(file)).stream().anyMatch(title -> anchor(title).equals(parts[1]));
  }

  /** As GitHub derives it. */
  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  private static String prose(Path page) throws IOException {
    return Files.readString(page).replaceAll("(?s)```.*?```", "");
  }

  private static List<String> found(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
