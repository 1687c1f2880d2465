package dev.kafkarecovery.disk;

import dev.kafkarecovery.cluster.MetadataLog;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * A node's copy of the KRaft metadata log.
 *
 * @param damage what a starting node cannot get past; empty if there is none
 * @param records empty if they could not be read
 * @param voters those that the log or {@code quorum-state} names, each with its directory ID if the
 *     quorum is dynamic; empty if neither names any
 */
public record MetadataFolder(
    Optional<String> damage, Optional<MetadataRecords> records, Map<Integer, String> voters) {
  public static final String NAME = MetadataLogScan.FOLDER;
  private static final Pattern VOTER = Pattern.compile("\"voterId\" *: *(\\d{1,9})");

  static MetadataFolder read(DiskFile folder, int node) throws IOException {
    MetadataRecords records = new MetadataRecords(node);
    MetadataLogScan.Result scan = MetadataLogScan.read(folder, records);
    Optional<String> damage = scan.fatalDamage();
    Map<Integer, String> voters = new TreeMap<>();
    DiskFile file = folder.resolve("quorum-state");
    if (file.exists()) {
      String state = file.text(1 << 20).strip();
      if (!state.matches("(?s)\\{.*data_version.*}")) {
        damage = Optional.of("quorum-state is corrupt");
      }
      VOTER.matcher(state).results().forEach(one -> voters.put(Integer.valueOf(one.group(1)), ""));
    }
    Optional<MetadataLog.Content> content = scan.content().asOptional();
    content.ifPresent(
        known -> {
          voters.putAll(known.voterDirectories());
          records.endsAt(known.epoch(), known.endOffset());
        });
    return new MetadataFolder(damage, content.map(any -> records), voters);
  }
}
