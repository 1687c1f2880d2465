package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.NamedSources;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.kubernetes.KubernetesCluster;
import dev.kafkarecovery.host.kubernetes.Pods;
import dev.kafkarecovery.kafka.AddOnClient;
import dev.kafkarecovery.kafka.AddOns;
import dev.kafkarecovery.node.StartInspector;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerDisks.WrongIdentity;
import dev.kafkarecovery.node.disk.DiskWait;
import dev.kafkarecovery.node.log.ElectionTraceReader;
import dev.kafkarecovery.node.log.LiveBrokerLogs;
import dev.kafkarecovery.node.progress.BrokerAddresses;
import dev.kafkarecovery.node.progress.BrokerDetailsSource;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.node.progress.RecoverySource;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.node.progress.SourceAddresses;
import dev.kafkarecovery.node.progress.SourceTrial;
import dev.kafkarecovery.operation.salvage.DiskComparison;
import dev.kafkarecovery.store.PathsFolder;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.shell.KafkaTools;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * How to reach the cluster, and who tells of brokers that do not serve yet: a picocli mixin. What
 * stays the same for a cluster belongs into the configuration file.
 */
public final class ConnectionOptions {

  @Option(
      names = "--bootstrap-server",
      paramLabel = "<host:port,...>",
      description = "Brokers to connect to first.")
  private @Nullable String bootstrapServer;

  @Option(
      names = {"--command-config", "--admin.config"},
      paramLabel = "<file>",
      description = "Client properties, as for Kafka's own tools.")
  private @Nullable Path commandConfig;

  @Option(
      names = "--cluster",
      paramLabel = "<name>",
      description = "A cluster in the configuration file (docs/setup/install.md).")
  private @Nullable String cluster;

  @Option(
      names = "--log-dirs",
      paramLabel = "<[id=]dir,...>",
      split = ",",
      hideParamSyntax = true,
      description =
          "Log directories of stopped brokers, here or behind --broker-shell, or metadata log directories. Read-only.")
  private List<String> logDirs = List.of();

  @Option(
      names = "--verify-disks",
      paramLabel = "<id,...>",
      split = ",",
      converter = LostBrokers.BrokerId.class,
      hideParamSyntax = true,
      description =
          "Verify all that these stopped brokers will recover of offline partitions. It can take long.")
  private Set<Integer> verified = Set.of();

  @Option(
      names = "--addon",
      paramLabel = "<addresses>",
      hidden = true,
      description = "Read log recovery progress from the broker add-on: a port such as 9095.")
  private @Nullable String addOn;

  @Option(
      names = "--addon-config",
      paramLabel = "<file>",
      hidden = true,
      description = "Client properties for the add-on. Default: --command-config.")
  private @Nullable Path addOnConfig;

  @Mixin private final KubernetesOptions kubernetes = new KubernetesOptions();

  @Mixin private final HostOptions hosts = new HostOptions();

  @Mixin private final ProgressOptions progress = new ProgressOptions();

  @Option(names = "--verbose", description = "Show Kafka client warnings and stack traces.")
  @SuppressWarnings("unused") // Needed before the options are parsed: see Commands.logMore.
  private boolean verbose;

  @Mixin
  @SuppressWarnings("unused") // See DebugLogOption.open.
  private final DebugLogOption debugLog = new DebugLogOption();

  @Mixin private final LegacyOptions.Connection legacy = new LegacyOptions.Connection();

  @Spec private @Nullable CommandSpec spec;

  /** The files that were read: a second time a pipe would be empty. */
  private final Map<Path, Properties> files = new HashMap<>();

  private Set<String> inUse = Set.of();
  private Predicate<Integer> isStopped = broker -> true;

  /** The name of the cluster in the configuration file or on Kubernetes; empty if it has none. */
  public String clusterName() {
    return cluster == null ? kubernetes.name() : cluster + kubernetes.currentContext();
  }

  public String address() {
    return bootstrapServer == null
        ? kubernetes.cluster().map(this::addressesOf).orElse("")
        : bootstrapServer;
  }

