package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.RemedyConditions;
import dev.kafkarecovery.node.causes.ProbeInput;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.NodeConfig;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.QuorumSettings;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The file operations of a step on one node. None deletes anything. */
final class QuorumRemedies {
  private static final String NO_DIRECTORY = "AAAAAAAAAAAAAAAAAAAAAA";

  private final QuorumState state;
  private final Map<Integer, NodeDisk> disks;
  private final NodeDisk disk;
  private final NodeConfig config;
  private final ProbeInput files;
  private final long user;
  private final List<FileOperation> operations = new ArrayList<>();

  private QuorumRemedies(QuorumState state, Map<Integer, NodeDisk> disks, int node)
      throws IOException {
    this.state = state;
    this.disks = disks;
    disk = Objects.requireNonNull(disks.get(node));
    config = state.config(node).orElseThrow();
    files = evidence(disk);
    NodeDisk source = state.source().map(log -> disks.get(log.node())).orElse(disk);
    // A new volume belongs to root, and nodes are set up alike.
    boolean used = state.evidence().of(node).filter(own -> !own.replicas().isEmpty()).isPresent();
    user = used || files.user() != 0 ? files.user() : evidence(source).user();
  }

  private static ProbeInput evidence(NodeDisk disk) throws IOException {
    return new ProbeInput(
        disk,
        Optional.empty(),
        Set.of(),
        OptionalLong.empty(),
        ProbeInput.suffix(disk.host().now()));
  }

  /** Empty for a step that changes no file by a script. */
  static Optional<Remedy> of(QuorumStep step, QuorumState state, Map<Integer, NodeDisk> disks)
      throws IOException {
    if (!step.kind().hasScript()) {
      return Optional.empty();
    }
    QuorumRemedies node = new QuorumRemedies(state, disks, step.node());
    switch (step.kind()) {
      case CORRECT_VOTERS ->
          node.append(
              node.backup(node.config.file()),
              List.of(QuorumSettings.VOTERS + "=" + state.votersSetting().orElseThrow()));
      case PREPARE -> node.prepare();
      case FORMAT -> node.format();
      case REMOVE_BROKER_ROLE -> node.removeBrokerRole();
      case RESTORE_BROKER_ROLE -> node.restoreBrokerRole();
      default -> throw new IllegalArgumentException(step.kind().name());
    }
    // The next run verifies the result, and only then is there a verdict.
    Remedy remedy =
        RemedyConditions.of(
            node.disk,
            node.user,
            node.operations,
            List.of(),
            StartVerdict.of(StartRisk.Kind.BEING_READ, ""));
    boolean whileRunning = state.running(step.node());
    return Optional.of(
        whileRunning
            ? new Remedy(
                remedy.host(),
                remedy.user(),
                List.of(),
                remedy.preconditions(),
                remedy.operations(),
                remedy.costs(),
                remedy.after(),
                Optional.empty(),
                remedy.container())
            : remedy);
  }

  private Path backup(Path file) {
    return file.resolveSibling(file.getFileName() + "." + files.suffix());
  }

  /** Of a setting that is there twice, the last one counts. */
  private void append(Path backup, List<String> settings) {
    operations.add(new FileOperation.Rewrite(config.file(), backup, backup, settings));
  }

  private void prepare() throws IOException {
    if (state.startsWithoutBroker(disk.node())) {
      removeBrokerRole();
    }
    makeDirectories();
    NodeFiles.metadataDirectory(disk)
        .flatMap(StorageDirectory::metadataFiles)
        .ifPresent(folder -> operations.add(files.moveOut(folder.path())));
    for (TopicPartition id : state.logsOfOtherQuorums(disk.node())) {
      disk.logs(id).forEach(log -> operations.add(files.moveOut(log.path())));
    }
    for (StorageDirectory directory : disk.directories()) {
      String clusterId = directory.meta().clusterId();
      if (!clusterId.isEmpty() && !clusterId.equals(state.clusterId())) {
        operations.add(files.setAside(directory.path().resolve(MetaProperties.FILE)));
      }
    }
  }

  private void makeDirectories() {
    disk.layout()
        .missing()
        .forEach(path -> operations.add(new FileOperation.MakeDirectory(path, user)));
  }

  private void removeBrokerRole() throws IOException {
    QuorumSettings quorum = config.quorum();
    List<String> settings =
        new ArrayList<>(
            List.of(
                "process.roles=controller", "listeners=" + String.join(",", quorum.listeners())));
    if (quorum.advertised().isPresent()) {
      settings.add(
          "advertised.listeners="
              + (quorum.advertised().get().isEmpty()
                  ? advertisedAsVoter()
                  : String.join(",", quorum.advertised().get())));
    }
    Path kept = NodeFiles.withBrokerRole(config);
    if (disk.host().stat(kept).isPresent()) {
      throw new IOException(
          "%s is left from an earlier step, and %s has the broker role again. If something generates that file, change its source first. Then move the former away"
              .formatted(kept, config.file()));
    }
    append(kept, settings);
  }

