package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each {@link FindingCase} on real brokers. {@code -Drecovery.findings=OFFLINE,LOST_QUORUM}
 * picks cases by their names or by their codes.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class FindingsIT {
  /** The shared cluster, while it is healthy and no case uses it. */
  private @Nullable FindingCluster idle;

  static List<FindingCase> cases() {
    List<FindingCase> cases = new ArrayList<>(List.of(FindingCase.values()));
    String property = System.getProperty("recovery.findings", "").strip();
    if (!property.isEmpty()) {
      List<String> picked = List.of(property.split("[,\\s]+"));
      cases.removeIf(
          one -> !picked.contains(one.name()) && Collections.disjoint(picked, one.findings()));
    }
    // The cases of the shared cluster run in a row, so that it starts only once.
    cases.sort(Comparator.comparing(FindingCase::layout));
    return cases;
  }

  @ParameterizedTest
  @MethodSource("cases")
  void check_reports_the_findings_of(FindingCase one, @TempDir Path folder) throws Exception {
    FindingCluster cluster = take(one.layout());
    try {
      FindingChecks checks = new FindingChecks(new RepairTools(folder, cluster.lab()));

      one.script().run(cluster, checks);

      assertThat(checks.confirmed())
          .as("the codes that check reported with the expected subjects in %s", one)
          .containsExactlyInAnyOrderElementsOf(one.findings());
      if (one.layout() == FindingCluster.Layout.SHARED) {
        cluster.reset();
        idle = cluster;
      }
    } finally {
      // A failed case leaves its cluster in an unknown state, so the next one gets a new cluster.
      if (idle == null) {
        cluster.close();
      }
    }
  }

  private FindingCluster take(FindingCluster.Layout layout) {
    if (idle != null && layout == FindingCluster.Layout.SHARED) {
      FindingCluster shared = idle;
      idle = null;
      return shared;
    }
    closeIdleCluster();
    return FindingCluster.start(layout);
  }

  @AfterAll
  void closeIdleCluster() {
    if (idle != null) {
      idle.close();
      idle = null;
    }
  }
}
