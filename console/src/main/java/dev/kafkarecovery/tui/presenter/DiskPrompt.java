package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.salvage.DiskComparison;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.PromptScreen;
import java.io.File;
import java.io.UncheckedIOException;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Asks for log directories of stopped brokers, and reads them from then on. */
public record DiskPrompt(ConsoleContext console, BrokerDisks disks, ResumePresenter resume) {
  private static final String HINT =
      "The directories of its log.dirs and metadata.log.dir, mounted here or as ID=DIR behind its shell, separated by commas. They are never modified. Records that exist only on this disk can then be counted and salvaged.";

  /** What came of the directories that were typed. */
  private record Added(List<String> accepted, List<String> refused, List<String> problems) {}

  public Binding binding(char key) {
    return Binding.of(
            key,
            "read disk",
            "read a stopped broker's log directories, here or behind its shell",
            () -> ask("", HINT))
        .unless(this::unavailable);
  }

  private Optional<String> unavailable() {
    if (console.state().snapshot().isEmpty()) {
      return Optional.of(
          "No broker has answered yet. To read a disk now, start with --log-dirs ID=DIR, or press p for a shell.");
    }
    return console.connection().live().isEmpty()
        ? Optional.of("Disks cannot be added to a saved snapshot.")
        : Optional.empty();
  }

  private void ask(String start, String hint) {
    console
        .app()
        .open(
            new PromptScreen(
                console.app(),
                "The disk of a stopped broker",
                hint,
                start,
                typed -> {
                  if (typed.isEmpty()) {
                    return Optional.of("Type a directory, or press esc.");
                  }
                  ClusterSnapshot snapshot = console.state().snapshot().orElseThrow();
                  console.jobs().start(() -> add(typed, snapshot), this::added);
                  return Optional.empty();
                }));
  }

  private Added add(String typed, ClusterSnapshot snapshot) throws InterruptedException {
    Set<Integer> mounted = new TreeSet<>();
    Added added = new Added(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (String directory :
        new File(Words.withHome(typed)).exists()
            ? List.of(typed)
            : List.of(typed.split(" *, *", -1))) {
      try {
        int broker = disks.add(Words.withHome(directory), snapshot.clusterId());
        if (!disks.hasShell(broker)) {
          mounted.add(broker);
        }
        added.accepted().add("%s (broker %d%s)".formatted(directory, broker, remark(broker)));
      } catch (ClusterException | InvalidPathException | UncheckedIOException e) {
        added.refused().add(directory);
        added.problems().add(e.getMessage() + ".");
      }
    }
    // A step asks for the directories that cannot be added.
    Set<String> typedOrEarlier = disks.listing().localDirectories().keySet();
    var unused = DiskComparison.addConfiguredDirectories(disks, mounted, snapshot);
    for (var directory : disks.listing().localDirectories().entrySet()) {
      if (!typedOrEarlier.contains(directory.getKey())) {
        added
            .accepted()
            .add(
                "%s (configured for broker %d)"
                    .formatted(directory.getKey(), directory.getValue()));
      }
    }
    return added;
  }

  private String remark(int broker) {
    if (disks.brokers().contains(broker)) {
      return "";
    }
    return disks.metadataSites().containsKey(broker)
        ? ", only its metadata log"
        : ", once its shell has read it";
  }

  private void added(Added added) {
    resume.record();
    if (!added.accepted().isEmpty()) {
      console.app().say("Added: %s.".formatted(String.join(", ", added.accepted())));
    }
    if (!added.refused().isEmpty()) {
      ask(String.join(",", added.refused()), String.join(" ", added.problems()));
    }
  }
}
