package dev.kafkarecovery;

import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.ClusterCheck;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.Evidence;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.UnsavedCheck;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.StartRisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One collector and one advisor, in core and in the front ends. */
final class AdviceArchitectureTest {
  private static final JavaClasses MAIN =
      new ClassFileImporter()
          .importPaths(Path.of("target", "classes"), Path.of("..", "core", "target", "classes"));
  private static final String ADVICE = "dev.kafkarecovery.advice";

  @Test
  void only_the_collector_constructs_evidence() {
    noClasses()
        .that()
        .doNotBelongToAnyOf(Collector.class)
        .should()
        .callCodeUnitWhere(constructs(Evidence.class, ClusterCheck.class))
        .check(MAIN);
  }

  @Test
  void only_the_advisor_produces_a_step_or_a_verdict() {
    noClasses()
        .that()
        .resideOutsideOfPackage(ADVICE)
        .or()
        .belongToAnyOf(Collector.class)
        .should()
        .callCodeUnitWhere(constructs(Advice.class, Step.class, StartAdvice.class))
        .check(MAIN);
    noClasses()
        .that()
        .resideInAnyPackage("..text..", "..screen..", "..presenter..", "..review..", "..cli..")
        .should()
        .callCodeUnitWhere(constructs(StartVerdict.class, FindingStep.class, RecoveryPlanner.class))
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(StartRisks.class, UnsavedCheck.class)
        .check(MAIN);
  }

  @Test
  void the_advisor_reads_nothing() {
    noClasses()
        .that()
        .resideInAPackage(ADVICE)
        .and()
        .doNotBelongToAnyOf(Collector.class, ClusterCheck.class)
        .and()
        .doNotHaveSimpleName("CheckInputReader")
        .and()
        .doNotHaveSimpleName("SourceList")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(
            Cluster.class, RecoveryContext.class, IncidentLog.class, BrokerDisks.class, Files.class)
        .check(MAIN);
  }

  @Test
  void words_and_screens_see_advice_and_no_evidence() {
    noClasses()
        .that()
        .resideInAnyPackage("..text..", "..screen..", "..review..")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Evidence.class, Advisor.class)
        .check(MAIN);
  }

  private static DescribedPredicate<JavaAccess<?>> constructs(Class<?>... types) {
    return JavaAccess.Predicates.target(name("<init>"))
        .and(
            JavaAccess.Predicates.target(
                owner(
                    DescribedPredicate.<JavaClass>describe(
                        "one of " + List.of(types),
                        owner -> Stream.of(types).anyMatch(owner::isEquivalentTo)))));
  }

  /** The lab's classes are a released interface, and keep their names. */
  @Test
  void no_two_top_level_types_share_a_name() throws IOException {
    List<String> names = new ArrayList<>();
    for (String module : List.of("core", "console", "broker-addon", "dist")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java"))) {
        files
            .filter(Files::isRegularFile)
            .forEach(file -> names.add(file.getFileName().toString()));
      }
    }
    names.removeIf("package-info.java"::equals);
    assertThat(names).contains("Advisor.java").doesNotHaveDuplicates();
  }
}
