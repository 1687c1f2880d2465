package dev.kafkarecovery.startup;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Cause;
import dev.kafkarecovery.cluster.StartFault.Fact;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The causes that lines of a broker's log show, from Kafka 2.8 to 4.4. */
final class StartSigns {
  private static final int LONGEST = 400;

  /** Kafka and the JVM quote the values that they refuse. */
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)password|passwd|secret|jaas|token|credential|\\.key\\b|LoginModule|BEGIN [A-Z ]*KEY|://\\S*@");

  private static final Pattern ERROR_CLASS = Pattern.compile("[\\w.$]+(Exception|Error)\\b");
  private static final Pattern SETTING = Pattern.compile("for configuration ([a-z][\\w.-]*\\w)");
  private static final String NONE = "()";
  private static final String TO_END = "(/[^\"\\n]*?)(?:[\"\\n]|\\.?\\s*$)";

  /** The groups of the pattern are the values of the facts. */
  private record Sign(Cause cause, String keyword, Pattern pattern, List<Fact> facts) {}

  private static final List<Sign> SIGNS =
      List.of(
          sign(Cause.FULL_VOLUME, "No space left on device", NONE),
          sign(Cause.FULL_VOLUME, "Disk quota exceeded", NONE),
          sign(Cause.FULL_VOLUME, "unsafe memory access", NONE),
          sign(Cause.IO_ERROR, "Input/output error", NONE),
          sign(Cause.IO_ERROR, "Read-only file system", NONE),
          sign(Cause.OPEN_FILES, "Too many open files", NONE),
          sign(Cause.MAP_COUNT, "Map failed", NONE),
          // Neither an option of the JVM, nor a limit on threads, which a larger heap does not
          // lift.
          sign(Cause.HEAP, "OutOfMemoryError", "()\\bOutOfMemoryError(?!: unable to create)"),
          sign(Cause.PORT, "Socket server failed to bind", NONE),
          sign(Cause.PORT, "BindException", NONE),
          sign(Cause.KEYSTORE, "Failed to load SSL keystore", NONE),
          sign(Cause.KEYSTORE, "Failed to load PEM SSL keystore", NONE),
          sign(Cause.KEYSTORE, "entry in the JAAS configuration", NONE),
          sign(Cause.KEYSTORE, "LoginException", NONE),
          sign(
              Cause.PERMISSIONS,
              "AccessDeniedException",
              "AccessDeniedException: (/[^\"\\n]*?)(?: -> |[\"\\n]|\\s*$)"),
          sign(Cause.PERMISSIONS, "(Permission denied)", "Exception: (/.*?) \\(Permission denied"),
          sign(
              Cause.PERMISSIONS,
              "is not a readable log directory",
              "Exception: (/.*?) is not a readable"),
          sign(Cause.PERMISSIONS, "Could not read file", "Could not read file " + TO_END),
          sign(
              Cause.LOCK, "Failed to acquire lock on file", "\\.lock in (.*?)\\. A Kafka instance"),
          sign(
              Cause.CLUSTER_ID,
              "Invalid cluster.id",
              "cluster\\.id in: (.*?)/meta\\.properties\\. Expected \\S+, but read ([\\w-]+)",
              Fact.STORED_ID),
          sign(
              Cause.CLUSTER_ID,
              "doesn't match stored clusterId",
              "()Cluster ID ([\\w-]+) doesn't match stored clusterId (?:Some\\()?([\\w-]+)",
              Fact.CLUSTER_ID,
              Fact.STORED_ID),
          sign(Cause.CLUSTER_ID, "INCONSISTENT_CLUSTER_ID", NONE),
          sign(
              Cause.NODE_ID,
              "Stored node id",
              "Stored node id (?=\\d+ doesn't match previous node id \\d+ in (.*?)/meta\\.properties)(\\d+)",
              Fact.STORED_ID),
          sign(
              Cause.NODE_ID,
              "doesn't match stored",
              "()doesn't match stored (?:broker|node)\\.id `?(?:Some\\()?(\\d+)",
              Fact.STORED_ID),
          sign(
              Cause.DIRECTORY_ID,
              "Duplicate directory ID",
              "It was the ID of (?=.*?, but also of " + TO_END + ")(.*?), but also",
              Fact.OTHER_PATH),
          sign(Cause.META_PROPERTIES, "No readable meta.properties", NONE),
          sign(
              Cause.META_PROPERTIES, "No `meta.properties` found in", "found in (.*?) \\(have you"),
          sign(
              Cause.META_PROPERTIES,
              "was not specified in",
              "\\.id was not specified in (?:the v1 file: )?(/.*?)(?:/meta\\.properties|[\"\\n]|\\s*$)"),
          sign(
              Cause.META_PROPERTIES,
              "Error while reading meta.properties",
              "file (/.*?)/meta\\.properties"),
          sign(
              Cause.FOREIGN_FOLDER,
              "is not in the form of topic-partition",
              "Found directory (.*?), '.*?' is not in the form"),
          sign(
              Cause.DUPLICATE_PARTITION,
              "Duplicate log directories for",
              "found in both (/.*?) and (/.*?)\\. It is likely",
              Fact.OTHER_PATH),
          // "The metadata log dir has failed" is no sign: any bad file in that directory leads to
          // it.
          sign(Cause.METADATA_LOG, "Inconsistent snapshot state", NONE),
          sign(
              Cause.METADATA_LOG,
              "Error while reading the Quorum status",
              "file (/.*?__cluster_metadata-0)"),
          sign(Cause.METADATA_LOG, "CorruptRecordException", "(/[^ ]*__cluster_metadata-0)"),
          sign(Cause.METADATA_LOG, "Error loading metadata log record", NONE),
          sign(Cause.METADATA_LOG, "Error loading metadata snapshot", NONE),
          sign(
              Cause.CHECKPOINT,
              "checkpoint file",
              "(?:Error while reading|Malformed line in|entries in|expected version: \\d+ in) checkpoint file (?:at: |\\[|\\()?(/.*?-checkpoint)(?![\\w/-])"),
          sign(
              Cause.PARTITION_METADATA,
              "partition metadata file",
              "(?:reading|line in|ID in|version of) partition metadata file [\\[(]?(/.*?/partition\\.metadata)"),
          sign(Cause.PARTITION_METADATA, "does not have a topic ID", "dir=(/.*?), topic="),
          sign(Cause.ALREADY_REGISTERED, "DUPLICATE_BROKER_REGISTRATION", NONE),
          sign(Cause.ALREADY_REGISTERED, "NodeExistsException", NONE),
          sign(Cause.VERSION, "UnsupportedClassVersionError", NONE),
          sign(Cause.VERSION, "controller returned error UNSUPPORTED_VERSION", NONE),
          sign(Cause.VERSION, "No MetadataVersion with", NONE),
          sign(Cause.VERSION, "Found unexpected version in", NONE),
          sign(Cause.REGISTRATION, "controller returned error UNKNOWN_SERVER_ERROR", NONE),
          sign(Cause.NO_QUORUM, "unable to register with the controller quorum", NONE),
          sign(Cause.ZOOKEEPER, "ZooKeeperClientTimeoutException", NONE),
          sign(Cause.CONFIGURATION, "ConfigException", NONE),
          sign(Cause.CONFIGURATION, "Found unexpected metadata location", NONE),
          sign(Cause.CONFIGURATION, "Duplicate log directory found", NONE),
          sign(
              Cause.CONFIGURATION,
              "IllegalArgumentException: requirement failed",
              "()(?:listener|voters|roles|\\.id|log\\.)"));

  /** These make reading any file fail, and the file is not to blame. */
  private static final Set<Cause> UNDERLYING =
      Set.of(
          Cause.FULL_VOLUME,
          Cause.IO_ERROR,
          Cause.OPEN_FILES,
          Cause.MAP_COUNT,
          Cause.HEAP,
          Cause.PERMISSIONS);

  private static final Set<Cause> OF_READING =
      Set.of(
          Cause.CHECKPOINT,
          Cause.EPOCH_CHECKPOINT,
          Cause.PARTITION_METADATA,
          Cause.METADATA_LOG,
          Cause.META_PROPERTIES);

  private StartSigns() {}

  private static Sign sign(Cause cause, String keyword, String pattern, Fact... further) {
    return new Sign(
        cause,
        keyword,
        Pattern.compile(pattern),
        Stream.concat(Stream.of(Fact.PATH), Stream.of(further)).toList());
  }

  static Optional<StartFault> in(String line) {
    for (Sign sign : SIGNS) {
      Matcher found = line.contains(sign.keyword()) ? sign.pattern().matcher(line) : null;
      if (found != null && found.find()) {
        StartFault fault = named(sign.cause(), found.group(1)).with(Fact.LOG_LINE, shown(line));
        for (int i = 1; i < sign.facts().size(); i++) {
          fault = fault.with(sign.facts().get(i), found.group(i + 1));
        }
        return Optional.of(fault);
      }
    }
    return Optional.empty();
  }

  private static StartFault named(Cause cause, String path) {
    int metadata = path.indexOf("/__cluster_metadata-0");
    if (metadata >= 0 && OF_READING.contains(cause)) {
      return StartFault.of(
          Cause.METADATA_LOG, path.substring(0, metadata) + "/__cluster_metadata-0");
    }
    if (cause == Cause.PARTITION_METADATA && !path.endsWith("/partition.metadata")) {
      return StartFault.of(cause, path + "/partition.metadata");
    }
    return StartFault.of(
        cause == Cause.CHECKPOINT && path.endsWith("leader-epoch-checkpoint")
            ? Cause.EPOCH_CHECKPOINT
            : cause,
        path);
  }

  /** Without those that only follow from others. */
  static List<StartFault> causes(Collection<StartFault> signs) {
    boolean underlying = signs.stream().anyMatch(one -> UNDERLYING.contains(one.cause()));
    boolean unregistered = signs.stream().anyMatch(one -> one.cause() == Cause.NO_QUORUM);
    // The controller gets that far only once the last session has expired.
    boolean failing = signs.stream().anyMatch(one -> one.cause() == Cause.REGISTRATION);
    List<StartFault> lasting =
        signs.stream()
            .filter(one -> unregistered || !retried(one))
            .filter(one -> !(failing && one.cause() == Cause.ALREADY_REGISTERED))
            .toList();
    Set<Cause> all = lasting.stream().map(StartFault::cause).collect(Collectors.toSet());
    Set<Cause> withPath =
        signs.stream()
            .filter(one -> !one.path().isEmpty())
            .map(StartFault::cause)
            .collect(Collectors.toSet());
    return lasting.stream()
        .filter(one -> !(underlying && OF_READING.contains(one.cause())))
        .filter(one -> !one.path().isEmpty() || !withPath.contains(one.cause()))
        .filter(
            one ->
                all.size() == 1
                    || (one.cause() != Cause.NO_QUORUM && one.cause() != Cause.CONFIGURATION))
        .sorted(Comparator.comparing(StartFault::cause))
        .toList();
  }

  /**
   * A broker that the controller refuses tries again, as after a quick restart until its last
   * session expires.
   */
  private static boolean retried(StartFault sign) {
    return sign.cause() == Cause.REGISTRATION
        || sign.fact(Fact.LOG_LINE).contains("DUPLICATE_BROKER_REGISTRATION");
  }

  /** For a log that could not be loaded because its partition.metadata ends too early. */
  static StartFault shortPartitionMetadata(String folder, String line) {
    return named(Cause.PARTITION_METADATA, folder).with(Fact.LOG_LINE, shown(line));
  }

  /** The start of a line. Of one that may hold a secret, only the kind of error and the setting. */
  static String shown(String line) {
    String text = line.strip();
    if (SECRET.matcher(text).find()) {
      Matcher error = ERROR_CLASS.matcher(text);
      Matcher setting = SETTING.matcher(text);
      return (error.find() ? error.group() : "An error")
          + (setting.find() ? " about " + setting.group(1) : "")
          + " (the rest is withheld, as it may hold a secret)";
    }
    int frames = text.indexOf("\n\tat ");
    text = frames < 0 ? text : text.substring(0, frames);
    return text.length() > LONGEST ? text.substring(0, LONGEST) + "..." : text;
  }
}
