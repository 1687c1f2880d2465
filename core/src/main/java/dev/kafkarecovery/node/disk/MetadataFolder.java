package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.MetadataLog;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A node's copy of the KRaft metadata log.
 *
 * @param damage what a starting node cannot get past; empty if there is none
 * @param records empty if they could not be read
 * @param voters those that the log or {@code quorum-state} names, each with its directory ID if the
 *     quorum is dynamic; empty if neither names any
 * @param addresses of the voters of a dynamic quorum
 * @param election by {@code quorum-state}; empty if that is missing or corrupt
 */
public record MetadataFolder(
    Optional<String> damage,
    boolean corruptQuorumState,
    Optional<MetadataRecords> records,
    Map<Integer, String> voters,
    Map<Integer, String> addresses,
    Optional<Election> election,
    MetadataEpochs epochs) {
  /** The latest epoch that the node knows of, and whether it knows that epoch's leader. */
  public record Election(int epoch, boolean hasLeader) {}

  private static final Pattern EPOCH = Pattern.compile("\"leaderEpoch\" *: *(\\d{1,9})");
  private static final Pattern LEADER = Pattern.compile("\"leaderId\" *: *\\d");

  public static final String NAME = "__cluster_metadata-0";
  public static final String QUORUM_STATE = "quorum-state";
  private static final Pattern VOTER = Pattern.compile("\"voterId\" *: *(\\d{1,9})");

  static MetadataFolder read(DiskFile folder, int node) throws IOException {
    MetadataRecords records = new MetadataRecords(node);
    MetadataLogScan.Result scan = MetadataLogScan.read(folder, records);
    boolean corrupt = false;
    Optional<Election> election = Optional.empty();
    Map<Integer, String> voters = new TreeMap<>();
    DiskFile file = folder.resolve(QUORUM_STATE);
    if (file.exists()) {
      String state = file.text(1 << 20).strip();
      corrupt = !state.matches("(?s)\\{.*data_version.*}");
      Matcher epoch = EPOCH.matcher(state);
      if (!corrupt && epoch.find()) {
        election =
            Optional.of(
                new Election(Integer.parseInt(epoch.group(1)), LEADER.matcher(state).find()));
      }
      VOTER
          .matcher(state)
          .results()
          .forEach(match -> voters.put(Integer.valueOf(match.group(1)), ""));
    }
    Optional<MetadataLog.Content> content = scan.content().asOptional();
    content.ifPresent(known -> {
      voters.putAll(known.voterDirectories());
      records.beginsAt(scan.snapshotOffset());
      records.endsAt(known.epoch(), known.endOffset());
    });
    return new MetadataFolder(
        scan.fatalDamage(),
        corrupt,
        content.map(any -> records),
        voters,
        scan.addresses(),
        election,
        MetadataEpochs.read(folder));
  }
}
