package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.node.causes.Cause;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.causes.ProbeInput;
import dev.kafkarecovery.node.disk.NodeDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The faults of a stopped node by its log and its disk together, with the verdict and the remedy.
 *
 * @param logged what the log gave when this was made
 * @param verdict empty if no directory was read
 */
public record Diagnosis(
    List<StartFault> logged,
    List<StartFault> faults,
    List<String> notes,
    Optional<StartVerdict> verdict,
    Optional<Remedy> remedy) {
  /** By the log alone. */
  static Diagnosis ofLog(List<StartFault> logged, List<String> notes) {
    List<StartFault> faults = new ArrayList<>();
    for (StartFault fault : logged) {
      boolean hasRemedy = Causes.of(fault).probe().isPresent();
      faults.add(
          hasRemedy
              ? fault.withAdvice("Commands for this are printed only once its disk is read.")
              : fault);
    }
    return new Diagnosis(logged, faults, notes, Optional.empty(), Optional.empty());
  }

  /**
   * For a node on whose directories a process runs. Its files change, so they are not searched for
   * faults.
   */
  static Diagnosis ofRunning(List<StartFault> logged) {
    return new Diagnosis(
        logged,
        logged,
        List.of(),
        Optional.of(StartVerdict.of(StartRisk.Kind.RUNNING, "")),
        Optional.empty());
  }

  /** The same faults for a node that has to be stopped before they are repaired. */
  Diagnosis whileRunning() {
    return new Diagnosis(
        logged,
        faults,
        List.of("Its start is stuck on this. Stop it, and run this again."),
        Optional.of(
            StartVerdict.of(StartRisk.Kind.RUNNING, "")
                .with(List.of(StartRisk.of(StartRisk.Kind.STUCK, "")))),
        Optional.empty());
  }

  /** Only another start shows whether the node reaches a controller that is active by now. */
  Diagnosis withActiveController() {
    List<StartFault> left = new ArrayList<>();
    List<String> allNotes = new ArrayList<>(notes);
    for (StartFault fault : faults) {
      if (Causes.needsController(fault)) {
        allNotes.add(
            "Its last start failed (%s), and a controller is active now. If one was active then too, correct this node's controller.quorum.* or zookeeper.connect, DNS or TLS."
                .formatted(fault.clause()));
      } else {
        left.add(fault);
      }
    }
    return new Diagnosis(logged, left, allNotes, verdict, remedy);
  }

  /** This diagnosis for a node whose log was read, and would have told of a disk error. */
  Diagnosis withLogRead() {
    StartRisk.Kind settled = StartRisk.Kind.DISK_ERROR_UNKNOWN;
    return new Diagnosis(
        logged,
        faults,
        notes,
        verdict.map(known -> known.without(settled)),
        remedy.map(known -> known.withAfter(known.after().without(settled))));
  }

  /**
   * Returns the verdict for a process that is found on this disk, which must have been read. A
   * fault hides what a repaired start would do, and nothing shows that the remedy was run, so both
   * count.
   */
  StartVerdict ifStarted() {
    StartVerdict asItIs = verdict.orElseThrow();
    return remedy.map(known -> known.after().with(asItIs.warnings().risks())).orElse(asItIs);
  }

  boolean allowsStart() {
    return faults.isEmpty() && verdict.filter(StartVerdict::startable).isPresent();
  }

  /**
   * Returns what holds for a node that was started after its stopped disk was compared in full. Its
   * logs are as they were then, and the next reading can take minutes.
   */
  Optional<Diagnosis> onceStarted() {
    return verdict
        .filter(stopped -> faults.isEmpty() && !stopped.has(StartRisk.Kind.RUNNING))
        .map(StartVerdict::onceStarted)
        .filter(running -> running.has(StartRisk.Kind.COMPARED_WHILE_RUNNING))
        .map(ofRunning(List.of())::with);
  }

  /** Adds that only the age of its files shows the node to be stopped. */
  Diagnosis withHiddenLock() {
    List<String> allNotes = new ArrayList<>(notes);
    allNotes.add(
        "Make sure that its process has ended: a lock held from another machine or container may not show here, and a stalled broker can take writes later.");
    return new Diagnosis(logged, faults, allNotes, verdict, remedy);
  }

  Diagnosis with(StartVerdict warnings) {
    return new Diagnosis(
        logged, faults, notes, verdict.map(verdict -> warnings.with(verdict.risks())), remedy);
  }

  /** The verdict on a disk without its node's log; unknown if the disk cannot be read. */
  public static StartVerdict verdictOn(NodeDisk disk, Optional<ClusterView> cluster) {
    return verdictOn(disk, cluster, Optional::empty);
  }

  /** The verdict on a disk, with a search for what the controllers lack of its metadata log. */
  public static StartVerdict verdictOn(
      NodeDisk disk, Optional<ClusterView> cluster, Supplier<Optional<MetadataGap>> gap) {
    try {
      String suffix = ProbeInput.suffix(disk.host().now());
      return Rehearsal.of(
              new ProbeInput(disk, cluster, Set.of(), OptionalLong.empty(), suffix)
                  .withGap(gap.get()))
          .verdict();
    } catch (IOException | UncheckedIOException | HostException e) {
      return StartVerdict.of(StartRisk.Kind.DISK_NOT_READ, String.valueOf(e.getMessage()));
    }
  }

  public static Diagnosis of(ProbeInput evidence, List<StartFault> logged) throws IOException {
    Rehearsal disk = Rehearsal.of(evidence);
    List<StartFault> faults = new ArrayList<>(disk.faults());
    List<String> notes = new ArrayList<>();
    List<StartRisk> unseen = new ArrayList<>();
    for (StartFault fault : logged) {
      Cause cause = Causes.of(fault);
      // The disk probably explains an unknown error, and the operator can judge by the line.
      boolean symptom = cause.is(Cause.Trait.SIDE_EFFECT) && cause.is(Cause.Trait.BLAMES_FILE);
      int onDisk =
          (symptom || cause.equals(Causes.UNKNOWN)) && !disk.faults().isEmpty()
              ? 0
              : indexOf(disk.faults(), fault);
      if (onDisk >= 0) {
        if (faults.get(onDisk).logLine().isEmpty()) {
          faults.set(onDisk, faults.get(onDisk).withLogLine(fault.logLine()));
        }
      } else if (repaired(evidence, cause, fault)) {
        notes.add("The fault of its last start is fixed (%s).".formatted(fault.clause()));
      } else {
        faults.add(fault);
        boolean unreadDirectory = cause.is(Cause.Trait.BLAMES_FILE) && !fault.path().isEmpty();
        if (cause.is(Cause.Trait.HARMFUL_START) || unreadDirectory) {
          unseen.add(StartRisk.of(StartRisk.Kind.REPAIR_NOT_VISIBLE, fault.clause()));
        }
      }
    }
    faults.sort(Comparator.comparingInt(fault -> Causes.ALL.indexOf(Causes.of(fault))));
    Diagnosis found =
        new Diagnosis(
            logged,
            faults,
            notes,
            Optional.of(disk.verdict().with(unseen)),
            disk.remedy().map(remedy -> remedy.withAfter(remedy.after().with(unseen))));
    boolean active =
        evidence
            .cluster()
            .map(ClusterView::snapshot)
            .filter(ClusterLookup::hasController)
            .isPresent();
    return active ? found.withActiveController() : found;
  }

  /** The disk may be mounted under another path here, so the cause alone has to match. */
  private static int indexOf(List<StartFault> onDisk, StartFault logged) {
    for (int i = 0; i < onDisk.size(); i++) {
      if (onDisk.get(i).cause().equals(logged.cause())) {
        return i;
      }
    }
    return -1;
  }

  /** Whether the disk would show this fault, and does not. */
  private static boolean repaired(ProbeInput evidence, Cause cause, StartFault fault)
      throws IOException {
    NodeDisk disk = evidence.disk();
    if (cause.probe().isEmpty()
        || !cause.probe().get().conclusive(evidence)
        || !disk.unread().isEmpty()) {
      return false;
    }
    return fault.path().isEmpty() || disk.contains(Path.of(fault.path()));
  }
}