  /** The listener at the address by which the other nodes know it. */
  private String advertisedAsVoter() {
    String listener = config.quorum().listeners().get(0);
    Optional<String> address =
        Optional.ofNullable(config.quorum().voters().get(disk.node()))
            .or(() ->
                disks.values().stream()
                    .flatMap(disk -> disk.metadata().stream())
                    .flatMap(log -> Stream.ofNullable(log.addresses().get(disk.node())))
                    .findFirst());
    return address
        .map(known -> listener.substring(0, listener.indexOf("://")) + "://" + known)
        .orElse(listener);
  }

  private void restoreBrokerRole() {
    Path kept = NodeFiles.withBrokerRole(config);
    operations.add(
        new FileOperation.Rewrite(config.file(), backup(config.file()), kept, List.of()));
    operations.add(files.setAside(kept));
  }

  /** {@code meta.properties} comes last, because Kafka does not start without it. */
  private void format() throws IOException {
    makeDirectories();
    StorageDirectory holder = NodeFiles.metadataDirectory(disk).orElseThrow();
    LogFolder log = holder.metadataFiles().orElseThrow();
    if (log.stat().owner() != user) {
      operations.add(
          new FileOperation.ChangeOwner(
              log.path(), /* withFiles= */ true, log.stat().owner(), user));
    }
    write(log.path().resolve(MetadataFolder.QUORUM_STATE), List.of(quorumState()));
    for (Path path : disk.layout().missing()) {
      write(path.resolve(MetaProperties.FILE), identity(randomId()));
    }
    String voterId = state.voters().getOrDefault(disk.node(), "");
    for (StorageDirectory directory : disk.directories()) {
      if (directory.stat().owner() == 0 && user != 0 && directory.meta().nodeId().isEmpty()) {
        operations.add(
            new FileOperation.ChangeOwner(directory.path(), /* withFiles= */ false, 0, user));
      }
      MetaProperties meta = directory.meta();
      String own = meta.directoryId().isEmpty() ? randomId() : meta.directoryId();
      String directoryId = directory.equals(holder) && !voterId.isEmpty() ? voterId : own;
      boolean right =
          meta.nodeId().isPresent()
              && meta.clusterId().equals(state.clusterId())
              && (meta.directoryId().equals(directoryId) || directoryId.equals(own));
      if (!right) {
        write(directory.path().resolve(MetaProperties.FILE), identity(directoryId));
      }
    }
  }

  private List<String> identity(String directoryId) {
    return new MetaProperties(
            /* kraft= */ true, Optional.of(disk.node()), state.clusterId(), directoryId)
        .lines();
  }

  private static String randomId() {
    UUID id = UUID.randomUUID();
    byte[] bytes =
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(id.getMostSignificantBits() & Long.MAX_VALUE)
            .putLong(id.getLeastSignificantBits())
            .array();
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private void write(Path file, List<String> lines) throws IOException {
    operations.add(
        new FileOperation.Write(file, lines, disk.stat(file).map(any -> backup(file)), user));
  }

  /**
   * It names the present leader if there is one, so that the node casts no second vote in its
   * epoch.
   */
  private String quorumState() {
    int leader = state.active() ? state.evidence().controllers().orElseThrow().leader() : -1;
    int epoch =
        state.active()
            ? state.evidence().controllers().orElseThrow().epoch()
            : highestEpoch() + NodeFiles.EPOCH_MARGIN;
    String election = "\"leaderId\":%d,\"leaderEpoch\":%d,\"votedId\":-1".formatted(leader, epoch);
    if (!state.voters().getOrDefault(disk.node(), "").isEmpty()) {
      return "{%s,\"votedDirectoryId\":\"%s\",\"data_version\":1}"
          .formatted(election, NO_DIRECTORY);
    }
    String voters =
        state.voters().keySet().stream()
            .map("{\"voterId\":%d}"::formatted)
            .collect(Collectors.joining(","));
    return "{\"clusterId\":\"\",%s,\"appliedOffset\":0,\"currentVoters\":[%s],\"data_version\":0}"
        .formatted(election, voters);
  }

  private int highestEpoch() {
    int highest = state.source().orElseThrow().epoch();
    for (int node : state.evidence().read()) {
      highest =
          Math.max(
              highest,
              state
                  .evidence()
                  .of(node)
                  .flatMap(NodeFiles::election)
                  .map(MetadataFolder.Election::epoch)
                  .orElse(0));
    }
    return highest;
  }
}