  private String addressesOf(KubernetesCluster pods) {
    String servers =
        pods.bootstrapServers(
            client()
                .getProperty("security.protocol", "")
                .strip()
                .toUpperCase(Locale.ROOT)
                .endsWith("SSL"));
    if (servers.isEmpty()) {
      throw new UsageException(
          "--kubernetes: no pod of %s has a port for clients: add --bootstrap-server POD:PORT"
              .formatted(pods.place()));
    }
    return servers;
  }

  /** Blocks. The holds and pauses that are left on Kubernetes. */
  public List<String> leftOnKubernetes() {
    kubernetes.cluster().ifPresent(KubernetesCluster::readAgain);
    return kubernetes.cluster().map(PodText::left).orElse(List.of());
  }

  /** Empty without {@code --kubernetes}. */
  public Optional<KubernetesCluster> kubernetes() {
    return kubernetes.cluster();
  }

  public KafkaTools kafkaTools() {
    return new KafkaTools(this::address, Optional.ofNullable(commandConfig));
  }

  public static CommandSpec model() {
    return new ProgressOptions.Listed()
        .transform(CommandSpec.forAnnotatedObject(new ConnectionOptions()));
  }

  /** The options that have no effect on a run which reads only its own files. */
  public static List<String> namesOfSources() {
    List<String> names = new ArrayList<>(model().optionsMap().keySet());
    names.removeAll(List.of("--verbose", DebugLogOption.NAME, "--cluster"));
    return names;
  }

  /** The options that reach this cluster and this journal, if one was named. */
  public String asTyped(@Nullable Path journal) {
    return asTyped() + journalOption(journal);
  }

  /** The same with the logs and gauges, so that the next command advises by the same sources. */
  public String withAllSources(@Nullable Path journal) {
    return asTyped(/* withLogs= */ true)
        + progress.asTyped()
        + addOnOptions()
        + journalOption(journal);
  }

  private String addOnOptions() {
    if (addOn == null || addOn.contains("@")) {
      return "";
    }
    return " --addon "
        + Words.shell(addOn)
        + (addOnConfig == null ? "" : " --addon-config " + Words.path(addOnConfig));
  }

  private static String journalOption(@Nullable Path journal) {
    return journal == null ? "" : " --journal " + Words.path(journal);
  }

  /** The options that reach this cluster, as one would type them. */
  public String asTyped() {
    return asTyped(/* withLogs= */ false);
  }

  private String asTyped(boolean withLogs) {
    String named = cluster == null ? "" : "--cluster %s ".formatted(Words.shell(cluster));
    String config =
        commandConfig == null ? "" : " --command-config " + Words.clientProperties(commandConfig);
    List<String> stopped =
        logDirs.stream().filter(directory -> !inUse.contains(absolute(directory))).toList();
    String disks = stopped.isEmpty() ? "" : " --log-dirs " + Words.shell(String.join(",", stopped));
    // The next command must know of the damage, also where the cache cannot be written.
    String verification =
        verified.stream().noneMatch(isStopped)
            ? ""
            : verified.stream()
                .filter(isStopped)
                .map(String::valueOf)
                .collect(Collectors.joining(",", " --verify-disks ", ""));
    List<String> place = new ArrayList<>(kubernetes.asTyped());
    if (bootstrapServer != null || place.isEmpty()) {
      place.add(
          "--bootstrap-server "
              + (bootstrapServer == null ? "HOST:PORT" : Words.shell(bootstrapServer)));
    }
    return named
        + String.join(" ", place)
        + config
        + hosts.asTyped(withLogs)
        + disks
        + verification;
  }

  /**
   * The client properties, with {@code bootstrap.servers}.
   *
   * @throws UsageException for a missing or malformed option and for an unusable file; it holds no
   *     value out of the file
   */
  public Properties properties() {
    if (!namesCluster()) {
      throw new UsageException(
          "--bootstrap-server is required: host:port of one or more brokers. On Kubernetes, --kubernetes NAMESPACE will do");
    }
    String servers = address();
    new BootstrapServers(servers).check();
    Properties properties = client();
    properties.setProperty("bootstrap.servers", servers);
    return properties;
  }

