package dev.kafkarecovery;

import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.text.Sanitizer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds the directions of docs/contributing/architecture.md in the console. */
final class ConsoleArchitectureTest {
  private static final JavaClasses CONSOLE =
      new ClassFileImporter().importPath(Path.of("target", "classes"));

  @ParameterizedTest
  @CsvSource({
    "text, tui cli",
    "tui, cli",
    "tui.terminal, tui.widget tui.review tui.presenter tui.screen",
    "tui.widget, tui.review tui.presenter tui.screen cluster plan journal operation check advice",
    "tui.review, tui.presenter tui.screen",
    "tui.presenter, tui.screen",
    "cli.v1, tui"
  })
  void packages_know_only_those_below_them(String name, String above) {
    forbid(
        "dev.kafkarecovery." + name + "..",
        Stream.of(above.split(" ", -1))
            .map(one -> "dev.kafkarecovery." + one + "..")
            .toArray(String[]::new));
  }

  @Test
  void text_holds_words_and_decides_nothing() {
    noMethods()
        .that()
        .areDeclaredInClassesThat()
        .resideInAPackage("..text..")
        .and()
        .areDeclaredInClassesThat()
        .areNotPrivate()
        .and()
        .arePublic()
        .and()
        .doNotHaveName("equals")
        .and()
        .areNotDeclaredIn(Sanitizer.class)
        .should()
        .haveRawReturnType(boolean.class)
        .check(CONSOLE);
    noClasses()
        .that()
        .resideInAPackage("..text..")
        .should()
        .callConstructorWhere(
            target(
                owner(
                    assignableTo(RepairRequest.class)
                        .or(belongToAnyOf(FindingStep.class, Consent.class)))))
        .orShould()
        .callMethodWhere(
            target(
                    owner(
                        belongToAnyOf(
                            Findings.class,
                            PartitionHealth.class,
                            BlockingTransaction.class,
                            Rewind.class,
                            RepairHistory.class)))
                .and(
                    target(
                        nameMatching(
                            "belowMinIsr|satisfies|watermarkStuck|unwritable|partlySent|move|failed"))))
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(RecoveryContext.class, RecoveryPlanner.class, Consent.class)
        .check(CONSOLE);
  }

  @Test
  void each_front_end_has_one_runner_and_both_share_one_context_factory() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(OperationRunner|Operations)")
        .should()
        .callMethodWhere(
            target(owner(assignableTo(Operation.class)))
                .and(target(nameMatching("apply(AndLog)?"))))
        .check(CONSOLE);
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.Contexts")
        .should()
        .callConstructorWhere(target(owner(belongToAnyOf(RecoveryContext.class))))
        .check(CONSOLE);
  }

  @Test
  void a_library_is_known_to_one_package() {
    onlyIn("dev.kafkarecovery.tui.terminal..", "com.googlecode.lanterna..");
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
            ".*\\.(PlanExecutor|EmptyReplicas|AssignmentOrder|Journal|FileJournal|Salvager|BestEffortSaver|ClusterRepairs|Reassignments|Change)")
        .orShould()
        .callMethod(Cluster.class, "assign", Map.class)
        .orShould()
        .callMethod(Cluster.class, "electUnclean", Set.class)
        .orShould()
        .callMethod(Cluster.class, "cancel", Set.class)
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
