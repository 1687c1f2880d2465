package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;

/**
 * A folder of objects that were copied from remote storage. A segment does not hold its topic's
 * name, so a file counts as one only if the metadata or its path leaves no other possibility.
 */
public final class CopiedSegments {
  public static final CopiedSegments NONE = new CopiedSegments(List.of());

  private static final int ID_LENGTH = 22;
  private static final Pattern HEX_ID =
      Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  private static final String TRANSFORMED =
      "If the plugin encrypts or compresses objects, turn them back into plain segments with its tools first";

  /** Why a file is not used. */
  public record Refused(Path file, String why) {}

  private final List<SegmentCopy> files;
  private final Map<String, List<SegmentCopy>> bySegment = new HashMap<>();
  private final Map<Path, String> refused = new TreeMap<>();

  /** Files of which the metadata knows nothing. */
  private final List<SegmentCopy> unlisted = new ArrayList<>();

  private CopiedSegments(List<SegmentCopy> files) {
    this.files = files;
  }

  /**
   * Reads the batch headers of every file, however deep.
   *
   * @throws SalvageException if the folder cannot be read, or holds no segment
   */
  public static CopiedSegments read(Path folder) {
    if (!Files.isDirectory(folder)) {
      throw new SalvageException(
          "%s is not a folder: specify the one that holds the copied segments".formatted(folder));
    }
    List<SegmentCopy> files = new ArrayList<>();
    try (Stream<Path> all =
        Files.walk(folder.toAbsolutePath().normalize(), FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        files.add(SegmentCopy.read(file));
      }
    } catch (IOException | UncheckedIOException e) {
      throw new SalvageException("not all of %s can be read".formatted(folder), e);
    }
    if (files.isEmpty()) {
      throw new SalvageException(
          "%s is empty: copy the remote segments into it first".formatted(folder));
    }
    if (files.stream().allMatch(file -> file.epochs().isEmpty())) {
      throw new SalvageException(
          "no file in %s begins with a whole record batch: copy the segments, not only their indexes. %s"
              .formatted(folder, TRANSFORMED));
    }
    return new CopiedSegments(files);
  }

  /** Any segment of such a size may be one of the files. */
  public Set<Long> sizes() {
    return files.stream().map(SegmentCopy::bytes).collect(Collectors.toSet());
  }

  /** The same files, matched with segments. The metadata must have every segment of their sizes. */
  public CopiedSegments identifiedBy(RemoteMetadata metadata) {
    Map<String, RemoteSegment> byId = new HashMap<>();
    Map<Long, List<RemoteSegment>> bySize = new HashMap<>();
    for (RemoteSegment segment : metadata.segments()) {
      byId.put(segment.segmentId(), segment);
      bySize.computeIfAbsent(segment.bytes(), any -> new ArrayList<>()).add(segment);
    }
    CopiedSegments identified = new CopiedSegments(files);
    for (SegmentCopy file : files) {
      Optional<RemoteSegment> named = named(file.file().toString(), byId);
      if (named.isPresent()) {
        identified.takeNamed(file, named.get());
      } else if (!file.epochs().isEmpty()) {
        identified.takeUnnamed(
            file, bySize.getOrDefault(file.bytes(), List.of()), metadata.unread().isEmpty());
      }
    }
    return identified;
  }

