package dev.kafkarecovery;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.files.JournalStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds the directions of docs/architecture.md in the console. */
final class ConsoleArchitectureTest {
  private static final JavaClasses CONSOLE =
      new ClassFileImporter().importPath(Path.of("target", "classes"));

  @Test
  void packages_know_only_those_below_them() {
    forbid(
        "dev.kafkarecovery.text..",
        "dev.kafkarecovery.terminal..",
        "dev.kafkarecovery.screen..",
        "dev.kafkarecovery.cli..");
    forbid("dev.kafkarecovery.terminal..", "dev.kafkarecovery.screen..", "dev.kafkarecovery.cli..");
    forbid("dev.kafkarecovery.screen..", "dev.kafkarecovery.cli..");
    forbid("dev.kafkarecovery.jsonv1..", "dev.kafkarecovery.screen..", "dev.kafkarecovery.cli..");
  }

  @Test
  void a_library_is_known_to_one_package() {
    onlyIn("dev.kafkarecovery.terminal..", "com.googlecode.lanterna..");
    onlyIn("dev.kafkarecovery.cli..", "picocli..");
    onlyIn("dev.kafkarecovery.cli..", "dev.kafkarecovery.kafka..");
    forbid("..", "org.apache.kafka..");
  }

  @Test
  void front_ends_change_the_cluster_only_through_workflows() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .haveNameMatching(
            ".*\\.(PlanExecutor|EmptyReplicas|AssignmentOrder|Journal|FileJournal|Salvager|BestEffortSaver|ClusterRepairs|Reassignments)")
        .orShould()
        .callMethod(Cluster.class, "assign", Map.class)
        .orShould()
        .callMethod(Cluster.class, "electUnclean", Set.class)
        .orShould()
        .callMethod(JournalStore.class, "get")
        .check(CONSOLE);
  }

  @Test
  void packages_have_no_cycles() {
    slices().matching("dev.kafkarecovery.(**)").should().beFreeOfCycles().check(CONSOLE);
  }

  @Test
  void no_class_is_too_long_to_read() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("src", "main"))) {
      for (Path file : files.filter(one -> one.toString().endsWith(".java")).toList()) {
        List<String> lines = Files.readAllLines(file);
        assertThat(lines).as(file.toString()).hasSizeLessThan(600);
      }
    }
  }

  private static void forbid(String from, String... to) {
    noClasses()
        .that()
        .resideInAPackage(from)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(to)
        .check(CONSOLE);
  }

  private static void onlyIn(String room, String library) {
    noClasses()
        .that()
        .resideOutsideOfPackage(room)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(CONSOLE);
  }
}
