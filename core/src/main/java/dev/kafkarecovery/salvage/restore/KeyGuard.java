package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Sees to it that each key of a compacted partition ends with its newest value, or is named in the
 * journal. A batch is journalled before it is sent, and the values that it turns out to have
 * replaced are written again before the next one.
 */
final class KeyGuard {
  /** A rewrite can lose the same race. After so many losses of one key, a later run goes on. */
  private static final int REWRITES_OF_A_KEY = 50;

  private final RetryingClient client;
  private final Comparison comparison;
  private final TargetLog log;
  private final SequencedWriter writer;
  private final KeyJournal journal;
  private final Clock clock;

  KeyGuard(
      RetryingClient client,
      Comparison comparison,
      SequencedWriter writer,
      KeyJournal journal,
      Clock clock) {
    this.client = client;
    this.comparison = comparison;
    log = comparison.log;
    this.writer = writer;
    this.journal = journal;
    this.clock = clock;
  }

  /** Settles what an interrupted run or attempt has left. */
  void resume() {
    if (log.race().isEmpty()) {
      return;
    }
    if (log.race().get().tombstonesUntraceable()) {
      journal.leave(List.of(KeyNames.OF_TOMBSTONES));
    }
    settle();
    if (!comparison.guardsKeys()) {
      // From here on, newer values are replaced on purpose.
      journal.close();
      log.follow(Optional.empty());
    }
  }

  /** Journals salvaged records that are about to be sent. */
  void announce(List<SalvagedRecord> records) {
    int tombstones = (int) records.stream().filter(record -> record.value().isEmpty()).count();
    if (log.race().isPresent() && writer.contested()) {
      // The batch of an earlier run can still arrive in place of this one.
      log.race().get().extend(writer.sequence(), tombstones);
    } else {
      log.follow(
          Optional.of(
              comparison.task.unverifiedFrom(
                  log.end(), writer.producerId(), writer.sequence(), tombstones)));
    }
    journal.sending(log.race().orElseThrow().write());
  }

  /** Returns when every key that was written has its newest value, or is journalled by name. */
  void settle() {
    KeyRace race = log.race().orElseThrow();
    Map<ByteBuffer, Integer> rewrites = new HashMap<>();
    while (!race.unsettled().isEmpty()) {
      log.catchUp();
      if (!client.awaitTransaction(
          comparison.task.target(), () -> !onlyUndecided(race), log::catchUp)) {
        throw new RestoreBlocker.BlockedException(
            Cause.RUNNING_TRANSACTION,
            "an open transaction has written keys that were restored at the same moment");
      }
      List<SalvagedRecord> records = nextRewrites(race);
      for (SalvagedRecord record : records) {
        if (rewrites.merge(record.key().orElseThrow(), 1, Integer::sum) > REWRITES_OF_A_KEY) {
          throw new RestoreBlocker.BlockedException(
              Cause.OVERWROTE_NEWER_VALUE,
              "a key changed again each time that its newest value was written back");
        }
      }
      if (!records.isEmpty()) {
        rewrite(race, records);
      }
    }
    journal.settled(writer.sequence());
  }

  private static boolean onlyUndecided(KeyRace race) {
    return Set.copyOf(race.unsettled().values()).equals(Set.of(KeyRace.State.UNDECIDED));
  }

  /** A batch of replaced records in their order. Keys that no rewrite can help are given up. */
  private List<SalvagedRecord> nextRewrites(KeyRace race) {
    List<ByteBuffer> hopeless = new ArrayList<>();
    Map<Long, ByteBuffer> replaced = new TreeMap<>();
    for (var key : race.unsettled().entrySet()) {
      // In a log that is replayed in order, a repeated record would be one more out of place.
      if (key.getValue() == KeyRace.State.UNKNOWABLE || comparison.outOfOrder()) {
        hopeless.add(key.getKey());
      } else if (key.getValue() == KeyRace.State.REPLACED) {
        replaced.put(race.newestOffset(key.getKey()), key.getKey());
      }
    }
    List<SalvagedRecord> records = new ArrayList<>();
    long weight = 0;
    for (var entry : replaced.entrySet()) {
      Optional<SalvagedRecord> record =
          race.kept(entry.getKey()).or(() -> log.fetch(entry.getKey()));
      if (record.isEmpty() || !comparison.encoder.fits(encode(List.of(record.get())))) {
        hopeless.add(entry.getValue());
        continue;
      }
      weight += BatchEncoder.weight(record.get());
      if (!records.isEmpty() && weight > comparison.encoder.batchWeight()) {
        break;
      }
      records.add(record.get());
    }
    journal.leave(hopeless.stream().map(KeyNames::of).toList());
    hopeless.forEach(race::forget);
    return records;
  }

  private void rewrite(KeyRace race, List<SalvagedRecord> records) {
    race.extend(writer.sequence(), 0);
    journal.sending(race.write());
    ByteBuffer batch = encode(records);
    TopicClient.Appended appended = writer.append(batch, () -> {});
    journal.rewritten(records.size());
    log.passRewritten(records, batch, appended.baseOffset());
  }

  private ByteBuffer encode(List<SalvagedRecord> records) {
    return comparison.encoder.encodeRewrite(
        records, writer.producerId(), writer.sequence(), clock.millis());
  }
}
