package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.KafkaException;

/** Names the keys that an interrupted restore may have left with an older value. */
public final class ReplacedKeySearch implements AutoCloseable {
  private final TopicPartition id;
  private final KeyRace race;
  private final TargetReader reader;
  private long position;

  public ReplacedKeySearch(UnverifiedWrite write) {
    id = write.id();
    race = new KeyRace(write);
    reader = new TargetReader(id, race);
    position = write.from();
  }

  /**
   * Reads what the partition has received since the last call.
   *
   * @param enough ends the reading early; the next call continues there
   * @return whether it reached the log end
   * @throws RestoreBlocker.BlockedException if the log cannot be read; the search is then spent
   */
  public boolean readOn(RetryingClient client, BooleanSupplier enough) {
    long end = client.call(topics -> topics.logEnd(id));
    LeaderBatches batches = new LeaderBatches(client, id, position, end, batch -> false);
    batches.endEarlyIf(enough);
    try {
      reader.read(client, batches);
    } catch (KafkaException e) {
      throw new RestoreBlocker.BlockedException(
          RestoreBlocker.Cause.LOCAL_FAILURE, String.valueOf(e.getMessage()));
    }
    position = batches.endedEarlyAt().orElse(Math.max(position, end));
    race.reached(position);
    race.park();
    reader.park();
    return position >= end;
  }

  /** As far as the log was read. */
  public List<String> keys() {
    List<String> names = new ArrayList<>();
    race.unsettled().keySet().forEach(key -> names.add(KeyNames.of(key)));
    if (race.tombstonesUntraceable()) {
      names.add(KeyNames.OF_TOMBSTONES);
    }
    return names;
  }

  @Override
  public void close() {
    race.close();
  }
}
