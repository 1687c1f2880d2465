package dev.kafkarecovery;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kafkarecovery.time.Deadline;
import dev.kafkarecovery.time.Ticker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds the directions of docs/architecture.md in core. */
final class ArchitectureTest {
  private static final JavaClasses CORE =
      new ClassFileImporter().importPath(Path.of("target", "classes"));

  @ParameterizedTest
  @CsvSource({
    "time, ''",
    "debug, ''",
    "cluster, ''",
    "plan, cluster",
    "execute, cluster plan",
    "legacy, cluster plan",
    "files, cluster plan execute legacy",
    "applications, cluster",
    "salvage, applications cluster plan execute files legacy",
    "repair, cluster plan salvage",
    "history, applications cluster plan execute files salvage repair",
    "workflow, applications cluster plan execute files salvage repair history host disk",
    "finding, applications cluster plan execute files salvage repair history workflow",
    "check, applications cluster plan execute files salvage repair history workflow finding",
    "host, ''",
    "progress, cluster host",
    "disk, cluster host",
    "startup, cluster plan host disk progress",
    "quorum, cluster plan host disk startup files salvage history workflow",
    "advice, cluster plan execute files history workflow finding check disk progress startup quorum",
    "kubernetes, cluster host disk files workflow",
    "kafka, cluster plan execute progress disk host"
  })
  void packages_know_only_those_below_them(String name, String below) {
    String[] known =
        Stream.concat(Stream.of(name, "time", "debug"), Arrays.stream(below.split(" ")))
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
        "..files..",
        "..legacy..",
        "dev.kafkarecovery.salvage..",
        "..history..",
        "..kubernetes..",
        "dev.kafkarecovery.repair..");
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
        .resideInAnyPackage("..execute..", "..workflow..", "..finding..", "..check..")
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
  void workflows_share_one_package_and_have_no_cycles() {
    slices().matching("dev.kafkarecovery.workflow.(*)..").should().beFreeOfCycles().check(CORE);
    noClasses()
        .that()
        .resideInAPackage("dev.kafkarecovery.workflow")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.kafkarecovery.workflow.*")
        .check(CORE);
  }

  @Test
  void families_of_findings_have_no_cycles() {
    slices().matching("dev.kafkarecovery.check.(*)..").should().beFreeOfCycles().check(CORE);
    noClasses()
        .that()
        .resideInAPackage("dev.kafkarecovery.check.*")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("dev.kafkarecovery.check")
        .check(CORE);
  }
}
