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
    Optional<String> damage,
    boolean corruptQuorumState,
    Optional<MetadataRecords> records,
    Map<Integer, String> voters) {
  public static final String NAME = MetadataLogScan.FOLDER;
  public static final String QUORUM_STATE = "quorum-state";
  private static final Pattern VOTER = Pattern.compile("\"voterId\" *: *(\\d{1,9})");

  static MetadataFolder read(DiskFile folder, int node) throws IOException {
    MetadataRecords records = new MetadataRecords(node);
    MetadataLogScan.Result scan = MetadataLogScan.read(folder, records);
    boolean corrupt = false;
    Map<Integer, String> voters = new TreeMap<>();
    DiskFile file = folder.resolve(QUORUM_STATE);
    if (file.exists()) {
      String state = file.text(1 << 20).strip();
      corrupt = !state.matches("(?s)\\{.*data_version.*}");
      VOTER.matcher(state).results().forEach(one -> voters.put(Integer.valueOf(one.group(1)), ""));
    }
    Optional<MetadataLog.Content> content = scan.content().asOptional();
    content.ifPresent(
        known -> {
          voters.putAll(known.voterDirectories());
          records.endsAt(known.epoch(), known.endOffset());
        });
    return new MetadataFolder(scan.fatalDamage(), corrupt, content.map(any -> records), voters);
  }
}
