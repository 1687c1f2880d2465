package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.progress.InvalidOptionException;
import dev.kafkarecovery.progress.RecoverySource;
import dev.kafkarecovery.progress.RecoveryWatch;
import dev.kafkarecovery.progress.SourceAddresses;
import dev.kafkarecovery.screen.ProgressSources;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The console's sources of log recovery, backed by its options and the configuration file. */
record ConfiguredSources(
    ConnectionOptions connection, ConfigFile config, Map<String, String> variables)
    implements ProgressSources, ProgressSources.Editor {
  @Override
  public Optional<RecoveryWatch> apply(Consumer<Map<Integer, BrokerRecovery>> listener) {
    return connection.recoveryWatch(variables, listener);
  }

  @Override
  public Optional<Editor> editor() {
    return Optional.of(this);
  }

  @Override
  public boolean select(String clusterId) {
    if (!connection.progress().select(config, clusterId)) {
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
        .forEach(one -> candidates.put(one, source(one)));
    return candidates;
  }

  private RecoverySource source(SourceAddresses addresses) {
    try {
      return connection.progress().source(addresses, connection.properties(), variables);
    } catch (UsageException | ClusterException e) {
      throw new InvalidOptionException(
          "--" + addresses.kind().setting(), String.valueOf(e.getMessage()));
    }
  }

  @Override
  public void use(SourceAddresses addresses) {
    connection.progress().use(addresses);
  }

  @Override
  public void save(String clusterId, SourceAddresses addresses) {
    config.save(clusterId, addresses.kind().setting(), addresses.text());
  }

  @Override
  public Path file() {
    return config.file();
  }
}
