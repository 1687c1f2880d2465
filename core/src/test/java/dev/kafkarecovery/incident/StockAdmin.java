package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Topics;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;

/** The state of a cluster according to Kafka's own admin client. */
record StockAdmin(Admin admin) {
  Map<TopicPartition, TopicPartitionInfo> partitions() {
    return new Topics(admin).describe().orElseThrow();
  }

  Map<TopicPartition, List<Integer>> assignments() {
    Map<TopicPartition, List<Integer>> replicas = new HashMap<>();
    partitions().forEach((id, info) -> replicas.put(id, Topics.ids(info.replicas())));
    return replicas;
  }

  Set<TopicPartition> offline() {
    Map<TopicPartition, TopicPartitionInfo> all = partitions();
    all.values().removeIf(info -> info.leader() != null && !info.leader().isEmpty());
    return all.keySet();
  }

  /** The dynamic settings of all topics, the live brokers and the cluster. */
  Set<String> settings() throws Exception {
    Set<ConfigResource> resources = new HashSet<>();
    partitions()
        .keySet()
        .forEach(id -> resources.add(new ConfigResource(ConfigResource.Type.TOPIC, id.topic())));
    admin
        .describeCluster()
        .nodes()
        .get()
        .forEach(
            node -> resources.add(new ConfigResource(ConfigResource.Type.BROKER, node.idString())));
    Set<String> settings = new TreeSet<>();
    admin
        .describeConfigs(resources)
        .all()
        .get()
        .forEach((resource, config) ->
            config.entries().stream()
                .filter(entry -> entry.source().name().startsWith("DYNAMIC"))
                .forEach(entry ->
                    settings.add(
                        "%s: %s=%s (%s)"
                            .formatted(
                                resource.name(), entry.name(), entry.value(), entry.source()))));
    return settings;
  }

  /** The transactional IDs that their coordinators call Ongoing. */
  List<String> ongoing() throws Exception {
    return admin.listTransactions().all().get().stream()
        .filter(one -> one.state() == TransactionState.ONGOING)
        .map(TransactionListing::transactionalId)
        .sorted()
        .toList();
  }

  /**
   * All replicas are live and in sync. Each partition has kept its live replicas and, as far as
   * there are brokers, its replication factor.
   */
  void assertMoved(Map<TopicPartition, List<Integer>> before, Collection<Integer> live)
      throws Exception {
    assertThat(admin.listPartitionReassignments().reassignments().get()).isEmpty();
    Map<TopicPartition, TopicPartitionInfo> now = partitions();
    before.forEach((id, old) -> {
      List<Integer> replicas = Topics.ids(now.get(id).replicas());
      assertThat(replicas)
          .as("replicas of %s, before %s", id, old)
          .isSubsetOf(live)
          .hasSize(Math.min(old.size(), live.size()))
          .containsAll(old.stream().filter(live::contains).toList())
          .hasSameElementsAs(Topics.ids(now.get(id).isr()));
      if (live.containsAll(old)) {
        assertThat(replicas).as("%s needed no move", id).isEqualTo(old);
      }
    });
  }
}
