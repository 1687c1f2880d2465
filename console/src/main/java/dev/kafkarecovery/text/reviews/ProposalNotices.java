package dev.kafkarecovery.text.reviews;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.PossibleCopy;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.LostBrokerText;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.partitions.ExternalElectionText;
import dev.kafkarecovery.text.partitions.ImpactText;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.partitions.PlanSummary;
import dev.kafkarecovery.text.partitions.WarningText;
import dev.kafkarecovery.text.records.ReleaseText;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.steps.AdviceStepText;
import dev.kafkarecovery.text.steps.RecoveringText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What the review of a proposal tells besides its loss: warnings, remarks and what is saved. */
public final class ProposalNotices {
  private static final int MOST_NAMES = 200;

  private final ElectionProposal proposal;
  private final List<PlannedElection> elections;
  private final PlanSummary summary;
  private final Advice advice;

  ProposalNotices(ElectionProposal proposal, PlanSummary summary, Advice advice) {
    this.proposal = proposal;
    this.elections = proposal.plan().elections();
    this.summary = summary;
    this.advice = advice;
  }

  private List<Notice> earlierSteps() {
    List<Notice> notices = new RecoveringText(advice).notices(proposal);
    notices.addAll(AdviceStepText.notices(advice, advice.before(proposal)));
    staysDown().ifPresent(notices::add);
    return notices;
  }

  /** For the elections that the verdict on a broker asks for. */
  private Optional<Notice> staysDown() {
    Set<Integer> brokers = new TreeSet<>();
    List<TopicPartition> ids = new ArrayList<>();
    for (Step step : advice.steps()) {
      List<TopicPartition> concerned = new ArrayList<>();
      if (step.action() == Action.ELECT && step.offlineCase().orElseThrow().electsBeforeStart()) {
        concerned.addAll(step.partitions());
        concerned.retainAll(proposal.decisions().keySet());
      }
      if (!concerned.isEmpty()) {
        brokers.addAll(step.offlineCase().orElseThrow().actOn());
        ids.addAll(concerned);
      }
    }
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    String headline =
        "Keep %s down until a verdict allows a start".formatted(Words.brokers(brokers));
    return Optional.of(
        new Notice(
            headline,
            headline
                + ". Before these elections it could lead without all records, and the other replicas would truncate theirs.",
            ids));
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
  public List<Notice> warningNotices() {
    List<String> suspect =
        LostBrokerText.warnings(proposal.plan().declaredLost(), proposal.snapshot());
    List<Notice> notices = new ArrayList<>();
    if (!suspect.isEmpty()) {
      notices.add(
          new Notice("A broker that is declared lost is live or unknown", suspect, List.of()));
    }
    JournalText.replacedNotice(proposal).ifPresent(notices::add);
    notices.addAll(earlierSteps());
    notices.addAll(ResultText.causes(proposal.unsent(), "left out"));
    notices.addAll(guessedDisks());
    notices.addAll(risks());
    return List.copyOf(notices);
  }

  private List<Notice> guessedDisks() {
    List<Notice> notices = new ArrayList<>();
    for (MissingEvidence guessed :
        proposal.snapshot().gaps(MissingEvidence.Kind.GUESSED_LOG_DIRS)) {
      notices.add(
          new Notice(
              "The disk of broker %s was guessed: if it moved, more is lost"
                  .formatted(guessed.subject()),
              MissingEvidenceText.sentence(guessed),
              List.of()));
    }
    return notices;
  }

  private List<Notice> risks() {
    List<Notice> notices =
        new ArrayList<>(WarningText.notices(elections, proposal.snapshot(), proposal.copied()));
    proposal.silentReplicas().forEach((broker, ids) -> notices.add(silent(broker, ids)));
    for (PossibleCopy copy : proposal.possibleCopies(advice.ownDisks())) {
      notices.add(
          new Notice(
              "If the disk of broker %d is an earlier copy, more may be lost"
                  .formatted(copy.broker()),
              ReleaseText.possibleCopy(copy),
              copy.partitions()));
    }
    uncompared().ifPresent(notices::add);
    flawedLeaders().ifPresent(notices::add);
    staleRemoteReads().ifPresent(notices::add);
    if (summary.total().older() > 0) {
      notices.add(beforeLogStart());
    }
    if (proposal.clients().isPresent()) {
      if (summary.lossy() > 0) {
        clients(proposal.clients().get(), notices);
      }
      afterwards(proposal.clients().get(), notices);
    }
    return notices;
  }

  private Optional<Notice> staleRemoteReads() {
    List<TopicPartition> ids =
        ids(election -> !election.losesNothing() && advice.tiered(election.id()));
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Notice(
            "Later reads from remote storage may skip records",
            WarningText.staleRemoteReads(ids) + " Tell the owners.",
            ids));
  }

