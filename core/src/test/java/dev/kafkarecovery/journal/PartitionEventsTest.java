package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.ledger.SavedOffsets;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.salvage.SavedContent;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class PartitionEventsTest {
  @Test
  void an_epoch_above_that_of_the_last_saved_batch_does_not_count() {
    RecordSpan span =
        new RecordSpan(
            new TopicPartition("pay", 0), 3, 0, 120, 120, Optional.empty(), Optional.empty());
    List<EpochRange> epochs =
        List.of(new EpochRange(0, 0, 40), new EpochRange(64, 40, 80), new EpochRange(2, 80, 120));
    SavedContent.Detail detail =
        new SavedContent.Detail(
            List.of(), List.of(), Optional.of(epochs), Optional.empty(), Optional.empty());

    SavedOffsets offsets =
        PartitionEvents.offsets(new IncidentEvent.Saved(span, "saved", Optional.of(detail)));

    assertThat(offsets.epochs()).containsExactly(new EpochEnd(2, 120), new EpochEnd(0, 40));
  }
}
