package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** The scripts of the {@link FindingCase}s about voters and ZooKeeper. */
final class ControllerFindings {
  private ControllerFindings() {}

  static void zooKeeperDown(FindingCluster cluster, FindingChecks checks) throws Exception {
    // Either broker can be the controller, whose death is another finding.
    int controller = cluster.lab().admin().describeCluster().controller().get().id();
    int other = controller == 1 ? 2 : 1;
    var unused = cluster.create("orders", other, controller);
    cluster.lab().killController();
    cluster.lab().killBroker(other);

    checks.expect("ZOOKEEPER_SUSPECTED", other);
  }

  /**
   * The cluster knows neither the node nor its topic, whose records are then saved and restored.
   */
  static void diskOfAnotherQuorum(FindingCluster cluster, FindingChecks checks) throws Exception {
    Lab lab = cluster.lab();
    cluster.write(cluster.create("forgotten", 2), 20);
    cluster.stop(2);
    Path disk = checks.tools().folder().resolve("disk");
    QuorumOperator operator = new QuorumOperator(lab, checks.tools().folder(), "");
    String copy =
        "cp -a '%s' '%s' && sed -i s/^node.id=2/node.id=9/ '%2$s/meta.properties'"
            .formatted(lab.logDirs(2).get(0), disk);
    // With a log of any present topic, the disk would be of this cluster.
    copy +=
        " && cd '%s' && ls | grep -v -e forgotten -e meta.properties | xargs rm -r".formatted(disk);
    assertThat(operator.shell(copy).status()).isZero();
    cluster.start(2);
    lab.admin().deleteTopics(List.of("forgotten")).all().get();

    checks.await("TOPICS_UNKNOWN", "--log-dirs=" + disk).expect("TOPICS_UNKNOWN", 9);

    String save =
        "bin/kafka-recovery save '%s-saved' --whole-logs=forgotten --log-dirs '%1$s'"
            .formatted(disk);
    Path log = disk.resolve("forgotten-0").toRealPath();
    Path aside = Files.move(log.resolve("partition.metadata"), disk.resolveSibling("topic-id"));
    assertThat(operator.shell(save).status()).isEqualTo(1);
    checks.expect("UNSAVED_FOLDERS", log + " on broker 9");
    Files.move(aside, log.resolve("partition.metadata"));

    String saved = operator.shell(save).out();
    TopicPartition again = cluster.create("forgotten", 1);
    String restore =
        saved
            .substring(saved.indexOf("bin/kafka-recovery restore"))
            .lines()
            .findFirst()
            .orElseThrow()
            .replace("TOPIC", "forgotten")
            .replace("HOST:PORT", lab.address(1));
    assertThat(operator.shell(restore + " --yes").status()).as(operator.transcript()).isZero();
    assertThat(cluster.readableOffsets(again)).hasSize(20);
  }

  static void voterLosesItsDisk(FindingCluster cluster, FindingChecks checks) throws Exception {
    Lab lab = cluster.lab();
    String clusterId = lab.admin().describeCluster().clusterId().get();
    TopicPartition orders = cluster.create("orders", 1, 2, 3);
    cluster.write(orders, 20);
    lab.killBroker(3);
    checks.expect("VOTERS_MISSING", 3);

    QuorumLab.lose(lab, 3, "metadata");
    QuorumLab.lose(lab, 3, "logs-1");
    QuorumLab.format(lab, 3, clusterId, "--no-initial-controllers");
    cluster.start(3);
    checks.expect("VOTERS_REPLACED", 3);

    cluster.stop(3);
    QuorumLab.lose(lab, 3, "metadata");
    QuorumOperator operator =
        new QuorumOperator(lab, checks.tools().folder(), QuorumOperator.allNodes(lab));
    var unused = operator.followUntil(step -> step.contains("\nCopy the metadata log"));
    checks.expect("REBUILD_UNFINISHED", 3);

    operator.finish();
    checks.expectEnded("VOTERS_MISSING", "VOTERS_REPLACED", "REBUILD_UNFINISHED");
    cluster.awaitIsr(orders, 1, 2, 3);
  }

  static void addressOfAnotherCluster(FindingCluster cluster, FindingChecks checks)
      throws Exception {
    var unused = cluster.create("orders", 1);
    try (Lab other = Lab.start(LabSpec.defaults().withBrokers(1), Progress.silent())) {
      String own = cluster.lab().address(1);
      checks
          .await("DIFFERENT_CLUSTERS", "--bootstrap-server", own + "," + other.address(1))
          .expect("DIFFERENT_CLUSTERS", own, other.address(1));
    }
  }
}