  private Optional<Notice> flawedLeaders() {
    List<TopicPartition> ids =
        ids(election ->
            election.loss().unseen().contains(election.leader())
                && partition(election)
                    .replica(election.leader())
                    .filter(Replica::hasHiddenFlaw)
                    .isPresent());
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Notice(
            "The new leader lacks records within its log",
            "The new leader was found to have a hole or a corrupt batch: %s. Choose another replica, or keep the old volumes and run save --verify-leaders afterwards."
                .formatted(Words.partitions(ids)),
            ids));
  }

  private Optional<Notice> uncompared() {
    List<LogTail> logs = proposal.uncompared();
    if (logs.isEmpty()) {
      return Optional.empty();
    }
    List<TopicPartition> ids = logs.stream().map(LogTail::id).distinct().toList();
    String size =
        logs.stream().allMatch(log -> log.bytes().isPresent())
            ? Words.size(logs.stream().mapToLong(log -> log.bytes().orElseThrow()).sum())
            : "size unknown";
    String headline =
        "%s %s %s (%s)"
            .formatted(
                Words.count(logs.size(), "incomparable log"),
                Words.are(logs.size()),
                proposal.salvageDirectory().isPresent() ? "saved whole" : "not saved",
                size);
    return Optional.of(
        new Notice(
            headline,
            "%s: %s. Such a log cannot be compared with the new leader's, and may be truncated anywhere."
                .formatted(headline, Words.partitions(ids)),
            ids));
  }

  private Notice beforeLogStart() {
    List<TopicPartition> ids = ids(election -> election.loss().older() > 0);
    return new Notice(
        "The new leader lacks older records",
        "In %s, the new leader has deleted %s that another replica has. An election does not save them. If they are within retention and on a stopped broker's disk, the next step is to save them."
            .formatted(
                Words.partitions(ids),
                LossText.records(summary.total(), summary.total().older(), "older record")),
        ids);
  }

  private static Notice silent(int broker, List<TopicPartition> ids) {
    return new Notice(
        "Broker %d does not answer, and may have newer logs".formatted(broker),
        "Broker %d does not answer, so the election of %s goes ahead without it. It will truncate any records that the new leader lacks, and this election cannot save them."
            .formatted(broker, Words.few(ComputedList.of(ids, TopicPartition::toString))),
        ids);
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
              "Some groups may lose all their commits",
              "%s will be empty. %s"
                  .formatted(
                      Words.few(Words.byTopic(emptied)), ExternalElectionText.COMMITS_DESTROYED),
              emptied));
    }
    List<TopicPartition> setBack =
        ids(election ->
            election.id().topic().equals(ClusterHealth.TRANSACTIONS) && !election.losesNothing());
    if (!setBack.isEmpty()) {
      notices.add(
          new Notice(
              "Stop transactional producers first",
              "Transaction coordinators may be set back in %s. Stop transactional producers, and start them again after the repairs and the restore. One that starts earlier can reuse a producer epoch, so that its writes are acknowledged and then dropped as duplicates. A truncated commit is aborted wherever it has no marker yet. A check finds the topics of such commits in the saved records."
                  .formatted(Words.few(setBack.stream().map(TopicPartition::toString).toList())),
              setBack));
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
              "Open transactions in the new leaders' logs of %s: read_committed consumers may stop there until they are aborted. Keep their producers stopped until the repair: if a marker is truncated, a producer's next commit also covers records that it had aborted."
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
      notices.add(choices(choices, overrides));
    }
    revived().ifPresent(notices::add);
    deletedEarlier().ifPresent(notices::add);
    Optional<String> abandoned = summary.abandoned();
    if (abandoned.isPresent()) {
      String headline = Words.capital(summary.abandonedRecords()) + " truncated";
      List<TopicPartition> ids = ids(election -> election.loss().abandoned() > 0);
      notices.add(new Notice(headline, abandoned.get(), ids));
    }
    return notices;
  }

  private Optional<Notice> revived() {
    List<String> sentences = new ArrayList<>();
    ImpactText.revived(summary.total()).ifPresent(sentences::add);
    String headline =
        sentences.isEmpty()
            ? "Dropped records may become visible again"
            : "Abandoned records become visible";
    List<TopicPartition> ids = new ArrayList<>();
    List<TopicPartition> doubtful = new ArrayList<>();
    long offsets = 0;
    for (PlannedElection election : elections) {
      long possible = election.loss().mayRevive(partition(election), election.leader());
      if (election.loss().revived() > 0) {
        ids.add(election.id());
      } else if (possible > 0) {
        doubtful.add(election.id());
        offsets += possible;
      }
    }
    if (offsets > 0) {
      sentences.add("%s: %s.".formatted(ImpactText.mayRevive(offsets), Words.partitions(doubtful)));
    }
    ids.addAll(doubtful);
    return ids.isEmpty() ? Optional.empty() : Optional.of(new Notice(headline, sentences, ids));
  }

  private PartitionState partition(PlannedElection election) {
    return Objects.requireNonNull(proposal.decisions().get(election.id())).partition();
  }

  private Optional<Notice> deletedEarlier() {
    List<TopicPartition> ids = new ArrayList<>();
    List<String> offsets = new ArrayList<>();
    for (PlannedElection election : elections) {
      OptionalLong end = DataLoss.deletedElsewhereBefore(partition(election), election.leader());
      if (end.isPresent()) {
        ids.add(election.id());
        offsets.add(election.id() + " before offset " + end.getAsLong());
      }
    }
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Notice(
            "Deleted records become visible again",
            "The new leader has old records that another replica had deleted: %s. Retention removes expired ones. Repeat a purge only up to that offset, since later ones may get new records."
                .formatted(Words.few(offsets, MOST_NAMES)),
            ids));
  }

  private static Notice choices(Map<Outage.Choice, List<TopicPartition>> choices, int overrides) {
    List<String> sentences = new ArrayList<>();
    choices.forEach(
        (choice, ids) -> sentences.add(Words.partitions(ids) + ": " + ImpactText.choice(choice)));
    int partitions = choices.values().stream().mapToInt(List::size).sum();
    String headline =
        switch (overrides) {
          case 0 -> "Notes on " + Words.count(partitions, "partition");
          case 1 -> "1 leader is not the recommended one";
          default -> Words.number(overrides) + " leaders are not the recommended ones";
        };
    return new Notice(headline, List.copyOf(sentences), List.of());
  }

  /** What is saved first; empty if nothing is truncated. */
  public Optional<Notice> salvage() {
    if (proposal.salvageDirectory().isEmpty()) {
      if (!summary.total().anyToSave()) {
        return Optional.empty();
      }
      return Optional.of(
          new Notice(
              "Nothing is saved",
              "Nothing is salvaged. --salvage-dir would save the records that can still be read.",
              List.of()));
    }
    long offloaded = proposal.offloaded();
    long lastSeen = proposal.onlyLastSeen();
    long uncompared = proposal.uncompared().stream().map(LogTail::id).distinct().count();
    String internal =
        proposal.cost().internal() == 0
            ? ""
            : " That includes records of internal topics, which count as lost because they cannot be put back.";
    return summary
        .saved(proposal.salvageDirectory().get(), offloaded, lastSeen, uncompared)
        .map(sentence -> new Notice("Salvage details", sentence + internal, List.of()));
  }
}
