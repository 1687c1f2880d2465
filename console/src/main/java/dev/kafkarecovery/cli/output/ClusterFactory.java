package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.kafka.AddOns;
import dev.kafkarecovery.node.disk.BrokerDisks;
import java.time.Clock;
import java.util.Optional;
import java.util.Properties;

/** Opens a cluster; tests open another one. */
@FunctionalInterface
public interface ClusterFactory {
  Cluster open(Properties client, Optional<AddOns> addOns, BrokerDisks disks, Clock clock);
}
