package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.quorum.DifferencesOperation;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.node.progress.RecoverySource;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.node.progress.SourceAddresses;
import dev.kafkarecovery.node.progress.SourceTrial;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.tui.screen.ProgressSources;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The console's sources of log recovery, backed by its options and the configuration file.
 *
 * @param salvage gives the salvage directory for a cluster ID; empty if nothing may be saved
 */
public record ConfiguredSources(
    ConnectionOptions connection,
    ConfigFile config,
    Environment environment,
    BrokerDisks disks,
    @Nullable Path journal,
    Function<String, Optional<Path>> salvage)
    implements ProgressSources, ProgressSources.Editor {
  @Override
  public Optional<RecoveryWatch> apply(Consumer<Map<Integer, BrokerRecovery>> listener) {
    return Optional.of(connection.recoveryWatch(environment, disks, listener));
  }

  @Override
  public void readStopped(Collector collector) throws InterruptedException {
    collector.readJournals(
        connection.stopped(disks, Targets.Disks.IN_BACKGROUND),
        Journals.store(journal, environment),
        id -> Contexts.mayJournal(connection, id));
  }

  @Override
  public Optional<DifferencesOperation> saveDifferences(StoppedCluster stopped) {
    IncidentLog log =
        new IncidentLog(Journals.store(journal, environment), stopped.differences().clusterId());
    return salvage
        .apply(log.clusterId())
        .map(root ->
            new DifferencesOperation(
                log.journals(), disks, stopped, SalvageTarget.runFolder(root, log)));
  }

  @Override
  public SourceTrial tryOut(SourceAddresses source, List<Broker> brokers)
      throws InterruptedException {
    return connection.tryOut(environment, source, brokers);
  }

  @Override
  public Optional<Editor> editor() {
    return Optional.of(this);
  }

  @Override
  public boolean select(String clusterId) {
    if (!connection.select(config, clusterId)) {
      return false;
    }
    Optional<InvalidOptionException> failure = Optional.empty();
    for (SourceAddresses addresses : configured()) {
      try {
        var unused = source(addresses);
      } catch (InvalidOptionException e) {
        use(new SourceAddresses(addresses.kind(), ""));
        failure = Optional.of(e);
      }
    }
    if (failure.isPresent()) {
      throw failure.get();
    }
    return true;
  }

  @Override
  public List<SourceAddresses> configured() {
    return connection.progress().configured();
  }

  @Override
  public Map<SourceAddresses, RecoverySource> candidates(String typed) {
    Map<SourceAddresses, RecoverySource> candidates = new LinkedHashMap<>();
    // A password is never sent over plain HTTP on a guess.
    SourceAddresses.meanings(typed).stream()
        .limit(connection.progress().hasLogin() ? 1 : Long.MAX_VALUE)
        .forEach(source -> candidates.put(source, source(source)));
    return candidates;
  }

  private RecoverySource source(SourceAddresses addresses) {
    try {
      return connection.source(addresses, environment.variables());
    } catch (UsageException | ClusterException e) {
      throw new InvalidOptionException(
          "--" + addresses.kind().setting(), String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void use(SourceAddresses addresses) {
    if (addresses.kind().gauges()) {
      connection.progress().use(addresses);
    } else {
      connection.hosts().use(addresses);
    }
  }

  @Override
  public void save(String clusterId, SourceAddresses addresses) {
    config.save(clusterId, addresses.kind().setting(), addresses.text());
  }

  @Override
  public Path file() {
    return config.file();
  }

  @Override
  public boolean any() {
    return connection.hasProgressSource();
  }
}