  /** The segment whose ID comes last in a path, in Kafka's form or in hexadecimal digits. */
  private static Optional<RemoteSegment> named(String path, Map<String, RemoteSegment> byId) {
    String text =
        HEX_ID
            .matcher(path)
            .replaceAll(match -> {
              UUID id = UUID.fromString(match.group());
              return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits()).toString();
            });
    for (int end = text.length(); end >= ID_LENGTH; end--) {
      RemoteSegment segment = byId.get(text.substring(end - ID_LENGTH, end));
      if (segment != null) {
        return Optional.of(segment);
      }
    }
    return Optional.empty();
  }

  private void takeNamed(SegmentCopy file, RemoteSegment segment) {
    if (file.fits(segment)) {
      bySegment.computeIfAbsent(segment.segmentId(), any -> new ArrayList<>()).add(file);
    } else if (file.within(segment.epochs()) && file.bytes() < segment.bytes()) {
      refused.put(
          file.file(),
          "it has %d of the segment's %d bytes. Copy it again"
              .formatted(file.bytes(), segment.bytes()));
    } else if (!file.epochs().isEmpty()) {
      refused.put(
          file.file(),
          "its size, offsets, epochs or timestamps are not those of the segment in its name. Copy it again");
    } else if (file.file().toString().endsWith(".log")) {
      // Indexes have the segment's ID in their names too.
      refused.put(
          file.file(),
          "it has %d bytes, the segment has %d, and it does not begin with a whole record batch. Copy it again. %s"
              .formatted(file.bytes(), segment.bytes(), TRANSFORMED));
    }
  }

  private void takeUnnamed(SegmentCopy file, List<RemoteSegment> sameSize, boolean allListed) {
    List<RemoteSegment> fitting = sameSize.stream().filter(file::fits).toList();
    long logs =
        fitting.stream().map(segment -> segment.topicId() + segment.id()).distinct().count();
    if (!file.whole()) {
      refused.put(
          file.file(),
          "it is cut off or damaged after offset %d. Copy it again"
              .formatted(file.offsets().to() - 1));
    } else if (logs == 1 && allListed) {
      fitting.forEach(segment ->
          bySegment.computeIfAbsent(segment.segmentId(), any -> new ArrayList<>()).add(file));
    } else if (logs > 0) {
      refused.put(
          file.file(),
          "it could be a segment of another partition. Put the segment ID into its name");
    } else {
      unlisted.add(file);
      refused.put(
          file.file(),
          "the metadata that was read lists no segment of its size, offsets and epochs. If it is complete, put it into a folder TOPIC_ID/PARTITION, and supply a disk whose log it continues");
    }
  }

  /** An intact copy of this segment. */
  public Optional<JoinedLog.Piece> of(RemoteSegment segment) {
    for (SegmentCopy file : bySegment.getOrDefault(segment.segmentId(), List.of())) {
      if (intact(file)) {
        return Optional.of(new JoinedLog.Piece(segment.offsets(), Optional.of(file.file())));
      }
    }
    return Optional.empty();
  }

  /**
   * The intact files that the metadata lacks, whose paths name this partition, and whose epochs are
   * this log's.
   */
  public List<JoinedLog.Piece> unlistedOf(TopicPartition id, String topicId, List<EpochRange> log) {
    Pattern place =
        Pattern.compile(
            "%s(/%s)?[/-]%d/"
                .formatted(Pattern.quote(topicId), Pattern.quote(id.topic()), id.partition()));
    List<JoinedLog.Piece> pieces = new ArrayList<>();
    for (SegmentCopy file : unlisted) {
      if (log.isEmpty() || !place.matcher(file.file().toString()).find()) {
        continue;
      }
      if (!file.within(log)) {
        refused.put(
            file.file(),
            "its offsets and epochs are not those of the log that %s lost".formatted(id));
      } else if (intact(file)) {
        refused.remove(file.file());
        pieces.add(new JoinedLog.Piece(file.offsets(), Optional.of(file.file())));
      }
    }
    return pieces;
  }

  private boolean intact(SegmentCopy file) {
    try {
      OptionalLong damage = file.firstDamage();
      damage.ifPresent(offset ->
          refused.put(
              file.file(),
              "the batch at offset %d fails its checksum. Copy it again".formatted(offset)));
      return damage.isEmpty();
    } catch (IOException | KafkaException e) {
      refused.put(file.file(), "it cannot be read: " + SalvageException.reason(e));
      return false;
    }
  }

  /** The files that were found unusable so far. */
  public List<Refused> refused() {
    return refused.entrySet().stream()
        .map(entry -> new Refused(entry.getKey(), entry.getValue()))
        .toList();
  }
}
