package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.TopicClient.TopicInfo;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.salvage.KnownRecords;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.apache.kafka.common.record.internal.CompressionType;

/**
 * The salvaged records that go to one partition.
 *
 * @param topic the target's; empty if it does not exist
 * @param codec the compression that the client properties ask for
 * @param purpose what the target is for; ordinary if the records go to another topic
 */
public record RestoreTask(
    TopicPartition target,
    Optional<TopicInfo> topic,
    List<Source> sources,
    RestoreOptions options,
    Optional<String> codec,
    Recognition purpose) {
  /**
   * A source partition, with what the journal knows about it.
   *
   * @param salvage its saved ranges
   * @param outages the leader epochs at which it was offline
   * @param restored what earlier runs wrote to the target topic
   * @param elections the journalled ones; empty unless each tells where the histories part
   * @param dismissed whether its records stay out, so that only the keys of the target are settled
   */
  public record Source(
      TopicPartition id,
      SalvageContents salvage,
      Set<Integer> outages,
      KnownRecords known,
      List<StatusRange> restored,
      List<Divergence> elections,
      boolean dismissed) {
    /** Returns its outages, without those whose election is known to have truncated nothing. */
    NavigableSet<Integer> lossyOutages() {
      NavigableSet<Integer> lossy = new TreeSet<>(outages);
      for (Divergence election : elections) {
        if (election.branches().isEmpty()) {
          lossy.remove(election.epoch());
        }
      }
      return lossy;
    }

    /**
     * Whether the replica of a range is known to have had every committed record. A range that was
     * saved after its election does not say so itself, and needs the journal of that outage.
     */
    boolean inSync(RangeOutline range) {
      if (range.saved.election().isPresent()) {
        return range.saved.election().get().inSync();
      }
      int epoch = range.lastEpoch();
      if (outages.stream().noneMatch(outage -> outage >= epoch)) {
        return false;
      }
      int cutIn = Objects.requireNonNullElse(lossyOutages().ceiling(epoch), Integer.MAX_VALUE);
      IntPredicate beforeCut = later -> epoch <= later && later <= cutIn;
      OffsetSet behind = known.current().inEpochs(beforeCut).from(range.saved.range().to());
      return behind.isEmpty() && known.unreadOutages().stream().noneMatch(beforeCut::test);
    }

    public List<Path> directories() {
      return salvage.ranges().stream()
          .map(saved -> saved.home(salvage.directory()).toAbsolutePath())
          .distinct()
          .toList();
    }
  }

  public RestoreTask {
    if (codec
        .filter(name ->
            Arrays.stream(CompressionType.values()).noneMatch(type -> type.name.equals(name)))
        .isPresent()) {
      throw new SalvageException(
          "compression.type in the client properties must be none, gzip, snappy, lz4 or zstd");
    }
  }

  public OptionalInt leader() {
    return topic
        .filter(known -> target.partition() < known.partitions().size())
        .map(known -> known.partitions().get(target.partition()).leader())
        .orElse(OptionalInt.empty());
  }

  /** The source whose history the target continues. */
  Optional<Source> home() {
    return sources.stream()
        .filter(source ->
            source.id().equals(target)
                && source.salvage().ranges().stream()
                    .allMatch(
                        saved -> saved.range().topicId().equals(topic.orElseThrow().topicId())))
        .findFirst();
  }

  /** Whether the records go back into a topic of their name that was created again. */
  public boolean recreated() {
    return options.topic().isEmpty() && topic.isPresent() && home().isEmpty();
  }

  /** Whether its records stay out unless the operator names the topic, and that was not done. */
  public boolean withheld() {
    return purpose.kind().policy() == TopicKind.Policy.WITHHOLD
        && !options.choices().named().contains(target.topic());
  }

  /** Whether its records must not follow newer ones. */
  public boolean ordered() {
    return purpose.kind().policy() == TopicKind.Policy.IN_ORDER;
  }

  /**
   * Describes a batch that is about to be sent, and was compared with the log up to this offset.
   */
  UnverifiedWrite unverifiedFrom(long offset, long producerId, int sequence, int tombstones) {
    Source source = sources.get(0);
    return new UnverifiedWrite(
        target,
        topic.orElseThrow().topicId(),
        offset,
        producerId,
        sequence,
        tombstones,
        source.directories().get(0).toString(),
        options.topic().map(other -> source.id().topic()),
        Optional.empty());
  }

  /** The sources whose records are to be restored. */
  List<Source> wanted() {
    return sources.stream().filter(source -> !source.dismissed()).toList();
  }

  boolean selects(int broker) {
    return options.broker().orElse(broker) == broker;
  }

  /**
   * Compares the files with the manifest. The ranges of brokers that were not chosen are only
   * evidence: they come last, and are dropped if damaged.
   *
   * @param passedOver takes the fault of a chosen range whose files are missing
   * @throws SalvageException if a chosen range is damaged
   */
  RestoreTask verified(Consumer<String> passedOver) {
    List<Source> checked = new ArrayList<>();
    for (Source source : sources) {
      SalvageContents salvage = source.salvage();
      List<SavedRange> ranges =
          salvage.intact(saved -> selects(saved.range().broker()), passedOver);
      salvage.ranges().stream()
          .filter(saved -> !selects(saved.range().broker()) && salvage.verify(saved).isEmpty())
          .forEach(ranges::add);
      if (ranges.stream().map(saved -> saved.range().topicId()).distinct().count() > 1) {
        throw new SalvageException(
            "%s was saved from different topics of that name: restore one folder at a time"
                .formatted(source.id()));
      }
      if (ranges.isEmpty()) {
        continue;
      }
      checked.add(
          new Source(
              source.id(),
              salvage.with(ranges),
              source.outages(),
              source.known(),
              source.restored(),
              source.elections(),
              source.dismissed()));
    }
    return new RestoreTask(target, topic, checked, options, codec, purpose);
  }
}
