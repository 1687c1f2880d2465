package dev.kafkarecovery.cluster;

import java.util.List;

/**
 * The clusters that the bootstrap addresses answer for.
 *
 * @param clusters empty unless there are several
 * @param silent the addresses that neither answered nor refused in time, and so were not compared
 */
public record BootstrapClusters(List<Described> clusters, List<String> silent) {
  public static final BootstrapClusters ONE = new BootstrapClusters(List.of(), List.of());

  /**
   * One cluster, as the first of its addresses describes it.
   *
   * @param brokers the live ones
   */
  public record Described(List<String> addresses, String clusterId, List<Integer> brokers) {}
}
