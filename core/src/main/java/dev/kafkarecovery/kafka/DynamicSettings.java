package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Reads and changes the dynamic configuration of topics and brokers. */
record DynamicSettings(AdminCalls calls, Duration timeLimit) {
  private static final int PER_CALL = 1_000;

  Map<SettingKey, Observed<Optional<String>>> read(Set<SettingKey> keys)
      throws InterruptedException {
    Map<SettingKey, Observed<Optional<String>>> values = new HashMap<>();
    for (List<SettingKey> chunk : Chunks.of(keys, PER_CALL)) {
      Deadline deadline = Deadline.after(timeLimit);
      var configs =
          calls
              .admin()
              .describeConfigs(
                  chunk.stream().map(DynamicSettings::resource).distinct().toList(),
                  new DescribeConfigsOptions().timeoutMs(AdminCalls.millis(deadline)))
              .values();
      for (SettingKey key : chunk) {
        KafkaFuture<Config> read = Objects.requireNonNull(configs.get(resource(key)));
        Observed<Config> config = AdminCalls.await(read, deadline);
        boolean deleted =
            read.toCompletionStage()
                .handle((known, failure) ->
                    failure != null
                        && Errors.forException(failure) == Errors.UNKNOWN_TOPIC_OR_PARTITION)
                .toCompletableFuture()
                .getNow(false);
        if (config.isUnknown(Observed.Reason.NOT_AUTHORIZED)) {
          config =
              Observed.unknown(
                  Observed.Reason.NOT_AUTHORIZED, "missing " + permission("DESCRIBE_CONFIGS", key));
        }
        values.put(
            key,
            deleted ? Observed.known(Optional.empty()) : config.flatMap(all -> ownValue(all, key)));
      }
    }
    return values;
  }

  private static Observed<Optional<String>> ownValue(Config config, SettingKey key) {
    ConfigEntry entry = config.get(key.key());
    var own =
        key.scope() == SettingKey.Scope.TOPIC
            ? ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
            : ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG;
    if (entry == null || entry.source() != own) {
      return Observed.known(Optional.empty());
    }
    return entry.value() == null
        ? Observed.unknown(Observed.Reason.UNSUPPORTED, "the broker hides the value")
        : Observed.known(Optional.of(entry.value()));
  }

  Map<SettingKey, Answer> write(Map<SettingKey, Optional<String>> values)
      throws InterruptedException {
    Map<SettingKey, Answer> results = new HashMap<>();
    for (var chunk : Chunks.of(values.entrySet(), PER_CALL)) {
      Map<ConfigResource, Collection<AlterConfigOp>> operations = new HashMap<>();
      for (var entry : chunk) {
        operations
            .computeIfAbsent(resource(entry.getKey()), any -> new ArrayList<>())
            .add(
                new AlterConfigOp(
                    new ConfigEntry(entry.getKey().key(), entry.getValue().orElse("")),
                    entry.getValue().isPresent()
                        ? AlterConfigOp.OpType.SET
                        : AlterConfigOp.OpType.DELETE));
      }
      Deadline deadline = Deadline.after(timeLimit);
      var answers =
          calls
              .admin()
              .incrementalAlterConfigs(
                  operations, new AlterConfigsOptions().timeoutMs(AdminCalls.millis(deadline)))
              .values();
      for (var entry : chunk) {
        SettingKey key = entry.getKey();
        results.put(
            key,
            AdminCalls.answer(
                Objects.requireNonNull(answers.get(resource(key))),
                permission("ALTER_CONFIGS", key),
                deadline));
      }
    }
    return results;
  }

  private static String permission(String operation, SettingKey key) {
    return operation
        + " permission on the "
        + (key.scope() == SettingKey.Scope.TOPIC ? "topic" : "cluster");
  }

  private static ConfigResource resource(SettingKey key) {
    return new ConfigResource(
        key.scope() == SettingKey.Scope.TOPIC
            ? ConfigResource.Type.TOPIC
            : ConfigResource.Type.BROKER,
        key.name());
  }
}
