package dev.kafkarecovery.check.unfinished;

import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.applications.ApplicationCheck;
import dev.kafkarecovery.check.replicas.TemporarySettings;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.UnsavedFolder;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.Unrestored;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Journals that unfinished work is to be left as it is, so that checks stop listing it. Sends
 * nothing.
 */
public final class DismissRepair implements Repair {
  /**
   * Records that unfinished work is to be left as it is.
   *
   * @param only salvage directories, topics or broker IDs of settings, journals, or applications;
   *     empty for all
   */
  public record Request(Unfinished work, Set<String> only) implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) {
      return new DismissRepair(input.context(), input.findings(), this);
    }

    @Override
    public Arguments arguments() {
      return new Arguments("dismiss " + work.name().toLowerCase(Locale.ROOT), "--only", only);
    }

    /** It ends a finding without repairing it. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }

    @Override
    public boolean mayMissWork(Findings findings) {
      return false;
    }

    @Override
    public Findings narrowed(Findings findings, FindingKind<?> kind, String subject) {
      return work == Unfinished.APPLICATIONS
          ? findings.only(kind, subject, ApplicationCheck.MARKED_AS_DONE)
          : findings;
    }
  }

  private final RecoveryContext context;
  private final Unfinished work;
  private final List<RepairResult> changes = new ArrayList<>();
  private final List<IncidentEvent> events = new ArrayList<>();

  private DismissRepair(RecoveryContext context, Findings found, Request request) {
    this.context = context;
    work = request.work();
    Set<String> only = request.only();
    switch (work) {
      case RECORDS -> {
        for (Unrestored saved : found.evidence(UnfinishedCheck.NOT_RESTORED)) {
          if (chosen(only, name -> absolute(name).equals(saved.directory().normalize()))) {
            add(
                saved.directory().toString(),
                "leave %d records unrestored".formatted(saved.records()));
          }
        }
      }
      case UNSAVED -> {
        for (LogTail tail : found.evidence(UnfinishedCheck.UNSAVED_RECORDS)) {
          if (chosen(
              only, name -> name.equals("" + tail.broker()) || name.equals(tail.id().topic()))) {
            add(tail.subject(), "leave them unsaved");
          }
        }
      }
      case FOLDERS -> {
        for (UnsavedFolder folder : found.evidence(UnfinishedCheck.UNSAVED_FOLDERS)) {
          if (chosen(
              only,
              name ->
                  name.equals("" + folder.broker())
                      || absolute(name).toString().equals(folder.path()))) {
            add(folder.subject(), "leave it unsaved");
          }
        }
      }
      case SETTINGS -> {
        for (RepairEvent.Setting setting : found.evidence(TemporarySettings.IN_FORCE)) {
          if (chosen(only, setting.key().name()::equals)) {
            add(setting.key().toString(), "keep " + setting.value());
            events.add(new IncidentEvent.Repairs(new RepairEvent.SettingClosed(setting.key())));
          }
        }
      }
      case APPLICATIONS -> {
        for (String subject :
            ApplicationCheck.subjectsToMark(found, /* named= */ !only.isEmpty())) {
          if (chosen(only, name -> (" " + subject + " ").contains(" " + name + " "))) {
            add(subject, "mark its steps as done");
          }
        }
      }
      case KEYS -> {
        for (ReplacedKeysCheck.Keys keys : found.evidence(ReplacedKeysCheck.KEYS_REPLACED)) {
          if (chosen(only, keys.id().topic()::equals)) {
            add(keys.id().toString(), "leave its keys as they are");
          }
        }
      }
      case JOURNALS -> {
        for (String what : found.unread(UnreadSource.Source.JOURNAL)) {
          if (chosen(
              only, name -> what.contains(name) || what.contains(absolute(name).toString()))) {
            add(what, "go on without it");
          }
        }
      }
    }
  }

  private static boolean chosen(Set<String> only, Predicate<String> matches) {
    return only.isEmpty() || only.stream().anyMatch(matches);
  }

  private static Path absolute(String name) {
    return Path.of(name).toAbsolutePath().normalize();
  }

  private void add(String subject, String change) {
    changes.add(RepairResult.planned(new Dismissal(subject, change)));
    events.add(new IncidentEvent.Dismissed(work, subject));
  }

  public Unfinished work() {
    return work;
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Consent consent() {
    return Consent.typed("dismiss " + changes.size());
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> {
          run.record(events);
          changes.forEach(change -> run.remember(change.done()));
        });
  }

  /** Unfinished work is left as it is. */
  private record Dismissal(String subject, String change) implements RepairChange {
    @Override
    public RepairResult.Action action() {
      return RepairResult.Action.DISMISS;
    }
  }
}
