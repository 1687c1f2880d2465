package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Optional;
import java.util.Set;

/**
 * A batch of a restore into a compacted partition, from before it is sent until the log shows that
 * it hides no newer value.
 *
 * @param from the end of the log that the batch was compared with
 * @param producerIds those with which restores have written since that offset
 * @param tombstones how many of the batch's records delete their key
 * @param directory a salvage directory whose restore comes to this partition again
 * @param sourceTopic present if the restore was given another target topic
 */
public record UnverifiedWrite(
    TopicPartition id,
    String topicId,
    long from,
    Set<Long> producerIds,
    int tombstones,
    String directory,
    Optional<String> sourceTopic) {}
