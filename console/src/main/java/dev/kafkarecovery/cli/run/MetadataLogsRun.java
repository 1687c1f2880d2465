package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.text.nodes.MetadataLogText;
import java.time.Duration;
import java.util.List;

/** Prints the ranking of KRaft metadata logs, which needs no broker. */
public record MetadataLogsRun(
    BrokerDisks disks, Duration timeLimit, Output output, JsonReport report) {
  /** For {@code --show-metadata-logs}; false if a log could not be read. */
  public boolean show() throws InterruptedException {
    List<MetadataLog> logs = disks.metadataLogs(timeLimit);
    if (logs.isEmpty()) {
      throw new UsageException(
          "ranking metadata logs needs --log-dirs with directories that contain __cluster_metadata-0: each node's metadata.log.dir, by default the first of log.dirs");
    }
    List<String> lines = MetadataLogText.lines(logs);
    output.lines(lines);
    lines.forEach(report::warn);
    return logs.stream().allMatch(log -> log.content().isKnown());
  }

  /** Takes a snapshot. If no broker answers, ranks the supplied logs before it fails. */
  ClusterSnapshot snapshotOrRank(Cluster cluster, Targets targets) throws InterruptedException {
    try {
      return cluster.snapshot(targets, timeLimit);
    } catch (ClusterException e) {
      List<MetadataLog> logs =
          e.kind() == ClusterException.Kind.CONNECTION ? disks.metadataLogs(timeLimit) : List.of();
      if (!logs.isEmpty()) {
        MetadataLogText.lines(logs).forEach(output::error);
      }
      throw e;
    }
  }
}
