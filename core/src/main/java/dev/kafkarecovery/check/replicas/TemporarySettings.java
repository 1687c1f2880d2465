package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairEvent.Setting;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Changes settings after journalling their previous values, and restores them. */
public final class TemporarySettings {
  public static final FindingKind<Setting> IN_FORCE =
      new FindingKind<>("TEMPORARY_SETTINGS", Severity.PENDING, Stage.SETTINGS, Setting::key);

  private TemporarySettings() {}

  /**
   * Those that the cluster still has, or that cannot be read. A broker that is down throttles
   * nothing.
   */
  public static List<Setting> inForce(
      RecoveryContext context, ClusterHealth health, RepairHistory history)
      throws InterruptedException {
    var present =
        context
            .cluster()
            .repairs()
            .settings(
                history.settings().keySet().stream()
                    .filter(key -> reachable(key, health))
                    .collect(Collectors.toSet()),
                context.settings().checkTimeout());
    return history.settings().values().stream()
        .filter(setting -> reachable(setting.key(), health))
        .filter(setting ->
            value(present, setting.key())
                .map(now -> !Throttle.undone(setting, now).equals(now))
                .asOptional()
                .orElse(true))
        .toList();
  }

  /** Closes the settings whose restoration a run did not live to see. */
  public static List<RepairEvent> restoredUnseen(
      ClusterHealth health, RepairHistory history, List<Setting> inForce) {
    List<RepairEvent> events = new ArrayList<>();
    for (Setting setting : history.settings().values()) {
      if (reachable(setting.key(), health)
          && !inForce.contains(setting)
          && history.unverified(restoring(setting).what())) {
        events.add(new RepairEvent.Reported(restoring(setting).as(Status.NOT_NEEDED, "")));
        events.add(new RepairEvent.SettingClosed(setting.key()));
      }
    }
    return List.copyOf(events);
  }

  private static Observed<Optional<String>> value(
      Map<SettingKey, Observed<Optional<String>>> read, SettingKey key) {
    return read.getOrDefault(key, Observed.unknown(Observed.Reason.NOT_REQUESTED, ""));
  }

  private static boolean reachable(SettingKey key, ClusterHealth health) {
    return key.scope() == SettingKey.Scope.TOPIC
        || health.cluster().brokers().stream()
            .anyMatch(broker -> broker.live() && key.name().equals("" + broker.id()));
  }

  /** Why a topic's minimum ISR must not be changed now, in either direction. */
  static Optional<String> erasesElr(String topic, ClusterHealth health) {
    if (health.cluster().has(MissingEvidence.Kind.CONTROLLER)) {
      return Optional.of("no controller responds, so the topic may have offline partitions");
    }
    return health.topic(topic).stream()
        .filter(partition -> !partition.served())
        .findFirst()
        .map(partition ->
            "%s %s, and the change would erase its ELR: bring it online first"
                .formatted(
                    partition.id(),
                    partition.offline() ? "is offline" : "has a leader that does not answer"));
  }

  /** KRaft lists only the replicas of a move's last step as being added, so the journal decides. */
  private static boolean copying(PartitionHealth partition, RepairHistory history) {
    return history.reassignments().partlySent(partition).isPresent()
        || history.reassignments().move(partition.id()).stream()
            .flatMap(move -> move.to().stream().filter(id -> !move.from().contains(id)))
            .anyMatch(id -> partition.replicas().contains(id) && !partition.isr().contains(id));
  }

  /** Why each of these settings has to stay for now. */
  static Map<SettingKey, String> blockers(
      Collection<Setting> settings, ClusterHealth health, RepairHistory history) {
    boolean copying =
        !health.reassignmentsKnown()
            || !health
                .where(partition -> !partition.offline() && copying(partition, history))
                .isEmpty();
    Map<SettingKey, String> blockers = new HashMap<>();
    for (Setting setting : settings) {
      SettingKey key = setting.key();
      if (key.isMinIsr()) {
        erasesElr(key.name(), health)
            .or(() -> tooFewInSync(setting, health))
            .ifPresent(why -> blockers.put(key, why));
      } else if (!reachable(key, health)) {
        blockers.put(key, "the broker is down: run this again when it is back");
      } else if (copying) {
        blockers.put(key, "replicas are still being copied: run the move again to follow it");
      }
    }
    return blockers;
  }

  private static Optional<String> tooFewInSync(Setting setting, ClusterHealth health) {
    int minIsr = setting.minIsr().orElse(1);
    for (PartitionHealth partition : health.topic(setting.key().name())) {
      if (!partition.satisfies(minIsr)
          && (partition.underReplicated() || !partition.neverSatisfies(minIsr))) {
        return Optional.of(
            partition.id() + " has too few in-sync replicas yet: move replicas, or wait for them");
      }
    }
    return Optional.empty();
  }

  private static String whyUnknown(Observed<?> value) {
    return "its present value is unknown: " + value.why().orElseThrow().detail();
  }

  static RepairResult setting(SettingKey key, String value) {
    return RepairResult.planned(new SetValue(key, value));
  }

  static RepairResult restoring(Setting setting) {
    return RepairResult.planned(new RestoreValue(setting));
  }

