package dev.kafkarecovery.text;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.text.TextTable.Align;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The review of a proposal, the same in the tools and in the console. */
public final class ProposalText {
  private static final int MOST_NAMES = 200;

  private final ElectionProposal proposal;
  private final List<PlannedElection> elections;
  private final PlanSummary summary;
  private final Advice advice;

  /**
   * @param advice tells which open steps belong before these elections
   */
  public ProposalText(ElectionProposal proposal, Advice advice) {
    this.advice = advice;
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
            .formatted(Words.number(summary.lossy()), Words.number(elections.size()));
  }

  /** What stands before the words to type, and explains their number. */
  public String prompt() {
    boolean onlySome = proposal.newReplicas().isEmpty() && summary.lossy() < elections.size();
    return onlySome
        ? "%s may truncate records. Type".formatted(Words.number(summary.lossy()))
        : "Type";
  }

  /** The loss. */
  public List<String> cost() {
    if (elections.isEmpty()) {
      return List.of();
    }
    if (proposal.newReplicas().isEmpty()) {
      boolean salvages = summary.lossy() > 0 && proposal.salvageDirectory().isPresent();
      return salvages ? List.of(decision().get(0), summary.truncation()) : List.of(summary.loss());
    }
    return List.of(
        "ALL REPLICAS ARE LOST for %s: %s."
            .formatted(
                Words.count(elections.size(), "partition"),
                Words.few(elections.stream().map(election -> election.id().toString()).toList())),
        "They are recreated empty on live brokers. Data loss: %s. A lost broker that returns may delete its copies."
            .formatted(LossText.loss(summary.total())));
  }

  /** What a review begins with: what is lost, and then what is saved. */
  public List<String> decision() {
    if (!proposal.newReplicas().isEmpty() || summary.lossy() == 0) {
      return cost();
    }
    CostText text = new CostText(proposal.cost());
    String lost =
        (proposal.salvageDirectory().isPresent() ? "Lost for good: " : "Lost unless saved: ")
            + text.lost()
            + ".";
    // Once some are saved, a count of offsets would compete with their count of records.
    String saved =
        advice.atRisk().saved() > 0
            ? "all other truncated records, unless they are saved already"
            : text.saved();
    return text.cost().saved() == 0 ? List.of(lost) : List.of(lost, "Saved first: " + saved + ".");
  }

  private List<Notice> earlierSteps() {
    return NextText.notices(advice, advice.before(proposal));
  }

  /** What needs attention besides the loss. */
  public List<String> warnings() {
    List<Notice> notices = new ArrayList<>(earlierSteps());
    JournalText.replacedNotice(proposal).ifPresent(notices::add);
    notices.addAll(risks());
    return Notice.sentences(notices);
  }

  /** Overrides and notes, what else is truncated, and what is saved. */
  public List<String> remarks() {
    return Notice.sentences(Stream.concat(remarkNotices().stream(), salvage().stream()).toList());
  }

  /** All that needs attention, the worst first. */
  public List<Notice> notices() {
    List<String> suspect =
        LostBrokerText.warnings(proposal.plan().declaredLost(), proposal.snapshot());
    return Stream.of(
            Stream.of(
                    new Notice(
                        "A broker that is declared lost is live or unknown", suspect, List.of()))
                .filter(any -> !suspect.isEmpty())
                .toList(),
            JournalText.replacedNotice(proposal).stream().toList(),
            earlierSteps(),
            ResultText.causes(proposal.unsent(), "left out"),
            guessedDisks(),
            risks())
        .flatMap(List::stream)
        .toList();
  }

  private List<Notice> guessedDisks() {
    List<Notice> notices = new ArrayList<>();
    for (MissingEvidence gap : proposal.snapshot().gaps(MissingEvidence.Kind.GUESSED_LOG_DIRS)) {
      notices.add(
          new Notice(
              "The disk of broker %s was guessed: if it moved, more is lost"
                  .formatted(gap.subject()),
              MissingEvidenceText.sentence(gap),
              List.of()));
    }
    return notices;
  }

  private List<Notice> risks() {
    List<Notice> notices =
        new ArrayList<>(WarningText.notices(elections, proposal.snapshot(), proposal.copied()));
    proposal
        .clients()
        .ifPresent(
            known -> {
              if (summary.lossy() > 0) {
                clients(known, notices);
              }
              afterwards(known, notices);
            });
    return notices;
  }

