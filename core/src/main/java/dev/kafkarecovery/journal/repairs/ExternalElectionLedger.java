package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairHistory.Election;
import dev.kafkarecovery.journal.repairs.RepairHistory.Origin;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.Divergence.Branch;
import dev.kafkarecovery.plan.ExternalElection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The elections that others made, as the journals have them. */
public final class ExternalElectionLedger {

  /** One of them, and the groups that were compared with it. */
  private record Entry(ExternalElection found, Optional<Election> election) {}

  private final Map<TopicPartition, List<Entry>> partitions = new TreeMap<>();

  ExternalElectionLedger() {}

  /** Groups that were compared with an election stay so, unless it turns out to concern more. */
  void replace(RepairEvent.ExternalElectionsFound event) {
    List<Entry> before = partitions.getOrDefault(event.id(), List.of());
    List<Entry> entries = new ArrayList<>();
    for (ExternalElection found : event.elections()) {
      List<RepairEvent.Examined> examined = new ArrayList<>();
      for (Entry old : before) {
        if (found.sameAs(old.found()) && !widens(found, old.found())) {
          old.election().ifPresent(election -> examined.addAll(election.examined()));
        }
      }
      Origin external = found.located() ? Origin.FOREIGN : Origin.NOT_LOCATED;
      Origin origin = found.proven() ? external : Origin.UNPROVEN;
      entries.add(
          new Entry(
              found,
              found
                  .divergence()
                  .map(divergence -> new Election(divergence, found.foundAt(), examined, origin))));
    }
    partitions.put(event.id(), entries);
  }

  /** Whether it now concerns commits that had passed as valid. */
  private static boolean widens(ExternalElection now, ExternalElection before) {
    List<Branch> compared = before.divergence().map(Divergence::branches).orElse(List.of());
    for (Branch branch : now.divergence().map(Divergence::branches).orElse(List.of())) {
      long last = branch.to().orElse(Long.MAX_VALUE);
      if (compared.stream().noneMatch(old -> old.from() <= branch.from() && old.holds(last))) {
        return true;
      }
    }
    return false;
  }

  void forget(Instant until) {
    partitions
        .values()
        .forEach(all -> all.removeIf(entry -> !entry.found().foundAt().isAfter(until)));
    partitions.values().removeIf(List::isEmpty);
  }

  /** Of two entries for one outage, the journalled one is a plan or a sighting, and is left out. */
  List<Election> merged(TopicPartition id, List<Election> journalled, boolean unproven) {
    List<Entry> entries = partitions.isEmpty() ? null : partitions.get(id);
    if (entries == null) {
      return journalled;
    }
    List<Election> all = new ArrayList<>(journalled);
    for (Entry entry : entries) {
      if (entry.election().isPresent() && (unproven || entry.found().proven())) {
        all.removeIf(election ->
            journalled.contains(election)
                && entry.found().elected().isPresent()
                && election.divergence().epoch() == entry.found().epoch());
        all.add(entry.election().get());
      }
    }
    all.sort(Comparator.comparingInt(election -> election.divergence().epoch()));
    return all;
  }

  public boolean any() {
    return partitions.values().stream()
        .flatMap(List::stream)
        .anyMatch(entry -> entry.election().isPresent() && entry.found().proven());
  }

  /** Also those that are not proven; oldest first. */
  public List<ExternalElection> of(TopicPartition id) {
    return partitions.getOrDefault(id, List.of()).stream().map(Entry::found).toList();
  }

  /** The same for all partitions. */
  public List<ExternalElection> all() {
    return partitions.values().stream().flatMap(List::stream).map(Entry::found).toList();
  }

  public List<ExternalElection> proven() {
    return all().stream().filter(ExternalElection::proven).toList();
  }
}
