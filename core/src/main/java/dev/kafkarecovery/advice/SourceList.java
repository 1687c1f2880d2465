package dev.kafkarecovery.advice;

import dev.kafkarecovery.advice.SourceReading.Kind;
import dev.kafkarecovery.advice.SourceReading.State;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.log.ServerLogSources;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Lists how far the {@link Collector} has read each source that the operator named. */
final class SourceList {
  private final BrokerDisks disks;
  private final ServerLogSources logs;
  private final Set<Integer> namedSingly = new HashSet<>();
  private final List<SourceReading> readings = new ArrayList<>();

  private final Map<Integer, BrokerStart> withoutDisk;

  /**
   * @param withoutDisk keeps, between lists, the last reading of each node whose disk was not named
   *     yet
   */
  SourceList(BrokerDisks disks, NamedSources named, Map<Integer, BrokerStart> withoutDisk) {
    this.withoutDisk = withoutDisk;
    this.disks = disks;
    logs = named.logs().get();
    namedSingly.addAll(logs.named());
    namedSingly.addAll(disks.namedSingly());
    named
        .missingJournal()
        .ifPresent(file -> add(Kind.JOURNAL, SourceReading.NO_NODE, State.FAILED, file.toString()));
  }

  List<SourceReading> readings() {
    return List.copyOf(readings);
  }

  void addCluster(ClusterSnapshot cluster) {
    // A missing controller hides partitions too, and has a step of its own.
    boolean partial = cluster.mayHidePartitions() && !cluster.has(MissingEvidence.Kind.CONTROLLER);
    add(Kind.METADATA, SourceReading.NO_NODE, partial ? State.FAILED : State.READ, "");
  }

  /** Adds the files in which a check has searched for elections by others. */
  void addSearches(Findings findings) {
    for (ElectionTraces.Searched search : findings.searched()) {
      Kind kind =
          switch (search.source()) {
            case METADATA_LOG -> Kind.METADATA_LOG;
            case LOG -> Kind.SERVER_LOG;
            case DISK -> Kind.DISK;
          };
      boolean isLog = kind == Kind.SERVER_LOG;
      boolean failed = !search.problem().isEmpty() || (isLog && search.since().isEmpty());
      if (logs.expects(search)) {
        add(kind, search.node(), failed ? State.FAILED : State.READ, search.problem());
      }
    }
  }

  /**
   * Adds the disk and the gauges of a node that does not serve.
   *
   * @param reading null before the node's first reading
   * @param awaited whether its verdict was waited for, so that the lack of one is a failure
   */
  void addNode(int node, @Nullable BrokerRecovery reading, boolean awaited) {
    if (disks.hasSource(node)) {
      if (reading == null
          || reading.start().pending()
          || reading.start().equals(withoutDisk.get(node))) {
        add(Kind.DISK, node, awaited && reading != null ? State.FAILED : State.SKIPPED, "");
      } else {
        boolean read =
            reading
                .start()
                .verdict()
                .filter(verdict -> !verdict.has(StartRisk.Kind.DISK_NOT_READ))
                .isPresent();
        add(Kind.DISK, node, read ? State.READ : State.FAILED, "");
      }
    } else if (reading != null) {
      withoutDisk.put(node, reading.start());
    }
    if (reading != null && reading.sourceFailed() && !reading.silent()) {
      add(Kind.PROGRESS, node, State.FAILED, reading.detail());
    }
  }

  private void add(Kind kind, int node, State state, String detail) {
    readings.add(new SourceReading(kind, node, state, namedSingly.contains(node), detail));
  }
}
