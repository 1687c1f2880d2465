package dev.kafkarecovery.startup;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Cause;
import dev.kafkarecovery.cluster.StartFault.Fact;
import dev.kafkarecovery.cluster.StartFault.Filler;
import dev.kafkarecovery.cluster.StartFault.Use;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.disk.DiskCheck;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Joins the faults of a broker's log and disk, and adds what the cluster knows for their remedies.
 *
 * @param clusterId empty if no cluster has answered
 */
record FaultFacts(int broker, String clusterId, Optional<DiskCheck> disk, Lookup cluster) {
  /** Reads partitions from the cluster. Those that it does not have are missing. */
  interface Lookup {
    Optional<Map<TopicPartition, PartitionState>> read(Set<TopicPartition> ids);
  }

  /** A disk that was checked would show them. */
  private static final Set<Cause> ON_DISK =
      Set.of(Cause.CHECKPOINT, Cause.EPOCH_CHECKPOINT, Cause.FOREIGN_FOLDER);

  private static final Set<Cause> PER_FILE =
      Set.of(
          Cause.CHECKPOINT,
          Cause.EPOCH_CHECKPOINT,
          Cause.FOREIGN_FOLDER,
          Cause.PARTITION_METADATA,
          Cause.DUPLICATE_PARTITION);
  private static final Pattern PARTITION =
      Pattern.compile(".*/([\\w.-]+)-(\\d{1,9})/partition\\.metadata");
  private static final int SAMPLE = 50;

  List<StartFault> join(List<StartFault> logged) {
    List<StartFault> all = new ArrayList<>(disk.map(DiskCheck::faults).orElse(List.of()));
    for (StartFault fault : logged) {
      int same =
          IntStream.range(0, all.size())
              .filter(i -> same(all.get(i), fault))
              .findFirst()
              .orElse(-1);
      if (same >= 0) {
        all.set(same, all.get(same).with(Fact.LOG_LINE, fault.fact(Fact.LOG_LINE)));
      } else if (fault.cause() == Cause.UNKNOWN && !all.isEmpty()) {
        // The disk probably explains it, and the operator can judge by the line.
        if (all.get(0).fact(Fact.LOG_LINE).isEmpty()) {
          all.set(0, all.get(0).with(Fact.LOG_LINE, fault.fact(Fact.LOG_LINE)));
        }
      } else if (!repaired(fault)) {
        all.add(fault);
      }
    }
    Map<TopicPartition, PartitionState> states =
        cluster
            .read(
                all.stream()
                    .flatMap(one -> partition(one).stream())
                    .filter(id -> siblingsId(id).isEmpty())
                    .collect(Collectors.toSet()))
            .orElse(Map.of());
    return all.stream()
        .map(one -> completed(one, states))
        .sorted(Comparator.comparing(StartFault::cause))
        .toList();
  }

  private static boolean same(StartFault one, StartFault other) {
    return one.cause() == other.cause()
        && (!PER_FILE.contains(one.cause())
            || other.path().isEmpty()
            || name(one).equals(name(other)));
  }

  /** The part of the path that does not depend on where the disk is mounted. */
  private static String name(StartFault fault) {
    boolean inPartition =
        fault.cause() == Cause.EPOCH_CHECKPOINT || fault.cause() == Cause.PARTITION_METADATA;
    int slash = fault.path().lastIndexOf('/');
    return fault
        .path()
        .substring(1 + (inPartition ? fault.path().lastIndexOf('/', slash - 1) : slash));
  }

  /** Whether the log names a file of a directory that was checked since, and found sound. */
  boolean repaired(StartFault logged) {
    return ON_DISK.contains(logged.cause())
        && disk.filter(
                one ->
                    !one.running()
                        && one.unread().isEmpty()
                        && one.faults().stream().noneMatch(found -> same(found, logged))
                        && one.fillers().keySet().stream()
                            .anyMatch(directory -> logged.path().startsWith(directory + "/")))
            .isPresent();
  }

  private StartFault completed(StartFault fault, Map<TopicPartition, PartitionState> states) {
    return switch (fault.cause()) {
      case FULL_VOLUME -> withFillers(fault);
      case CLUSTER_ID, META_PROPERTIES ->
          fault.with(Fact.CLUSTER_ID, clusterId).with(Fact.OWN_DATA, ownData(fault.path()));
      case PARTITION_METADATA ->
          fault.with(
              Fact.TOPIC_ID,
              partition(fault)
                  .flatMap(
                      id ->
                          siblingsId(id)
                              .or(
                                  () ->
                                      Optional.ofNullable(states.get(id))
                                          .map(PartitionState::topicId)))
                  .orElse(""));
      default -> fault;
    };
  }

  private StartFault withFillers(StartFault fault) {
    List<Filler> fillers =
        fault.fillers().isEmpty()
            ? disk.map(one -> one.fillers().get(fault.path())).orElse(List.of())
            : fault.fillers();
    Map<TopicPartition, PartitionState> states =
        cluster
            .read(
                fillers.stream()
                    .flatMap(one -> one.partition().stream())
                    .collect(Collectors.toSet()))
            .orElse(Map.of());
    return fault.with(
        fillers.stream()
            .map(
                one ->
                    one.partition().map(states::get).filter(this::safeElsewhere).isPresent()
                        ? new Filler(
                            one.path(), one.bytes(), Use.IN_SYNC_ELSEWHERE, one.partition())
                        : one)
            .toList());
  }

  /** An eligible leader replica must keep its log: Kafka elects it without looking. */
  private boolean safeElsewhere(PartitionState partition) {
    return partition.leader().isPresent()
        && !partition.inSync(broker)
        && partition.log(partition.leader().getAsInt()).isPresent();
  }

  /**
   * Whether a directory's logs are those of this cluster's topics; empty if that cannot be told.
   * One of a broker's volumes can be another cluster's, so the others count only if it has no logs.
   */
  private String ownData(String directory) {
    Map<TopicPartition, String> ids = disk.map(DiskCheck::topicIds).orElse(Map.of());
    Set<TopicPartition> largest =
        disk.map(one -> one.fillers().get(directory)).orElse(List.of()).stream()
            .flatMap(one -> one.partition().stream())
            .collect(Collectors.toSet());
    Set<TopicPartition> sample =
        ids.keySet().stream()
            .filter(id -> largest.isEmpty() || largest.contains(id))
            .sorted()
            .limit(SAMPLE)
            .collect(Collectors.toSet());
    if (sample.isEmpty()) {
      return "";
    }
    return cluster
        .read(sample)
        .map(
            states ->
                String.valueOf(
                    states.values().stream()
                        .anyMatch(one -> one.topicId().equals(ids.get(one.id())))))
        .orElse("");
  }

  /** Whose {@code partition.metadata} is at fault. */
  private static Optional<TopicPartition> partition(StartFault fault) {
    return Optional.of(PARTITION.matcher(fault.path()))
        .filter(name -> fault.cause() == Cause.PARTITION_METADATA && name.matches())
        .map(name -> new TopicPartition(name.group(1), Integer.parseInt(name.group(2))));
  }

  /** The topic ID on which the topic's other folders agree. */
  private Optional<String> siblingsId(TopicPartition id) {
    Set<String> siblings =
        disk.stream()
            .flatMap(one -> one.topicIds().entrySet().stream())
            .filter(one -> one.getKey().topic().equals(id.topic()))
            .map(Map.Entry::getValue)
            .collect(Collectors.toSet());
    return siblings.stream().findFirst().filter(any -> siblings.size() == 1);
  }
}
