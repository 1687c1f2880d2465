package dev.kafkarecovery.text.reviews;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.text.Markdown;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.CostText;
import dev.kafkarecovery.text.partitions.ImpactText;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.partitions.PlanSummary;
import dev.kafkarecovery.text.results.ResultText;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The review of a proposal, the same in the tools and in the console. */
public final class ProposalText {

  private final ElectionProposal proposal;
  private final List<PlannedElection> elections;
  private final PlanSummary summary;
  private final Advice advice;
  private final ProposalNotices notices;

  /**
   * @param advice tells which open steps belong before these elections
   */
  public ProposalText(ElectionProposal proposal, Advice advice) {
    this.advice = advice;
    this.proposal = proposal;
    elections = proposal.plan().elections();
    summary = new PlanSummary(elections);
    notices = new ProposalNotices(proposal, summary, advice);
  }

  public ProposalNotices notices() {
    return notices;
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
    CostText cost = new CostText(proposal.cost());
    String loss =
        proposal.salvageDirectory().isPresent() && cost.cost().saved() > 0
            ? "Lost for good: %s. Saved first: %s".formatted(cost.lost(), cost.saved())
            : "Data loss: " + LossText.loss(summary.total());
    return List.of(
        "ALL REPLICAS ARE LOST for %s: %s."
            .formatted(
                Words.count(elections.size(), "partition"),
                Words.few(elections.stream().map(election -> election.id().toString()).toList())),
        "They are recreated empty on live brokers. %s. A lost broker that returns may delete its copies."
            .formatted(loss));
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
    String saved = advice.atRisk().saved() > 0 ? "all other truncated records" : text.saved();
    return text.cost().saved() == 0 ? List.of(lost) : List.of(lost, "Saved first: " + saved + ".");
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
    notices.warningNotices().forEach(notice -> lines.add(notice.markdown()));
    notices.remarkNotices().forEach(notice -> lines.add(notice.markdown()));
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

  /**
   * The warning for elections that are sent at once despite {@code --wait}; empty if there are
   * none.
   */
  public List<String> notAwaited(BrokerWait wait) {
    List<Decision> passedOver = wait.passedOver(proposal);
    Set<Integer> brokers = new TreeSet<>();
    passedOver.forEach(decision -> brokers.addAll(decision.brokers()));
    return passedOver.isEmpty()
        ? List.of()
        : List.of(
            "--wait does not hold back %s: no source shows that %s may be starting."
                .formatted(
                    Words.few(Words.byTopic(passedOver.stream().map(Decision::id).toList())),
                    Words.brokers(brokers)));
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
    if (cost.saved() > 0) {
      CostText text = new CostText(cost);
      return "%s; %s saved first".formatted(text.lost(), text.saved());
    }
    return ImpactText.bounded(
        proposal.impact(election), proposal.lostWrites(election), proposal.snapshot().takenAt());
  }

  /** A line for each election. */
  public TextTable table() {
    TextTable table =
        new TextTable()
            .column("PARTITION", Align.LEFT)
            .column(proposal.newReplicas().isEmpty() ? "NEW LEADER" : "REPLICAS", Align.RIGHT)
            .column("DATA LOSS", Align.LEFT)
            .column("NOTE", Align.LEFT);
    elections.forEach(election ->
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
