package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Dependents;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.history.Outage;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.workflow.election.Proposal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The review of a proposal, the same in the tools and in the console. */
public final class ProposalText {
  private final Proposal proposal;
  private final List<PlannedElection> elections;
  private final PlanSummary summary;

  public ProposalText(Proposal proposal) {
    this.proposal = proposal;
    elections = proposal.plan().elections();
    summary = new PlanSummary(elections);
  }

  /** {@code Elect 43 leaders}. */
  public String action() {
    return proposal.newReplicas().isEmpty()
        ? "Elect " + Words.count(elections.size(), "leader")
        : "Create empty replicas of " + Words.count(elections.size(), "partition");
  }

  /** Why more than a yes is asked for. */
  public String stake() {
    if (!proposal.newReplicas().isEmpty()) {
      return "This cannot be undone.";
    }
    return elections.size() == 1
        ? "This may lose data."
        : "%s of these %s may lose data."
            .formatted(Words.number(proposal.lossy()), Words.number(elections.size()));
  }

  /** The loss first, then what would avoid it. */
  public List<String> cost() {
    if (elections.isEmpty()) {
      return List.of();
    }
    if (proposal.newReplicas().isEmpty()) {
      return summary.sentences(proposal.decisions().values());
    }
    return List.of(
        "ALL REPLICAS ARE LOST for %s: %s."
            .formatted(
                Words.count(elections.size(), "partition"),
                Words.few(elections.stream().map(one -> one.id().toString()).toList())),
        "They are recreated empty on live brokers. Data loss: %s. A lost broker that returns may delete its copies."
            .formatted(
                DecisionText.loss(
                    DataLoss.sum(elections.stream().map(PlannedElection::loss).toList()))));
  }

  /** What needs attention besides the loss. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>(MemoryText.replaced(proposal));
    warnings.addAll(WarningText.sentences(elections, proposal.snapshot()));
    WarningText.copy(proposal.remote(), "first").ifPresent(warnings::add);
    if (proposal.lossy() > 0 && proposal.clients().isPresent()) {
      warnings.addAll(clients());
    }
    proposal.clients().ifPresent(known -> warnings.addAll(afterwards(known)));
    return warnings;
  }

  /** What the check will find once there are leaders. */
  private List<String> afterwards(Dependents clients) {
    List<String> sentences = new ArrayList<>();
    List<TopicPartition> blocked = proposal.belowMinIsr();
    if (!blocked.isEmpty()) {
      sentences.add(
          "Afterwards %s will be below min.insync.replicas: acks=all writes%s fail until brokers return or replicas are moved."
              .formatted(
                  Words.count(blocked.size(), "partition"),
                  blocked.stream().anyMatch(TopicPartition::internal)
                      ? ", and the groups or transactions stored there,"
                      : ""));
    }
    List<String> unread =
        elections.stream()
            .map(one -> one.id().topic())
            .distinct()
            .filter(topic -> !clients.minIsr().containsKey(topic))
            .toList();
    if (!unread.isEmpty()) {
      sentences.add(
          "min.insync.replicas of %s is unknown: acks=all writes may fail afterwards."
              .formatted(Words.few(unread, 3)));
    }
    return sentences;
  }

