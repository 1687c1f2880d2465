package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The transactions that were open both before and after their coordinators were asked.
 *
 * @param unavailable partitions of {@code __transaction_state} whose coordinator did not answer
 * @param unread partitions whose producers could not be read, and why
 * @param stuck transactional IDs whose coordinator cannot end their transaction
 * @param epochs of those, and of the IDs that were rolled back
 * @param lastWriteMs the latest timestamp of any producer, in the partitions with an open
 *     transaction
 * @param used the partitions that know any transactional producer
 */
public record OpenTransactions(
    List<OpenTransaction> open,
    Map<TopicPartition, CoordinatorFault> unavailable,
    Map<TopicPartition, String> unread,
    Set<String> stuck,
    List<ProducerEpochs> epochs,
    Map<TopicPartition, Long> lastWriteMs,
    Set<TopicPartition> used) {}
