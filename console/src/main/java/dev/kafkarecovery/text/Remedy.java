package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Fact;
import dev.kafkarecovery.cluster.StartFault.Filler;
import dev.kafkarecovery.cluster.StartFault.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * What to do about a fault. No command deletes anything. What is not known is a shell variable,
 * without which the command does not run.
 *
 * @param advice sentences that come before the commands
 * @param cost of the commands; empty if they only look
 * @param warning against a common remedy that loses records; may be empty
 */
public record Remedy(
    List<String> advice, List<String> commands, List<String> undo, String cost, String warning) {
  private static final String SETTINGS =
      variable("SERVER_PROPERTIES", "the path of its server.properties");
  private static final String KEEP_META =
      "Do not delete meta.properties, format the directory or replace the volume: Kafka can then set all logs aside or delete them.";
  private static final String KEEP_LOGS =
      "Do not delete segment files or the volume: they may hold the only copy of records.";

  /** The controller elects when a broker is unfenced, and learns of the new ID only afterwards. */
  private static final String RESTART_AGAIN =
      "Once it serves, restart it once more: until then, partitions of this directory that no other broker can lead may stay offline.";

  /** LogLoader takes any IOException in a segment's recovery for corruption. */
  private static final String NO_RESTART =
      "Do not let it start or restart before this is repaired: from Kafka 4.0, a recovery that meets an I/O error empties the segment and deletes those after it. ";

  private static final String SCAN_CUTS =
      " Kafka cuts a log where the scan finds damage: if no other replica is live, run kafka-salvage collect first.";
  private static final String LEAVES_VOLUME =
      "If the log directory is a mount point, the folder leaves the volume: in a container, move it on to storage that outlasts a restart.";

  private static final int FILLERS = 10;

  /**
   * The remedy for a fault.
   *
   * @param suffix for what is set aside, such as {@code set-aside-20261226T0150}
   */
  public static Remedy of(int broker, StartFault fault, String suffix) {
    String path = fault.path();
    return switch (fault.cause()) {
      case FULL_VOLUME -> fullVolume(fault, suffix);
      case CHECKPOINT -> setAside(path, path + "." + suffix, checkpointCost(path), KEEP_LOGS);
      case EPOCH_CHECKPOINT -> epochs(parent(path), suffix);
      case PARTITION_METADATA ->
          rewrite(
              word(path),
              suffix,
              "printf 'version: 0\\ntopic_id: %s\\n' "
                  + knownId(
                      fault.fact(Fact.TOPIC_ID),
                      "TOPIC_ID",
                      "the TopicId that kafka-topics.sh --describe prints"),
              List.of("Write the file anew, with the topic's ID."),
              "None.",
              "Do not delete the file or guess the ID: Kafka can then delete the log as a stray.");
      case FOREIGN_FOLDER -> foreign(fault, suffix);
      case DUPLICATE_PARTITION -> duplicate(fault, suffix);
      case CLUSTER_ID -> clusterId(fault, suffix);
      case NODE_ID -> nodeId(broker, fault, suffix);
      case META_PROPERTIES -> metaProperties(broker, fault, suffix);
      // A copy of its own: one from the remedy for the cluster ID would bring the wrong ID back.
      case DIRECTORY_ID ->
          rewrite(
              word(path + "/meta.properties"),
              "with-id." + suffix,
              "grep -v '^directory.id=' " + word(path + "/meta.properties.with-id." + suffix),
              List.of(
                  "Its meta.properties is a copy of the one in %s. Remove only the directory ID: Kafka makes a new one."
                      .formatted(fault.fact(Fact.OTHER_PATH)),
                  RESTART_AGAIN),
              "Kafka gives the directory a new ID. A voter of a dynamic quorum needs its old directory.id.",
              KEEP_META);
      case METADATA_LOG -> metadataLog(path, suffix);
      case PERMISSIONS -> permissions(fault, suffix);
      case LOCK ->
          look(
              "Find the process that holds the lock. If it is an earlier broker on this directory, wait for it or stop it.",
              "Do not delete .lock: two brokers would then write to the same logs.",
              "fuser -v " + word(path + "/.lock"));
      case IO_ERROR ->
          look(
              "Look for the device's error, repair or remount the file system, and copy the volume first if the device fails.",
              NO_RESTART + KEEP_LOGS,
              "dmesg | tail -n 50");
      case MAP_COUNT ->
          new Remedy(
              List.of(
                  "Each segment takes two memory maps. Raise the limit on the host, also in /etc/sysctl.d."),
              List.of("sysctl vm.max_map_count", "sysctl -w vm.max_map_count=1048576"),
              List.of("# sysctl -w with the value that the first command printed"),
              "None.",
              NO_RESTART + KEEP_LOGS);
      case OPEN_FILES ->
          look(
              "Raise the broker's limit of open files to at least 100,000: LimitNOFILE in its systemd unit, or ulimit -n before it starts.",
              NO_RESTART + KEEP_LOGS);
      case HEAP ->
          look(
              "Raise -Xmx in KAFKA_HEAP_OPTS, and a container's memory limit with it. Fewer recovery threads need less too.",
              KEEP_LOGS);
      case PORT ->
          look(
              "Stop the process that has the port, or correct the address in listeners.",
              "",
              "ss -ltnp");
      case KEYSTORE ->
          look(
              "Correct the path, the password or the JAAS entry in its configuration. Its data is not affected.",
              "");
      case CONFIGURATION ->
          look("Correct the setting that the error names. Its data is not affected.", "");
      case VERSION ->
          look(
              "Start it with the Kafka and Java releases that it last ran with, or with newer ones.",
              KEEP_META);
      case ALREADY_REGISTERED ->
          look(
              "Another process is registered as broker %d, or its last session has not expired. Make sure that only one runs, wait 20 s, and start it again."
                  .formatted(broker),
              KEEP_META);
      case REGISTRATION -> registration();
      case NO_QUORUM ->
          look(
              "The fault is not on this broker. Bring a majority of the controllers back, or correct the way to them (controller.quorum.*, DNS, TLS). Then start it again.",
              KEEP_META);
      case ZOOKEEPER ->
          look(
              "The fault is not on this broker. Bring ZooKeeper back with its data, or correct zookeeper.connect. Then start it again.",
              KEEP_META);
      case KILLED ->
          look(
              "Give it time and memory: raise the liveness probe's or the service's start timeout, or its memory limit. Each start begins the recovery anew.",
              KEEP_LOGS,
              "dmesg | grep -i 'killed process'");
      case UNKNOWN ->
          look(
              "This tool does not know the error. Read the broker's log around that line.",
              KEEP_LOGS);
    };
  }

  /** See docs/kafka-facts.md, "Eligible leader replicas". */
  private static Remedy registration() {
    String features =
        "kafka-features.sh --bootstrap-server " + variable("BOOTSTRAP", "a live broker");
    return new Remedy(
        List.of(
            "The fault is not on this broker: read the error in the active controller's log. If it says \"existed in isrMembers, but not in the topics map\", a deleted topic still counts this broker as an eligible leader replica (ELR). Only then, switch ELR off. Once the broker serves, switch it on again: the same command with upgrade and version=1."),
        List.of(features + " downgrade --feature eligible.leader.replicas.version=0"),
        List.of(),
        "Kafka forgets which replicas outside the ISR could lead without a loss, so offline partitions may then need an unclean election. The error comes back when this broker next crashes.",
        KEEP_META);
  }

  private static Remedy look(String advice, String warning, String... commands) {
    return new Remedy(List.of(advice), List.of(commands), List.of(), "", warning);
  }

  private static String word(String path) {
    return Words.shell(path.startsWith("-") ? "./" + path : path);
  }

  private static String variable(String name, String meaning) {
    return "\"${%s:?set it to %s}\"".formatted(name, meaning);
  }

  private static String known(String value, String name, String meaning) {
    return value.isEmpty() ? variable(name, meaning) : word(value);
  }

  /** An ID can begin with a hyphen, which must reach the file as it is. */
  private static String knownId(String value, String name, String meaning) {
    return value.matches("[\\w-]+") ? value : known(value, name, meaning);
  }

  private static String parent(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }

  private static String name(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static String move(String from, String to) {
    return "mv -n %s %s".formatted(word(from), word(to));
  }

  private static Remedy setAside(String path, String aside, String cost, String warning) {
    return new Remedy(
        List.of("Set the file aside: Kafka writes a new one."),
        List.of(move(path, aside)),
        List.of("mv %s %s".formatted(word(aside), word(path))),
        cost,
        warning);
  }

  private static String checkpointCost(String path) {
    return switch (name(path)) {
      case "recovery-point-offset-checkpoint" ->
          "After an unclean stop or a failed start, Kafka scans every segment in this directory, which can take hours."
              + SCAN_CUTS;
      case "log-start-offset-checkpoint" ->
          "Records that DeleteRecords removed can be read again until their segments expire.";
      case "cleaner-offset-checkpoint" -> "Compacted logs are compacted again from their start.";
      default ->
          "Consumers may see no records of the partitions that it leads until the followers have fetched.";
    };
  }

  /**
   * The files stay in their folder: in one that root has made, Kafka could not delete them with the
   * partition, and would fail the log directory. The checkpoint goes last, and so never alone.
   */
  private static Remedy epochs(String folder, String suffix) {
    String indexes = word(folder) + "/*.index";
    String file = word(folder + "/leader-epoch-checkpoint");
    return new Remedy(
        List.of(
            "Set the file aside together with the offset indexes. Kafka then reads the partition's segments, and rebuilds both."),
        List.of(
            "(for f in %s %s; do [ ! -e \"$f\" ] || mv -n \"$f\" \"$f\".%s || exit; done)"
                .formatted(indexes, file, suffix)),
        List.of(
            "for f in %s.%s %s.%s; do mv \"$f\" \"${f%%.*}\"; done"
                .formatted(indexes, suffix, file, suffix)),
        "Epochs that are only in tiered storage are not rebuilt. The start scans this partition."
            + SCAN_CUTS,
        "Do not remove the file alone: without its epochs this replica can diverge from the others.");
  }

  /** Keeps the file's owner, and a copy. */
  private static Remedy rewrite(
      String file,
      String suffix,
      String content,
      List<String> advice,
      String cost,
      String warning) {
    String copy = file + "." + suffix;
    return new Remedy(
        advice,
        List.of(
            "{ [ ! -e %s ] || [ -e %s ] || cp -p %s %s; } && %s > %s"
                .formatted(file, copy, file, copy, content, file)),
        List.of("cp -p %s %s".formatted(copy, file)),
        cost,
        warning);
  }

  private static Remedy moveOut(String path, String suffix, String advice, String cost) {
    String aside = parent(path) + "." + suffix;
    return new Remedy(
        List.of(advice, LEAVES_VOLUME),
        List.of("mkdir -p %s && %s".formatted(word(aside), move(path, aside + "/"))),
        List.of(move(aside + "/" + name(path), parent(path) + "/")),
        cost,
        "");
  }

  private static Remedy foreign(StartFault fault, String suffix) {
    String path = fault.path();
    // Only a file in a partition's folder has a finding.
    if (!fault.fact(Fact.FINDING).isEmpty()) {
      return new Remedy(
          List.of("Give the file an ending that Kafka ignores."),
          List.of(move(path, path + "." + suffix)),
          List.of(move(path + "." + suffix, path)),
          "None, unless it is a segment that was renamed: then give it its name back instead.",
          "");
    }
    return moveOut(
        path,
        suffix,
        "Move the folder out of the log directory."
            + (path.endsWith("/lost+found")
                ? " For good, use a subdirectory of the volume in log.dirs."
                : ""),
        "None.");
  }

  private static Remedy duplicate(StartFault fault, String suffix) {
    String warning =
        "Kafka's message says to delete one: do not. The older copy can hold records that the other lacks.";
    if (fault.fact(Fact.FINDING).isEmpty()) {
      String older = variable("OLDER", "the copy with the older log");
      String aside = "\"${OLDER%/*}\"." + suffix;
      return new Remedy(
          List.of(
              "The other copy is %s. Give both log directories with --log-dirs to have them compared, then set the older aside. If their partition.metadata differ, the older is the one without the topic's present ID."
                  .formatted(fault.fact(Fact.OTHER_PATH)),
              LEAVES_VOLUME),
          List.of("ls -d %s && mkdir -p %s && mv -n \"$OLDER\" %s/".formatted(older, aside, aside)),
          List.of("mv -n %s/\"${OLDER##*/}\" \"$OLDER\"".formatted(aside)),
          "Records that only that copy has are not served.",
          warning);
    }
    Remedy moved =
        moveOut(
            fault.path(),
            suffix,
            "Set this copy aside, and keep %s.".formatted(fault.fact(Fact.OTHER_PATH)),
            "Records that only this copy has are not served.");
    return new Remedy(moved.advice, moved.commands, moved.undo, moved.cost, warning);
  }

  private static Remedy clusterId(StartFault fault, String suffix) {
    String first =
        "Check first that the right volume is mounted, and that the broker is pointed at the controllers or the ZooKeeper that it had.";
    if (fault.fact(Fact.OWN_DATA).equals("false")) {
      return look(
          "Its logs belong to no topic of this cluster. "
              + first
              + " With a changed ID, Kafka would delete these logs.",
          KEEP_META);
    }
    boolean verified = fault.fact(Fact.OWN_DATA).equals("true");
    String directories =
        fault.path().isEmpty() || !verified
            ? "${LOG_DIRS:?set it to its log and metadata directories, separated by spaces}"
            : word(fault.path());
    String id =
        knownId(
            fault.fact(Fact.CLUSTER_ID),
            "CLUSTER_ID",
            "the ID that kafka-cluster.sh cluster-id prints");
    String file = "\"$d\"/meta.properties";
    return new Remedy(
        List.of(
            verified
                ? "Its logs have this cluster's topic IDs, so only the cluster ID in meta.properties is wrong."
                : first
                    + " Change the ID only if the topic IDs in its partition.metadata files are this cluster's; --log-dirs checks that."),
        List.of(
            "for d in %s; do [ ! -e %s.%s ] && cp -p %s %s.%s && { grep -v '^cluster.id=' %s.%s; echo cluster.id=%s; } > %s; done"
                .formatted(directories, file, suffix, file, file, suffix, file, suffix, id, file)),
        List.of("for d in %s; do cp -p %s.%s %s; done".formatted(directories, file, suffix, file)),
        verified ? "None." : "Kafka deletes logs whose topic IDs the cluster does not have.",
        KEEP_META);
  }

  private static Remedy nodeId(int broker, StartFault fault, String suffix) {
    String stored = fault.fact(Fact.STORED_ID);
    String warning =
        "Kafka's message suggests removing the data: do not. Do not change the ID in meta.properties either: Kafka then deletes the logs that are not assigned to it.";
    if (!stored.equals(String.valueOf(broker))) {
      return look(
          "This disk is that of node %s. Mount the volume of broker %d, or start this host as node %s."
              .formatted(stored, broker, stored),
          warning);
    }
    return rewrite(
        SETTINGS,
        suffix,
        "sed -E 's/^(node|broker)[.]id *=.*/\\1.id=%d/' %s.%s".formatted(broker, SETTINGS, suffix),
        List.of(
            "The disk is that of broker %d, but the process was given another ID. Correct its configuration."
                .formatted(broker)),
        "None.",
        warning);
  }

  private static Remedy metaProperties(int broker, StartFault fault, String suffix) {
    String directory = known(fault.path(), "LOG_DIR", "the directory without the file");
    if (fault.fact(Fact.OWN_DATA).equals("false")) {
      return look(
          "Its logs belong to no topic of this cluster. Mount the volume of broker %d."
              .formatted(broker),
          KEEP_META);
    }
    Remedy written =
        rewrite(
            directory + "/meta.properties",
            suffix,
            "printf 'version=1\\ncluster.id=%%s\\nnode.id=%d\\n' %s"
                .formatted(
                    broker,
                    knownId(
                        fault.fact(Fact.CLUSTER_ID),
                        "CLUSTER_ID",
                        "the ID that kafka-cluster.sh cluster-id prints")),
            List.of(
                "If the directory is empty, its volume is not mounted: mount it. If it holds the logs of KRaft broker %d, write the file anew."
                    .formatted(broker),
                RESTART_AGAIN),
            "Kafka gives the directory a new ID. A voter of a dynamic quorum needs its old directory.id.",
            "Do not format an empty directory and start on it: the broker could lead with empty logs.");
    return new Remedy(
        written.advice,
        List.of(
            "ls -d %s/*-[0-9]*/ >/dev/null && %s".formatted(directory, written.commands.get(0))),
        written.undo,
        written.cost,
        written.warning);
  }

  private static Remedy metadataLog(String path, String suffix) {
    String directory = known(parent(path), "METADATA_DIR", "its metadata.log.dir");
    String folder = directory + "/__cluster_metadata-0";
    String aside = directory + "." + suffix;
    return new Remedy(
        List.of(
            "A plain broker fetches the metadata log again, so set it aside. The command does nothing on a controller: there, restore the folder from a copy, or replace the voter while the others have a majority."),
        List.of(
            "grep -q '^process.roles *= *broker *$' %s && mkdir -p %s && mv -n %s %s/"
                .formatted(SETTINGS, aside, folder, aside)),
        List.of("mv -n %s/__cluster_metadata-0 %s/".formatted(aside, directory)),
        "The start takes longer, by the size of the metadata.",
        "Never remove it from a voter: two empty voters can elect each other, and the brokers then delete all topics.");
  }

  private static Remedy permissions(StartFault fault, String suffix) {
    boolean onDisk = !fault.fact(Fact.OWNER).isEmpty();
    String directory = onDisk ? word(fault.path()) : variable("LOG_DIR", "the log directory");
    String record = "/tmp/kafka-owners." + suffix;
    return new Remedy(
        List.of(
            "Give the files back to the broker's user, as root. This is common after a start or a copy as root."),
        List.of(
            "find %s -exec stat -c '%%u %%a %%n' {} + >> %s && chown -R %s %s && chmod -R u+rwX %s"
                .formatted(
                    directory,
                    record,
                    known(fault.fact(Fact.OWNER), "KAFKA_USER", "the user of the broker"),
                    directory,
                    directory)),
        List.of(
            "while read -r u m f; do chown \"$u\" \"$f\"; chmod \"$m\" \"$f\"; done < " + record),
        "None.",
        "Do not start it as root: that leaves more such files.");
  }

  private static Remedy fullVolume(StartFault fault, String suffix) {
    List<String> advice =
        new ArrayList<>(
            List.of(
                "Enlarge the volume if you can: that needs no other step. The recovery itself needs room."));
    String warning =
        NO_RESTART
            + "Do not delete segments, partitions or the volume: a last in-sync copy would be lost.";
    if (fault.fillers().isEmpty()) {
      advice.add(
          "Give its disk with --log-dirs or --broker-shell to see which replicas are in sync elsewhere.");
      String directory = known(fault.path(), "LOG_DIR", "the log directory");
      return new Remedy(
          advice,
          List.of("df -h %s; du -k -d 1 %s | sort -n | tail".formatted(directory, directory)),
          List.of(),
          "",
          warning);
    }
    advice.add("Its largest entries:");
    List<Filler> largest = fault.fillers().stream().limit(FILLERS).toList();
    largest.forEach(
        one ->
            advice.add(
                "  %10s  %s  %s"
                    .formatted(
                        Words.size(one.bytes()),
                        name(one.path()),
                        switch (one.use()) {
                          case NOT_KAFKAS -> "(not Kafka's)";
                          case DELETED -> "(marked for deletion)";
                          case IN_SYNC_ELSEWHERE -> "(in sync elsewhere)";
                          case NEEDED -> "(keep: it may be the only copy)";
                        })));
    List<Filler> movable = largest.stream().filter(one -> one.use() != Use.NEEDED).toList();
    if (movable.isEmpty()) {
      advice.add(
          "None of them can be moved away. Look for other files on the volume, or copy the directory to a larger one and change log.dirs.");
      return new Remedy(advice, List.of("df -h " + word(fault.path())), List.of(), "", warning);
    }
    advice.add(
        "Otherwise move those that it does not need to another volume, which frees %s."
            .formatted(Words.size(movable.stream().mapToLong(Filler::bytes).sum())));
    String aside =
        variable("SPARE", "a directory on another volume")
            + "/"
            + word(name(fault.path()) + "." + suffix);
    return new Remedy(
        advice,
        List.of(
            "mkdir -p %s && mv -n %s %s/"
                .formatted(
                    aside,
                    movable.stream().map(one -> word(one.path())).collect(Collectors.joining(" ")),
                    aside)),
        List.of("mv -n %s/* %s/".formatted(aside, word(fault.path()))),
        "It copies moved replicas from their leaders again, and fills up again unless you lower their retention or reassign them first.",
        warning);
  }
}