  /** What the check will find once there are leaders. */
  private void afterwards(AffectedClients clients, List<Notice> notices) {
    List<TopicPartition> interpreted = proposal.ofApplications();
    if (!interpreted.isEmpty()) {
      List<String> topics = interpreted.stream().map(TopicPartition::topic).distinct().toList();
      notices.add(
          new Notice(
              "Stop applications first",
              "By their names, these are topics of Kafka Connect, Streams, a mirror or a schema store: %s. Export the connectors and schemas that Connect or a registry holds in memory, which may be the only copy. Then stop the applications: they write as soon as there is a leader, and older records cannot be put before their new ones."
                  .formatted(Words.few(topics)),
              interpreted));
    }
    List<TopicPartition> emptied = proposal.withoutCommits();
    if (!emptied.isEmpty()) {
      notices.add(
          new Notice(
              "Groups lose all their commits",
              "%s will be empty. %s"
                  .formatted(
                      Words.few(Words.byTopic(emptied)), ExternalElectionText.COMMITS_DESTROYED),
              emptied));
    }
    List<TopicPartition> blocked = proposal.belowMinIsr();
    if (!blocked.isEmpty()) {
      notices.add(
          new Notice(
              "%s will reject acks=all writes".formatted(Words.count(blocked.size(), "partition")),
              List.of(
                  "Afterwards %s of this election will be below min.insync.replicas: acks=all writes%s fail until brokers return or replicas are moved. Other partitions are not counted here."
                      .formatted(
                          Words.count(blocked.size(), "partition"),
                          blocked.stream().anyMatch(TopicPartition::internal)
                              ? ", and the groups or transactions stored there,"
                              : "")),
              blocked));
    }
    List<String> unread =
        elections.stream()
            .map(election -> election.id().topic())
            .distinct()
            .filter(topic -> !clients.minIsr().containsKey(topic))
            .toList();
    if (!unread.isEmpty()) {
      notices.add(
          new Notice(
              "min.insync.replicas of %s is unknown".formatted(Words.count(unread.size(), "topic")),
              "min.insync.replicas of %s is unknown: acks=all writes may fail afterwards."
                  .formatted(Words.few(unread, 3)),
              ids(election -> !clients.minIsr().containsKey(election.id().topic()))));
    }
  }

  private List<TopicPartition> ids(Predicate<PlannedElection> wanted) {
    return elections.stream().filter(wanted).map(PlannedElection::id).toList();
  }

  private void clients(AffectedClients clients, List<Notice> notices) {
    Map<String, Long> groups = new TreeMap<>();
    List<TopicPartition> read = new ArrayList<>();
    List<TopicPartition> open = new ArrayList<>();
    long proven = 0;
    for (PlannedElection election : elections) {
      if (clients.concerns(election.id())) {
        Impact impact = proposal.impact(election);
        impact.groups().forEach((group, offsets) -> groups.merge(group, offsets, Long::sum));
        proven += impact.atLeast().orElse(0);
        if (!impact.groups().isEmpty()) {
          read.add(election.id());
        }
        if (impact.openTransactions() > 0) {
          open.add(election.id());
        }
      }
    }
    if (!groups.isEmpty()) {
      notices.add(
          new Notice(
              "%s may need rewinding".formatted(Words.count(groups.size(), "group")),
              "Consumer groups past the truncation offset, to review afterwards: %s.%s"
                  .formatted(
                      Words.few(ImpactText.groups(groups), MOST_NAMES),
                      proven == 0
                          ? ""
                          : " Their commits prove a loss of at least %s."
                              .formatted(Words.count(proven, "offset"))),
              read));
    }
    if (!open.isEmpty()) {
      notices.add(
          new Notice(
              "Open transactions in " + Words.count(open.size(), "partition"),
              "Open transactions in the new leaders' logs of %s: read_committed consumers may stop there until they are aborted."
                  .formatted(Words.few(open.stream().map(TopicPartition::toString).toList())),
              open));
    }
    if (!clients.complete()) {
      notices.add(
          new Notice(
              "Some groups or transactions are unchecked",
              "Some consumer groups or transactions could not be checked, so more may be affected. "
                  + (!proposal.offsetsFirst().isEmpty()
                      ? "To see more, elect __consumer_offsets first."
                      : "They are checked again after the election."),
              List.of()));
    }
  }