  /** The same without {@code bootstrap.servers}. */
  Properties client() {
    return load(commandConfig, "--command-config");
  }

  public boolean namesCluster() {
    return bootstrapServer != null || kubernetes.given();
  }

  /** Whether there is no cluster to ask, but disks, logs or ports of single brokers. */
  public boolean withoutCluster() {
    return !namesCluster() && (!logDirs.isEmpty() || hasProgressSource());
  }

  /** A copy of what a file says; nothing for no file. */
  private Properties load(@Nullable Path file, String option) {
    Properties copy = new Properties();
    if (file != null) {
      copy.putAll(files.computeIfAbsent(file, unread -> ClientProperties.load(unread, option)));
    }
    hosts.tunnel().or(kubernetes::tunnel).ifPresent(tunnel -> tunnel.attachTo(copy));
    return copy;
  }

  public Cluster open(Environment environment, BrokerDisks disks) {
    hosts.requireNodeIds();
    legacy.rpcNotice().ifPresent(environment.err()::println);
    return environment.clusters().open(properties(), addOns(), disks, environment.clock());
  }

  /**
   * The disks for a change or a save. The directories of a broker that serves are passed over, so
   * that the same options work after its start.
   */
  public BrokerDisks disks(Environment environment) throws InterruptedException {
    BrokerDisks disks = disks(environment, WrongIdentity.REFUSED, hosts);
    if (disks.anyRunning()) {
      disks.leaveOutServing(servingBrokers(environment));
    }
    return disks;
  }

  private Set<Integer> servingBrokers(Environment environment) throws InterruptedException {
    if (!namesCluster()) {
      return Set.of();
    }
    try (Cluster cluster = open(environment, BrokerDisks.none())) {
      return cluster.snapshot(Targets.of(Set.of()), Collector.READ_LIMIT).liveIds();
    }
  }

  /** The same for a command that only looks, so that it can be repeated after a start. */
  public BrokerDisks disksIncludingRunning(Environment environment) {
    return disks(
        environment, hasProgressSource() ? WrongIdentity.DIAGNOSED : WrongIdentity.REFUSED, hosts);
  }

  /** The directories of nodes that may be running. */
  public BrokerDisks disksOfAnyNode(Environment environment) {
    return disks(environment, WrongIdentity.DIAGNOSED, hosts);
  }

  /** Opens this cluster with other disks; nothing without an address. */
  public StartInspector.Clusters clusters(Environment environment) {
    return disks ->
        !namesCluster()
            ? Optional.empty()
            : Optional.of(
                environment
                    .clusters()
                    .open(properties(), Optional.empty(), disks, environment.clock()));
  }

