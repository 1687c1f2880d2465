package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A log's {@code partition.metadata} is corrupt, or is missing although the log has records. */
public record MissingTopicId(LogFolder folder) implements DiskFault {
  public static final Cause CAUSE =
      new Cause("partition-metadata", "a partition.metadata is corrupt")
          .withPath("%s is corrupt or missing")
          .sign(
              "partition metadata file",
              "(?:reading|line in|ID in|version of) partition metadata file [\\[(]?(/.*?/partition\\.metadata)")
          .sign("does not have a topic ID", "dir=(/.*?), topic=", "/" + LogFolder.TOPIC_FILE)
          .traits(Trait.BLAMES_FILE)
          .advice(
              "The file has to be written again with the ID of the topic that the log belongs to.")
          .warning(
              "Do not delete the file or guess the ID: Kafka can then delete the log, or serve the records of a deleted topic.")
          .onDisk(
              MissingTopicId::find, "Writes the file, if the disk or the cluster proves the ID.");

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    for (StorageDirectory directory : evidence.directories()) {
      // Before Kafka 2.8 no log has the file, and with ZooKeeper that can last.
      boolean usesIds =
          !evidence.zooKeeper().orElse(true)
              || directory.folders().stream().anyMatch(folder -> folder.topicId().isPresent())
              || evidence.cluster().filter(MissingTopicId::hasTopicIds).isPresent();
      for (LogFolder folder : directory.folders()) {
        boolean missing =
            usesIds
                && folder.partition().isPresent()
                && folder.hasRecords()
                && !folder.files().containsKey(LogFolder.TOPIC_FILE);
        if (missing || (folder.corruptTopicFile() && !folder.name().equals(MetadataFolder.NAME))) {
          faults.add(new MissingTopicId(folder));
        }
      }
    }
    return faults;
  }

  private static boolean hasTopicIds(ClusterView cluster) {
    return cluster.snapshot().partitions().stream()
        .anyMatch(partition -> !partition.topicId().matches("A*"));
  }

  @Override
  public Path path() {
    return folder.path().resolve(LogFolder.TOPIC_FILE);
  }

  @Override
  public String finding() {
    return folder.corruptTopicFile()
        ? ""
        : "It is missing. Kafka may start all the same, and serve the partition empty or take the log for a later topic of that name.";
  }

  @Override
  public Fix fix(ProbeInput evidence) throws IOException {
    if (folder.partition().isEmpty()) {
      return Fix.of(
          evidence.moveOut(folder.path()), "Set the folder aside: it is no current log.", "");
    }
    Optional<String> id = provenId(evidence, folder.partition().get());
    if (id.isEmpty()) {
      return Fix.unclear(
          "Nothing proves that this log belongs to the present topic of that name, and not to a deleted one. Compare its records (kafka-dump-log.sh) with the topic's. If it is the same topic, write the two lines \"version: 0\" and \"topic_id: ID\", with the TopicId of kafka-topics.sh --describe. Otherwise move the folder out of the log directory.");
    }
    return Fix.of(
        evidence.write(path(), List.of("version: 0", "topic_id: " + id.get())),
        "Write the file again, with the ID of the topic that the log belongs to.",
        "");
  }

  private Optional<String> provenId(ProbeInput evidence, TopicPartition id) {
    Optional<String> own =
        evidence
            .records()
            .flatMap(records -> records.topicId(id))
            .or(() -> ofSiblings(evidence, id));
    Optional<PartitionState> partition = evidence.cluster().map(view -> view.partitions().get(id));
    if (partition.isEmpty()) {
      return own;
    }
    String present = partition.get().topicId();
    Optional<Boolean> same = evidence.cluster().orElseThrow().sameRecords().apply(partition.get());
    if (same.isPresent()) {
      return same.get() ? Optional.of(present) : own.filter(earlier -> !earlier.equals(present));
    }
    // A broker that is down joins the ISR of no new topic.
    boolean hadThisTopic = partition.get().lastInSync().contains(evidence.node());
    return own.isEmpty() && (hadThisTopic || !folder.hasRecords()) ? Optional.of(present) : own;
  }

  /** The ID on which the topic's other folders in the same directory agree. */
  private Optional<String> ofSiblings(ProbeInput evidence, TopicPartition id) {
    Set<String> ids = new HashSet<>();
    evidence
        .disk()
        .directoryOf(folder.path())
        .orElseThrow()
        .logs()
        .forEach((other, log) -> {
          if (other.topic().equals(id.topic())) {
            log.topicId().ifPresent(ids::add);
          }
        });
    return ids.size() == 1 ? ids.stream().findFirst() : Optional.empty();
  }
}