  /** Overrides and notes, and what else is truncated or becomes visible. */
  public List<Notice> remarkNotices() {
    List<Notice> notices = new ArrayList<>();
    Map<Outage.Choice, List<TopicPartition>> choices = new LinkedHashMap<>();
    int overrides = 0;
    for (PlannedElection election : elections) {
      OptionalInt recommended = proposal.overrides(election);
      overrides += recommended.isPresent() ? 1 : 0;
      if (recommended.isPresent() || !election.note().isEmpty()) {
        choices
            .computeIfAbsent(
                new Outage.Choice(election.leader(), recommended, election.note(), ""),
                any -> new ArrayList<>())
            .add(election.id());
      }
    }
    if (!choices.isEmpty()) {
      notices.add(
          new Notice(
              overrides > 0
                  ? "%s not the recommended %s"
                      .formatted(
                          Words.count(overrides, "leader") + " " + Words.are(overrides),
                          overrides == 1 ? "one" : "ones")
                  : "Notes on "
                      + Words.count(
                          choices.values().stream().mapToInt(List::size).sum(), "partition"),
              choices.entrySet().stream()
                  .map(
                      entry ->
                          "%s: %s"
                              .formatted(
                                  Words.partitions(entry.getValue()),
                                  ImpactText.choice(entry.getKey())))
                  .toList(),
              List.of()));
    }
    ImpactText.revived(summary.total())
        .ifPresent(
            sentence ->
                notices.add(
                    new Notice(
                        "Abandoned records become visible again",
                        sentence,
                        ids(election -> election.loss().revived() > 0))));
    summary
        .abandoned()
        .ifPresent(
            sentence ->
                notices.add(
                    new Notice(
                        Words.capital(summary.abandonedRecords()) + " truncated too",
                        sentence,
                        ids(election -> election.loss().abandoned() > 0))));
    return notices;
  }

  /** What is saved first; empty if nothing is truncated. */
  public Optional<Notice> salvage() {
    if (proposal.salvageDirectory().isEmpty()) {
      return Optional.of(
              new Notice(
                  "Nothing is saved",
                  "Nothing is salvaged. --salvage-dir would save the records that can still be read.",
                  List.of()))
          .filter(any -> summary.salvageable());
    }
    long offloaded = proposal.offloaded();
    long lastSeen = proposal.onlyLastSeen();
    return summary
        .saved(proposal.salvageDirectory().get(), offloaded, lastSeen)
        .map(sentence -> new Notice("Salvage details", sentence, List.of()));
  }

  /** The whole review, for a second person. */
  public String markdown(String cluster) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "# " + Markdown.escape(action() + " on " + cluster),
                "",
                "As of %s. %s"
                    .formatted(
                        Words.moment(proposal.snapshot().takenAt()),
                        Markdown.escape(String.join(" ", decision()))),
                ""));
    if (!proposal.plan().declaredLost().isEmpty()) {
      lines.add("- Declared lost: %s.".formatted(Words.brokers(proposal.plan().declaredLost())));
    }
    Stream.concat(notices().stream(), remarkNotices().stream())
        .forEach(
            notice ->
                lines.add(
                    "- **%s.** %s"
                        .formatted(
                            Markdown.escape(notice.headline()),
                            Markdown.escape(
                                notice.sentences().stream()
                                        .map(one -> one.endsWith(".") ? one : one + ".")
                                        .collect(Collectors.joining(" "))
                                    + (notice.partitions().isEmpty()
                                        ? ""
                                        : " Partitions: %s."
                                            .formatted(Words.partitions(notice.partitions())))))));
    Set<TopicPartition> planned = proposal.partitions();
    List<TopicPartition> others =
        proposal.snapshot().partitions().stream()
            .filter(partition -> partition.offline() && !planned.contains(partition.id()))
            .map(PartitionState::id)
            .toList();
    if (!others.isEmpty()) {
      lines.add(
          "- Offline and not in this plan, because they were not selected or no replica can be elected: %s."
              .formatted(Markdown.escape(Words.partitions(others))));
    }
    lines.add("");
    lines.addAll(table().markdown());
    return String.join("\n", lines) + "\n";
  }

  /** The elections that are not sent because the cluster no longer allows them. */
  public List<String> rejected() {
    return proposal.unsent().stream()
        .filter(result -> !result.code().outcome().success())
        .map(result -> "%s: %s".formatted(result.id(), ResultText.clause(result)))
        .toList();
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
    if (!proposal.newReplicas().isEmpty() && election.loss().lost().orElse(0) == 0) {
      return "all records";
    }
    ElectionCost cost = proposal.cost(election);
    if (proposal.newReplicas().isEmpty() && cost.saved() > 0) {
      CostText text = new CostText(cost);
      return "%s; %s saved first".formatted(text.lost(), text.saved());
    }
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
    elections.forEach(
        election ->
            table.row(election.id().toString(), leader(election), loss(election), election.note()));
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
