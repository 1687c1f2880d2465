package dev.kafkarecovery.check;

import java.util.List;

/**
 * A batch that fails its checksum on the leader.
 *
 * @param intactCopies the in-sync followers on which the batch at that offset passes it
 */
public record CorruptBatch(long offset, List<Integer> intactCopies) {}
