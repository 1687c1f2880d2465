package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.check.quorum.MetadataCopy;
import dev.kafkarecovery.check.quorum.NodeFiles;
import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumEvidence;
import dev.kafkarecovery.check.quorum.QuorumState;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.QuorumText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The state of a quorum and of its nodes, above the next step. */
record QuorumStateText(QuorumAdvice advice) {
  List<AdviceLine> lines() {
    QuorumEvidence evidence = advice.evidence();
    List<AdviceLine> lines = new ArrayList<>(List.of(AdviceLine.of(headline())));
    Optional<QuorumState> state = advice.plan().state();
    Set<Integer> shown = new TreeSet<>(advice.plan().step().nodes());
    shown.addAll(
        state.map(quorumState -> quorumState.voters().keySet()).orElse(evidence.files().keySet()));
    state
        .filter(quorumState -> !quorumState.active())
        .flatMap(QuorumState::source)
        .ifPresent(log -> shown.add(log.node()));
    shown.forEach(node -> lines.add(AdviceLine.detail(node(node))));
    state.ifPresent(
        known -> warnings(known).forEach(warning -> lines.add(AdviceLine.warning(warning))));
    return lines;
  }

  private String headline() {
    QuorumEvidence evidence = advice.evidence();
    Optional<QuorumState> state = advice.plan().state();
    if (evidence.controllers().filter(known -> !known.zooKeeper()).isPresent()) {
      return QuorumText.summary(evidence.controllers().get());
    }
    if (state.isEmpty() || state.get().voters().isEmpty()) {
      return "No KRaft quorum is seen to have a leader.";
    }
    return "%s It needs %d of %s."
        .formatted(
            evidence.cluster().isPresent()
                ? "The quorum has no leader."
                : "No broker answers, so it is unknown whether the quorum has a leader.",
            state.get().majority(),
            Words.count(state.get().voters().size(), "voter"));
  }

  private String node(int node) {
    QuorumEvidence evidence = advice.evidence();
    boolean votes =
        advice.plan().state().filter(state -> state.voters().containsKey(node)).isPresent();
    String name = (votes ? "voter " : "node ") + node;
    boolean running = evidence.running().contains(node);
    Optional<NodeFiles> files = evidence.of(node);
    if (files.isEmpty()) {
      String why =
          Optional.ofNullable(evidence.files().get(node))
              .flatMap(Observed::why)
              .map(Observed.Unknown::detail)
              .orElse("nothing names it");
      return "%s: %snot read (%s)".formatted(name, running ? "runs; " : "", why);
    }
    return "%s: %s%s; %s"
        .formatted(
            name,
            running ? "runs" : "stopped",
            files.get().brokerRoleRemoved() ? ", as a controller only" : "",
            log(node, files.get()));
  }

  private String log(int node, NodeFiles files) {
    if (files.log().isEmpty()) {
      return files.hasLogFolder() ? "its metadata log is empty or damaged" : "no metadata log";
    }
    MetadataCopy log = files.log().get();
    String position =
        "epoch %d, end offset %s, %s"
            .formatted(
                log.epoch(),
                Words.number(log.endOffset()),
                Words.count(log.topics().size(), "topic"));
    Optional<QuorumState> state = advice.plan().state();
    if (state.isEmpty()) {
      return position;
    }
    if (!state.get().history().nodes().contains(node)) {
      return position + ": not this quorum's log";
    }
    boolean newest = !state.get().active() && state.get().source().orElseThrow().node() == node;
    return position + (newest ? ": the newest that was read" : "");
  }

  private static List<String> warnings(QuorumState state) {
    List<String> warnings = new ArrayList<>();
    if (!state.active() && !state.servedOnly().isEmpty()) {
      warnings.add(
          "The brokers list topics that are not in the newest log that was read: %s."
              .formatted(Words.few(state.servedOnly(), 20)));
    }
    if (!state.active() && !state.lostTopics().isEmpty()) {
      warnings.add(
          "These topics are on the disks and not in the metadata, so they would be lost: %s."
              .formatted(Words.few(state.lostTopics(), 20)));
    }
    Optional<Integer> source = state.source().map(MetadataCopy::node);
    if (!state.active()
        && source
            .filter(state.lost()::contains)
            .filter(state.evidence().running()::contains)
            .isPresent()) {
      warnings.add(
          "Node %d is declared lost, but it runs and has the newest log, which is used."
              .formatted(source.orElseThrow()));
    }
    if (!state.keepDown().isEmpty()) {
      warnings.add(
          "Keep %s down, for missing logs or another quorum's metadata, until a check with --log-dirs allows the start. save --whole-logs copies the records there."
              .formatted(QuorumText.nodes(state.keepDown())));
    }
    return warnings;
  }
}
