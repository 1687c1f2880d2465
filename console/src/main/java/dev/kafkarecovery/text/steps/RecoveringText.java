package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.StartingBrokers;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.VoterText;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The words for the choice between waiting for a broker's log recovery and electing beside it. */
public record RecoveringText(Advice advice) {
  private static final String RESTORE_COST =
      "A restore is not the same as waiting: its records follow newer ones, transactions are split, and groups that had read them need a rewind.";

  /** Returns what to know before a step, as far as starting brokers concern it. */
  List<String> caveats(Step step) {
    List<String> sentences = new ArrayList<>();

    if (step.action() == Action.WAIT && step.partitionCount() > 0) {
      sentences.addAll(whileWaiting(step.nodes()));
    }

    if (step.action() == Action.SAVE && anySavesWhileLoading(step.nodes())) {
      boolean uncommitted =
          advice.nodes().values().stream()
              .filter(node -> step.nodes().contains(node.node()))
              .filter(advice.starting()::savesWhileLoading)
              .allMatch(node -> node.outcome().ofProcess().onlyUncommitted());
      sentences.add(
          uncommitted
              ? "Let the log recovery go on: any failover can leave such writes above a high watermark. Stop the broker instead if unclean elections were enabled at that time."
              : "Its log recovery leaves time for that. Stop the broker if the save fails, or would end later.");
    }
    if (step.action() == Action.SAVE
        && advice.returnWhole(step) > 0
        && anySavesWhileLoading(step.nodes())) {
      sentences.add(
          "The save also copies what elections would truncate in its offline partitions.");
    }
    if (step.insteadOfWaiting()) {
      sentences.addAll(cost(step.partitions()));
      if (advice.partitions().decisions().keySet().stream()
          .anyMatch(id -> id.topic().equals(ClusterHealth.OFFSETS))) {
        sentences.add(
            "If __consumer_offsets is left waiting, first stop the consumers of the topics that you elect.");
      }
    }
    if (step.action() == Action.ELECT) {
      List<TopicPartition> blocked = advice.starting().stillBelowMinIsr(step);
      if (!blocked.isEmpty()) {
        sentences.add(
            "acks=all still fails afterwards, for lack of replicas, in %s of %s."
                .formatted(Words.count(blocked.size(), "partition"), Words.few(topics(blocked))));
      }
    }
    return sentences;
  }

  boolean anySavesWhileLoading(List<Integer> nodes) {
    return advice.nodes().values().stream()
        .anyMatch(node -> nodes.contains(node.node()) && advice.starting().savesWhileLoading(node));
  }

  private List<String> whileWaiting(List<Integer> nodes) {
    List<String> sentences = new ArrayList<>();
    if (!nodes.stream().allMatch(node -> advice.start(node).logsCompared())) {
      sentences.add(
          "Stop a broker that restarted by itself after a power cut, a disk error or a disk change: others may truncate to it.");
      sentences.add(VoterText.beforeStop(advice, nodes));
    }
    if (anyWithoutDisk(nodes)) {
      sentences.add(
          "With --broker-shell, its logs can be compared and saved now, so that you need not wait.");
    }
    return sentences;
  }

  /** Whether any broker of this step may be loading its logs, unseen for want of a source. */
  boolean mayLoadUnseen(Step step) {
    return anyWithoutDisk(step.nodes())
        && step.nodes().stream()
            .anyMatch(node -> advice.start(node).faults().isEmpty() && advice.pod(node).isEmpty());
  }

  private boolean anyWithoutDisk(List<Integer> nodes) {
    return nodes.stream()
        .anyMatch(node -> advice.nodes().containsKey(node) && !advice.hasDiskSource(node));
  }

  /** Returns the title of the offer in a console whose elections save nothing. */
  public static String withoutSave(Step offer) {
    return "if you cannot wait, elect %s without a save"
        .formatted(Words.count(offer.partitionCount(), "leader"));
  }

  private static List<String> cost(List<TopicPartition> partitions) {
    List<String> sentences = new ArrayList<>(List.of(RESTORE_COST));
    List<String> internal = topics(partitions.stream().filter(TopicPartition::internal).toList());
    if (!internal.isEmpty()) {
      sentences.add("Records of %s cannot be put back.".formatted(Words.few(internal)));
    }
    List<String> state =
        topics(partitions).stream().filter(TopicKind::suggestsApplication).toList();
    if (!state.isEmpty()) {
      sentences.add(
          "Applications' state may not be restorable, going by the name, in %s."
              .formatted(Words.few(state)));
    }
    return sentences;
  }

  private static List<String> topics(List<TopicPartition> partitions) {
    return partitions.stream().map(TopicPartition::topic).distinct().sorted().toList();
  }

  private static Notice stop(int broker, StartingBrokers.HarmOfReturn harm) {
    List<String> sentences = new ArrayList<>();
    sentences.add("Broker %d runs, and you have to stop it before it rejoins.".formatted(broker));
    if (!harm.unsaved().isEmpty()) {
      sentences.add(
          "It will truncate any records of %s that the new leader lacks, and this election may not save them all."
              .formatted(Words.few(topics(harm.unsaved()))));
    }
    if (!harm.different().isEmpty()) {
      sentences.add(
          "Kafka may leave its logs of %s different from the new leader's, as it does with compacted or emptied ones. Before it starts again, a check says how to move them aside."
              .formatted(Words.few(topics(harm.different()))));
    }
    sentences.add("A log recovery then begins again.");
    return new Notice(
        "Broker %d has to be stopped after this election".formatted(broker),
        String.join(" ", sentences),
        harm.partitions());
  }

  /** Returns the warnings with which the review of these elections begins. */
  public List<Notice> notices(ElectionProposal proposal) {
    List<Notice> notices = new ArrayList<>();
    advice
        .starting()
        .toStopAfter(proposal)
        .forEach((broker, harm) -> notices.add(stop(broker, harm)));
    List<TopicPartition> beyondRewind = advice.beyondRewind(proposal);
    if (!beyondRewind.isEmpty()) {
      notices.add(
          new Notice(
              "First stop the consumers: their offsets stay offline",
              "Stop the consumers of %s until __consumer_offsets has leaders and you have checked again. A group that resumes earlier can skip new records, and no check may show that."
                  .formatted(Words.few(topics(beyondRewind))),
              beyondRewind));
    }
    List<TopicPartition> saved =
        proposal.plan().elections().stream()
            .map(PlannedElection::id)
            .filter(id -> Objects.requireNonNull(proposal.decisions().get(id)).savableMeanwhile())
            .toList();
    if (!saved.isEmpty() && proposal.salvageDirectory().isPresent()) {
      notices.add(new Notice("Saved records come back after any new ones", cost(saved), saved));
    }
    return notices;
  }
}