  private List<String> clients() {
    Map<String, Long> groups = new TreeMap<>();
    List<String> open = new ArrayList<>();
    long proven = 0;
    for (PlannedElection election : elections) {
      if (!proposal.clients().orElseThrow().concerns(election.id())) {
        continue;
      }
      Impact impact = proposal.impact(election);
      impact.groups().forEach((group, offsets) -> groups.merge(group, offsets, Long::sum));
      proven += impact.atLeast().orElse(0);
      if (impact.openTransactions() > 0) {
        open.add(election.id().toString());
      }
    }
    List<String> sentences = new ArrayList<>();
    if (!groups.isEmpty()) {
      sentences.add(
          "Consumer groups past the truncation offset, to review afterwards: %s.%s"
              .formatted(
                  Words.few(ImpactText.groups(groups)),
                  proven == 0
                      ? ""
                      : " Their commits prove a loss of at least %s."
                          .formatted(Words.count(proven, "offset"))));
    }
    if (!open.isEmpty()) {
      sentences.add(
          "Open transactions in the new leaders' logs of %s: read_committed consumers may stop there until they are aborted."
              .formatted(Words.few(open)));
    }
    if (!proposal.clients().orElseThrow().complete()) {
      sentences.add(
          "Some consumer groups or transactions could not be checked, so more may be affected. "
              + (!proposal.offsetsFirst().isEmpty()
                  ? "To see more, elect __consumer_offsets first."
                  : "They are checked again after the election."));
    }
    return sentences;
  }

  /** The elections that are not sent because the cluster no longer allows them. */
  public List<String> rejected() {
    return proposal.unsent().stream()
        .filter(one -> !one.code().outcome().success())
        .map(one -> "%s: %s".formatted(one.id(), ResultText.clause(one)))
        .toList();
  }

  /** Overrides and notes, what else is truncated, and what is saved. */
  public List<String> remarks() {
    List<String> remarks = new ArrayList<>();
    Map<Outage.Choice, List<String>> choices = new LinkedHashMap<>();
    for (PlannedElection one : elections) {
      if (proposal.overrides(one).isPresent() || !one.note().isEmpty()) {
        choices
            .computeIfAbsent(
                new Outage.Choice(one.leader(), proposal.overrides(one), one.note(), ""),
                any -> new ArrayList<>())
            .add(one.id().toString());
      }
    }
    choices.forEach(
        (choice, ids) ->
            remarks.add("%s: %s".formatted(Words.few(ids), ImpactText.choice(choice))));
    ImpactText.revived(DataLoss.sum(elections.stream().map(PlannedElection::loss).toList()))
        .ifPresent(remarks::add);
    summary.abandoned().ifPresent(remarks::add);
    proposal
        .salvageDirectory()
        .flatMap(
            directory -> summary.saved(directory, proposal.offloaded(), proposal.onlyLastSeen()))
        .ifPresent(remarks::add);
    if (proposal.salvageDirectory().isEmpty() && summary.salvageable()) {
      remarks.add(
          "Nothing is salvaged. --salvage-dir would save the records that can still be read.");
    }
    return remarks;
  }

  /** The new leader of an election, or its new replicas. */
  public String leader(PlannedElection election) {
    return proposal.newReplicas().getOrDefault(election.id(), List.of(election.leader())).stream()
            .map(String::valueOf)
            .collect(Collectors.joining(","))
        + (proposal.overrides(election).isPresent() ? " (override)" : "")
        + Optional.ofNullable(proposal.replaced().get(election.id()))
            .map(earlier -> " (was %d)".formatted(earlier.leader()))
            .orElse("");
  }

  public String loss(PlannedElection election) {
    return ImpactText.bounded(proposal.impact(election), proposal.snapshot().takenAt());
  }

  /** A line for each election. */
  public TextTable table() {
    TextTable table =
        new TextTable()
            .column("PARTITION", Align.LEFT)
            .column(proposal.newReplicas().isEmpty() ? "NEW LEADER" : "REPLICAS", Align.RIGHT)
            .column("DATA LOSS", Align.LEFT)
            .column("NOTE", Align.LEFT);
    elections.forEach(one -> table.row(one.id().toString(), leader(one), loss(one), one.note()));
    return table;
  }

  /** The action in a word or two, for key labels and prompts. */
  public String verb() {
    return proposal.newReplicas().isEmpty() ? "elect" : "recreate empty";
  }

  public String dryRun(int ready) {
    return proposal.newReplicas().isEmpty()
        ? "Dry run: %s would be elected.".formatted(Words.count(ready, "leader"))
        : "Dry run: %s would be recreated empty.".formatted(Words.count(ready, "partition"));
  }
}
