package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Restores temporary settings that are no longer needed. */
public final class SettingsRepair implements Repair {
  /** Restores a lowered minimum ISR. */
  public record Request(Set<String> topics) implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      Predicate<String> chosen = RepairRequest.among(topics);
      return new SettingsRepair(
          input.context(), input.findings(), key -> key.isMinIsr() && chosen.test(key.name()));
    }

    @Override
    public Arguments arguments() {
      return new Arguments("min-isr --restore", "--topic", topics);
    }

    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(this);
    }
  }

  private final RecoveryContext context;
  private final Set<SettingKey> restorable = new HashSet<>();
  private final List<RepairResult> changes = new ArrayList<>();
  private boolean blocksAgain;

  public SettingsRepair(RecoveryContext context, Findings findings, Predicate<SettingKey> chosen) {
    this.context = context;
    // Also those that a killed run has restored, so that the journal closes them.
    List<RepairEvent.Setting> settings =
        findings.history().settings().values().stream()
            .filter(setting -> chosen.test(setting.key()))
            .toList();
    Map<SettingKey, String> blockers =
        TemporarySettings.blockers(settings, findings.health(), findings.history());
    for (RepairEvent.Setting setting : settings) {
      String blocker = blockers.get(setting.key());
      RepairResult change = TemporarySettings.restoring(setting);
      if (blocker == null) {
        restorable.add(setting.key());
        blocksAgain |=
            setting.key().isMinIsr()
                && findings.health().topic(setting.key().name()).stream()
                    .anyMatch(partition -> partition.neverSatisfies(setting.minIsr().orElse(1)));
        changes.add(change);
      } else if (findings.evidence(TemporarySettings.IN_FORCE).contains(setting)) {
        changes.add(change.skipped(blocker));
      }
    }
  }

  /** Whether a minimum ISR returns that its topic can never meet. */
  public boolean blocksAgain() {
    return blocksAgain;
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Consent consent() {
    return Consent.YES;
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run ->
            TemporarySettings.restore(run, key -> restorable.contains(key) && !stop.getAsBoolean())
                .forEach((setting, why) ->
                    run.remember(TemporarySettings.restoring(setting).skipped(why))));
  }
}