  /**
   * Gives whether all of them were read back.
   *
   * @param minIsr the minimum ISR in force for each key that lowers one
   */
  static boolean set(RepairRun run, Map<SettingKey, String> wanted, Map<SettingKey, Integer> minIsr)
      throws InterruptedException {
    Map<SettingKey, Setting> earlier = run.context().log().history().repairs().settings();
    var present = run.cluster().settings(wanted.keySet(), run.limit());
    List<Setting> events = new ArrayList<>();
    Map<SettingKey, Optional<String>> values = new HashMap<>();
    Map<SettingKey, RepairResult> changes = new LinkedHashMap<>();
    for (Map.Entry<SettingKey, String> entry : wanted.entrySet()) {
      SettingKey key = entry.getKey();
      String value = entry.getValue();
      Observed<Optional<String>> read = value(present, key);
      if (!read.isKnown()) {
        run.remember(setting(key, value).skipped(whyUnknown(read)));
        continue;
      }
      Optional<String> now = read.asOptional().orElseThrow();
      // What a killed run has set is not the value to return to.
      Optional<Setting> own =
          Optional.ofNullable(earlier.get(key))
              .filter(old -> !Throttle.undone(old, now).equals(now));
      String next = Throttle.merged(key, now, value);
      List<String> sent = new ArrayList<>(own.map(Setting::values).orElse(List.of()));
      sent.remove(next);
      sent.add(next);
      Integer minimum = minIsr.get(key);
      events.add(
          new Setting(
              key,
              own.map(old -> Throttle.undone(old, now)).orElse(now),
              sent,
              own.map(Setting::minIsr)
                  .orElse(minimum == null ? OptionalInt.empty() : OptionalInt.of(minimum))));
      values.put(key, Optional.of(next));
      changes.put(key, setting(key, value));
    }
    run.sending(List.copyOf(changes.values()), events);
    Map<SettingKey, RepairResult> results = send(run, values, changes);
    run.report(List.copyOf(results.values()), List.of());
    return results.values().stream().filter(RepairResult::success).count() == wanted.size();
  }

  /** Restores those of the journalled settings that can be; gives why the others stay. */
  static Map<Setting, String> restore(RepairRun run, Predicate<SettingKey> chosen)
      throws InterruptedException {
    RepairHistory history = run.context().log().history().repairs();
    List<Setting> settings =
        history.settings().values().stream().filter(setting -> chosen.test(setting.key())).toList();
    Map<Setting, String> staying = new LinkedHashMap<>();
    if (settings.isEmpty()) {
      return staying;
    }
    ClusterHealth health = run.cluster().health(run.limit());
    settings = settings.stream().filter(setting -> reachable(setting.key(), health)).toList();
    Map<SettingKey, String> blockers = blockers(settings, health, history);
    var present =
        run.cluster()
            .settings(
                settings.stream()
                    .map(Setting::key)
                    .filter(key -> !blockers.containsKey(key))
                    .collect(Collectors.toSet()),
                run.limit());
    Map<SettingKey, Optional<String>> values = new HashMap<>();
    Map<SettingKey, RepairResult> changes = new LinkedHashMap<>();
    Map<SettingKey, RepairResult> results = new LinkedHashMap<>();
    for (Setting setting : settings) {
      SettingKey key = setting.key();
      Observed<Optional<String>> read = value(present, key);
      if (!read.isKnown()) {
        staying.put(setting, blockers.getOrDefault(key, whyUnknown(read)));
        continue;
      }
      Optional<String> now = read.asOptional().orElseThrow();
      Optional<String> undone = Throttle.undone(setting, now);
      if (undone.equals(now)) {
        String detail = now.equals(setting.previous()) ? "" : "somebody else has changed it since";
        results.put(key, restoring(setting).as(Status.NOT_NEEDED, detail));
      } else {
        values.put(key, undone);
        changes.put(key, restoring(setting));
      }
    }
    run.sending(List.copyOf(changes.values()), List.of());
    results.putAll(send(run, values, changes));
    run.report(
        List.copyOf(results.values()),
        results.entrySet().stream()
            .filter(entry -> entry.getValue().success())
            .map(entry -> new RepairEvent.SettingClosed(entry.getKey()))
            .toList());
    return staying;
  }

  private static Map<SettingKey, RepairResult> send(
      RepairRun run,
      Map<SettingKey, Optional<String>> values,
      Map<SettingKey, RepairResult> changes)
      throws InterruptedException {
    Map<SettingKey, Answer> answers = run.cluster().configure(values, run.limit());
    Function<SettingKey, Answer> answer = key -> Objects.requireNonNull(answers.get(key));
    Set<SettingKey> open = new HashSet<>(values.keySet());
    run.await(() -> {
      var read = run.cluster().settings(open, run.limit());
      open.removeIf(key ->
          value(read, key).asOptional().filter(now -> now.equals(values.get(key))).isPresent());
      return open.stream().map(answer).noneMatch(Answer::taken);
    });
    Map<SettingKey, RepairResult> results = new LinkedHashMap<>();
    changes.forEach((key, change) ->
        results.put(
            key,
            open.contains(key) ? RepairRun.notInPlace(change, answer.apply(key)) : change.done()));
    return results;
  }

  /** A setting gets a temporary value. */
  private record SetValue(SettingKey key, String value) implements RepairChange {
    @Override
    public RepairResult.Action action() {
      return RepairResult.Action.SET;
    }

    @Override
    public String subject() {
      return key.toString();
    }

    @Override
    public String change() {
      return Throttle.isList(key) ? "add the moving replicas" : "set to " + value;
    }
  }

  /** A setting gets its previous value back. */
  private record RestoreValue(Setting setting) implements RepairChange {
    @Override
    public RepairResult.Action action() {
      return RepairResult.Action.RESTORE_SETTING;
    }

    @Override
    public String subject() {
      return setting.key().toString();
    }

    @Override
    public String change() {
      if (Throttle.isList(setting.key())) {
        return "remove the moved replicas";
      }
      String absent = setting.key().isMinIsr() ? "inherited" : "not set";
      return setting.value() + " -> " + setting.previous().orElse(absent);
    }
  }
}
