package dev.kafkarecovery.text;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kafkarecovery.advice.ClusterCheck;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.incident.FindingCase;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.text.findings.FindingText;
import dev.kafkarecovery.text.findings.FindingTexts;
import dev.kafkarecovery.tui.screen.Golden;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Every kind of finding has its words, a scenario, a case on real brokers and an entry in the
 * manual.
 */
final class FindingCatalogTest {
  private static final Path SCENARIOS =
      Path.of(System.getProperty("recovery.home"), "console/src/test/resources/scenarios");

  private static final String INTRODUCTION =
      """
      ## Findings

      This list is generated from the code. It has each finding's `kind` and `severity` as in JSON, and an example of how it is shown.

      | Severity | Meaning | Exit status of `check` |
      | --- | --- | --- |
      | blocking | Something is shown to be stuck. | 1 |
      | unknown | It is unknown whether applications work. | 1 |
      | pending | Applications work, but the recovery is not finished. | 3 |
      | notice | Nothing is shown to be stuck. | 0, if no step is left |

      """;

  private static List<String> codes() {
    return FindingTexts.kinds().stream().map(FindingKind::code).toList();
  }

  @Test
  void every_declared_kind_has_words() throws IllegalAccessException {
    List<String> declared = new ArrayList<>();
    for (JavaClass type :
        new ClassFileImporter().importPackagesOf(ClusterCheck.class, FindingKind.class)) {
      for (Field field : type.reflect().getFields()) {
        if (field.getType() == FindingKind.class && Modifier.isStatic(field.getModifiers())) {
          declared.add(field.get(null).toString());
        }
      }
    }
    assertThat(codes()).doesNotHaveDuplicates().hasSameElementsAs(declared);
  }

  @Test
  void every_kind_has_a_scenario() throws IOException {
    Set<String> expected = new HashSet<>();
    try (Stream<Path> files = Files.list(SCENARIOS)) {
      for (Path file : files.toList()) {
        Pattern.compile("(?m)^> ([A-Z_]+) \\[")
            .matcher(Files.readString(file))
            .results()
            .forEach(finding -> expected.add(finding.group(1)));
      }
    }
    assertThat(expected).hasSameElementsAs(codes());
  }

  @Test
  void every_kind_has_a_case_on_real_brokers() {
    assertThat(FindingCase.codes()).hasSameElementsAs(codes());
  }

  @Test
  void the_manual_lists_every_kind() throws IOException {
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (FindingKind<?> kind : FindingTexts.kinds()) {
      page.append(
          "- `%s` (%s), *%s*: %s\n"
              .formatted(
                  kind.code(),
                  kind.severity().name().toLowerCase(Locale.ROOT),
                  FindingText.problem(new FindingSummary(kind.code(), 2, List.of())),
                  FindingTexts.entry(kind.code()).orElseThrow().meaning()));
    }
    Golden.lastSection("repairs", page.toString());
  }

  @Test
  void a_journalled_kind_that_this_release_lacks_is_no_all_clear() {
    assertThat(FindingText.verdict(List.of(new FindingSummary("LATER", 1, List.of()))))
        .isEqualTo(FindingText.verdict(List.of(new FindingSummary("UNKNOWN", 1, List.of()))))
        .isNotEqualTo(FindingText.verdict(List.of()));
  }
}
