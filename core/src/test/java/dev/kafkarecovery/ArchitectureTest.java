package dev.kafkarecovery;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.operation.DebugContainerOperation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds the directions of docs/contributing/architecture.md in core. */
final class ArchitectureTest {
  private static final JavaClasses CORE =
      new ClassFileImporter().importPath(Path.of("target", "classes"));

  @ParameterizedTest
  @CsvSource({
    "common, ''",
    "cluster, common",
    "plan, common cluster",
    "store, common cluster plan",
    "host, common cluster store",
    "node, common cluster plan host",
    "kafka, common cluster plan host node",
    "salvage, common cluster plan store",
    "ledger, common cluster plan salvage",
    "journal, common cluster plan store salvage ledger",
    "operation, common cluster plan store host node salvage ledger journal",
    "check, common cluster plan store host node salvage ledger journal operation",
    "advice, common cluster plan store host node salvage ledger journal operation check"
  })
  void packages_know_only_those_below_them(String name, String below) {
    String[] known =
        Stream.concat(Stream.of(name), Arrays.stream(below.split(" ")))
            .filter(one -> !one.isEmpty())
            .map(one -> "dev.kafkarecovery." + one + "..")
            .toArray(String[]::new);
    classes()
        .that()
        .resideInAPackage("dev.kafkarecovery." + name + "..")
        .should()
        .onlyDependOnClassesThat(
            resideOutsideOfPackage("dev.kafkarecovery..").or(resideInAnyPackage(known)))
        .check(CORE);
  }

  @Test
  void a_library_is_known_where_it_is_needed() {
    onlyIn(
        "com.fasterxml.jackson..",
        "..store..",
        "dev.kafkarecovery.salvage..",
        "..journal..",
        "..kubernetes..");
    onlyIn("org.apache.kafka..", "..kafka..", "dev.kafkarecovery.salvage..", "..disk..");
  }

  @Test
  void decisions_hang_on_no_clock() {
    noClasses()
        .that()
        .resideInAnyPackage("..cluster..", "..plan..", "..advice..")
        .should()
        .callMethod(java.time.Instant.class, "now")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .check(CORE);
  }

  private static void onlyIn(String library, String... rooms) {
    noClasses()
        .that()
        .resideOutsideOfPackages(rooms)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library)
        .check(CORE);
  }

  @Test
  void changes_wait_only_on_the_clock_of_their_cluster() {
    noClasses()
        .that()
        .resideInAnyPackage("..operation..", "..check..", "..advice..")
        .and()
        .resideOutsideOfPackage("..check.quorum")
        .and()
        .doNotBelongToAnyOf(DebugContainerOperation.class)
        .should()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(Thread.class, "sleep", long.class)
        .orShould()
        .callMethod(TimeUnit.class, "sleep", long.class)
        .orShould()
        .callMethod(Deadline.class, "after", Duration.class)
        .orShould()
        .accessField(Ticker.class, "SYSTEM")
        .check(CORE);
  }

  @Test
  void packages_have_no_cycles() {
    slices().matching("dev.kafkarecovery.(**)").should().beFreeOfCycles().check(CORE);
  }
}