  private BrokerDisks disks(
      Environment environment, WrongIdentity wrongIdentity, HostOptions through) {
    BootstrapServers servers = new BootstrapServers(address());
    try {
      through.requirePipe(environment);
      var unused = through.logs();
      var unusedFolders = through.metadataLogs();
      BrokerDisks disks =
          new BrokerDisks(
              logDirs,
              wrongIdentity,
              through.shells(),
              servers.hosts(),
              kubernetes.cluster().map(Pods.class::cast));
      if (namesCluster()) {
        disks.trustTopicIds(partitions -> topicIds(environment, partitions));
      }

      disks.verification().verifyInFull(verified);
      disks.cacheIn(
          Environment.folder(environment.variables(), "XDG_CACHE_HOME", ".cache")
              .resolve("segments"));
      disks.knownPaths().expect(servers.ports());
      disks.knownPaths().resume(pathsFolder(environment).read());
      return disks;
    } catch (InvalidOptionException e) {
      throw new UsageException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Where the paths of this cluster's brokers are remembered. */
  public PathsFolder pathsFolder(Environment environment) {
    return new PathsFolder(
        Journals.stateFolder(environment).resolve("paths"),
        Set.copyOf(new BootstrapServers(address()).addresses()));
  }

  /** The logs of live brokers, from the same sources as those of stopped ones. */
  public ErrorLog errorLog(BrokerDisks disks) {
    return new LiveBrokerLogs(hosts.logs(), disks);
  }

  /** Where elections by others are looked for. */
  public ElectionSources electionSources(BrokerDisks disks) {
    return new ElectionTraceReader(hosts::logs, disks, hosts.metadataLogs());
  }

  /**
   * Also has the configured salvage directory, for the commands that a verb without that option
   * prints.
   */
  public NamedSources named(Optional<Path> missingJournal) {
    CommandSpec command = command();
    Optional<Path> salvage =
        Optional.ofNullable(command.findOption("--salvage-dir"))
            .map(option -> option.<Path>getValue())
            .or(() -> ConfigFile.of(command).value("salvage-dir").map(Path::of));
    return new NamedSources(
        hosts::logs,
        missingJournal,
        salvage.filter(directory -> !directory.toString().equals("none")));
  }

  CommandSpec command() {
    return Objects.requireNonNull(spec).commandLine().getCommandSpec();
  }

  public HostOptions hosts() {
    return hosts;
  }

  /** Takes the sources that were saved for this cluster ID; true if there are any. */
  boolean select(ConfigFile config, String clusterId) {
    boolean gauges = progress.select(config, clusterId);
    return hosts.select(config, clusterId) || gauges;
  }

  /** Reads through a source that is not in use yet. */
  SourceTrial tryOut(Environment environment, SourceAddresses source, List<Broker> brokers)
      throws InterruptedException {
    HostOptions trial = hosts.copy();
    trial.use(source);
    try (BrokerShells shells = trial.shells()) {
      boolean shell = source.kind() == SourceAddresses.Kind.SHELL;
      // Without metadata, only the bootstrap hosts can tell which brokers there are.
      boolean discover = shell && brokers.isEmpty();
      BrokerDisks disks =
          shell && !discover && !hosts.any()
              ? new BrokerDisks(
                  List.of(), WrongIdentity.DIAGNOSED, shells, List.of(), Optional.empty())
              : disks(environment, WrongIdentity.DIAGNOSED, trial);
      StoppedCluster found =
          discover ? stopped(disks, Targets.Disks.IN_BACKGROUND) : StoppedCluster.NONE;
      SourceTrial read =
          SourceTrial.inspect(
              source,
              new StartInspector(trial.logs(), disks, StartInspector.Clusters.NONE),
              discover ? found.brokers() : brokers);
      return new SourceTrial(source, read.readings(), found.problems());
    }
  }

  /** The brokers that the options tell of. Blocks while it asks the bootstrap hosts. */
  public StoppedCluster stopped(BrokerDisks disks) throws InterruptedException {
    return stopped(disks, Targets.Disks.AWAITED);
  }

  StoppedCluster stopped(BrokerDisks disks, Targets.Disks reading) throws InterruptedException {
    Set<Integer> named = new TreeSet<>(hosts.logs().named());
    progress.configured().forEach(source -> named.addAll(source.named()));
    addOns().ifPresent(known -> named.addAll(known.addresses().named()));
    return StoppedCluster.find(named, disks, DiskWait.of(Collector.READ_LIMIT, reading, List.of()));
  }

  RecoverySource source(SourceAddresses addresses, Map<String, String> variables) {
    return progress.source(
        addresses,
        client(),
        variables,
        (broker, page) -> hosts.route(broker, page).or(kubernetes::tunnel));
  }

  public ProgressOptions progress() {
    return progress;
  }

  private Optional<AddOns> addOns() {
    Map<String, String> keys = legacy.addOnKeys();
    if ("none".equals(addOn)) {
      return Optional.empty();
    }
    if (addOn == null) {
      if (addOnConfig != null) {
        throw new UsageException("--addon-config needs --addon: the addresses of the add-ons");
      }
      return Optional.empty();
    }
    try {
      Properties client = addOnConfig == null ? client() : load(addOnConfig, "--addon-config");
      // Kafka's configuration wants one; add-ons are asked at their own addresses.
      client.setProperty("bootstrap.servers", address().isEmpty() ? "none:1" : address());
      client.putAll(keys);
      return Optional.of(new AddOns(BrokerAddresses.hostPorts("--addon", addOn), client));
    } catch (InvalidOptionException e) {
      throw new UsageException(String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Asks brokers about their log recovery, reads their logs and checks their disks.
   *
   * @throws UsageException naming the option and what to write, without any secret
   */
  public RecoveryWatch recoveryWatch(
      Environment environment, BrokerDisks disks, Consumer<Map<Integer, BrokerRecovery>> listener) {
    List<RecoverySource> sources = new ArrayList<>();
    try {
      addOns().ifPresent(known -> sources.add(new AddOnClient(known)));
      progress.configured().forEach(source -> sources.add(source(source, environment.variables())));
      BrokerDetailsSource inspector =
          new StartInspector(hosts.logs(), disks, clusters(environment));
      return new RecoveryWatch(
          sources, inspector, progressInterval(), legacy.progressDeadline(), listener);
    } catch (InvalidOptionException e) {
      throw new UsageException(String.valueOf(e.getMessage()), e);
    }
  }

  /** Whether anything is named that tells of brokers that do not serve. */
  public boolean hasNodeSource() {
    return hasProgressSource() || !logDirs.isEmpty();
  }

  /** Refuses what would be left out with a saved snapshot. */
  public void checkForSnapshot() {
    if (!logDirs.isEmpty()) {
      throw new UsageException(
          "--snapshot cannot be combined with --log-dirs: specify those when the"
              + " snapshot is saved");
    }
  }

  /** Refuses {@code --wait} if nothing would show that a broker is starting. */
  public void checkCanWait() {
    if (!hasProgressSource()) {
      throw new UsageException(
          "--wait needs --jmx, --metrics-url or --addon, or a log through --broker-shell, --kubernetes or --broker-log, to detect that a broker is starting");
    }
  }

  /** Whether anybody is named who tells of the log recovery of starting brokers. */
  public boolean hasProgressSource() {
    return (addOn != null && !addOn.equals("none"))
        || !progress.configured().isEmpty()
        || reachesDisks();
  }

  /** The time between two readings of log recovery. */
  public Duration progressInterval() {
    return legacy.progressInterval();
  }

  /** Whether the options lead to disks that are not mounted here. */
  public boolean reachesDisks() {
    return hosts.any() || kubernetes.given();
  }

  /** On a connection of its own, since it is asked in the middle of a snapshot. */
  private Set<String> topicIds(Environment environment, Set<TopicPartition> partitions) {
    try (Cluster cluster = open(environment, BrokerDisks.none())) {
      return cluster
          .snapshot(Targets.of(partitions), DiskComparison.READ_TIMEOUT)
          .partitions()
          .stream()
          .map(PartitionState::topicId)
          .collect(Collectors.toSet());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Set.of();
    }
  }

  /** The option for the local directories that were added in the console; may be empty. */
  public String addedDirectories(BrokerDisks disks) {
    Set<String> added = new TreeSet<>(disks.listing().localDirectories().keySet());
    logDirs.forEach(named -> added.remove(absolute(named)));
    return added.isEmpty() ? "" : " --log-dirs " + Words.shell(String.join(",", added));
  }

  /** Printed commands leave out these local directories, which are in use or outdated. */
  public void leaveOut(Set<String> directories) {
    inUse = directories;
  }

  /** Printed commands ask to verify only those brokers that are among these. */
  public void stillStopped(Set<Integer> brokers) {
    isStopped = brokers::contains;
  }

  /** The brokers of {@code --verify-disks}. */
  public Set<Integer> verified() {
    return verified;
  }

  private static String absolute(String named) {
    return Path.of(named.replaceFirst("^\\d+=", "")).toAbsolutePath().normalize().toString();
  }
}
