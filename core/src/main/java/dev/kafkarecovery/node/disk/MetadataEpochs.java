package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.MetadataGap.Position;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Where the epochs of a metadata log begin, by its {@code leader-epoch-checkpoint}.
 *
 * @param starts the first may be later than its epoch began: Kafka moves it to the log's start
 */
public record MetadataEpochs(NavigableMap<Integer, Long> starts) {

  public static final MetadataEpochs UNKNOWN = new MetadataEpochs(Collections.emptyNavigableMap());

  static MetadataEpochs read(DiskFile folder) {
    return new MetadataEpochs(
        Checkpoint.ofEpochs(folder.resolve(LogFolder.EPOCH_FILE)).epochStarts());
  }

  /** Reads those of the first metadata log in a node's directories. Blocks. */
  public static MetadataEpochs read(BrokerSite site) {
    for (Path directory : site.directories()) {
      MetadataEpochs found =
          read(new DiskFile(site.host(), directory.resolve(MetadataFolder.NAME)));
      if (!found.starts.isEmpty()) {
        return found;
      }
    }
    return UNKNOWN;
  }

  /** A running node that has reached the leader's epoch has all earlier ones as the leader does. */
  public boolean follows(Controllers quorum) {
    return !starts.isEmpty() && starts.lastKey() == quorum.epoch();
  }

  /** Whether this record's offset is shown to be in its epoch. The last epoch has no end here. */
  public boolean has(Position record) {
    return covers(record) && !lacks(record);
  }

  /** Whether this record's offset is shown to be in another epoch. */
  public boolean lacks(Position record) {
    if (!covers(record)) {
      return !starts.isEmpty() && record.epoch() > starts.firstKey();
    }
    Long start = starts.get(record.epoch());
    Map.Entry<Integer, Long> next = starts.higherEntry(record.epoch());
    return start == null
        || record.offset() < start
        || (next != null && record.offset() >= next.getValue());
  }

  /**
   * Whether the log lacks this record although it has a later epoch, so that it does not just lag.
   */
  public boolean wentOnWithout(Position record) {
    return lacks(record) && starts.lastKey() > record.epoch();
  }

  private boolean covers(Position record) {
    return !starts.isEmpty() && record.offset() >= starts.firstEntry().getValue();
  }

  /**
   * The first record of an epoch that begins elsewhere in the other log. An epoch has one leader,
   * so only a quorum that has forgotten it can begin it twice.
   */
  public Optional<Position> begunAgainIn(MetadataEpochs other) {
    return starts.entrySet().stream()
        .skip(1)
        .filter(own -> {
          Long theirs = other.starts.get(own.getKey());
          boolean mayBeMoved = other.starts.lowerKey(own.getKey()) == null;
          return theirs != null
              && (theirs < own.getValue() || (theirs > own.getValue() && !mayBeMoved));
        })
        .findFirst()
        .map(own -> new Position(own.getKey(), own.getValue()));
  }
}
