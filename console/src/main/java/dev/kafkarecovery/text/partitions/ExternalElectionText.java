package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.ExternalElection.Tail;
import dev.kafkarecovery.text.Words;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Elections that others made, and where they were looked for. */
public final class ExternalElectionText {

  public static final String COMMITS_DESTROYED =
      "Any group that was stored there has lost all its commits, and kafka-consumer-groups.sh --describe shows none for it. Its consumers start where auto.offset.reset says: by default at the end, which skips every record that they have not read. Set such a group's offsets with --reset-offsets before they start.";

  private ExternalElectionText() {}

  /**
   * Who was elected and when, what that dropped, and what shows it.
   *
   * @param anyLater whether the log that it was compared with may have been cut again
   */
  public static String election(ExternalElection election, Instant day, boolean anyLater) {
    String loss = anyLater ? lossBeforeAnother(election) : loss(election);
    if (election.elected().isEmpty()) {
      return loss;
    }
    Elected record = election.elected().get();
    String when = record.at().map(at -> " at " + time(at, day)).orElse("");
    if (!record.lastInSync().isEmpty()) {
      String were = record.lastInSync().size() == 1 ? "was" : "were";
      when += " while %s %s last in sync".formatted(Words.brokers(record.lastInSync()), were);
    }
    String source = record.source() == Source.LOG ? "controller's log" : name(record.source());
    return "broker %d was elected%s (by the %s); %s".formatted(record.leader(), when, source, loss);
  }

  /** The present leader's log may not continue the elected one, so its end proves nothing. */
  private static String lossBeforeAnother(ExternalElection election) {
    if (election.lostAtLeast() > 0) {
      return "by this or a later election, " + loss(election);
    }
    return election.exact()
        ? loss(election)
        : "what that dropped is unknown, and a later election may have undone it";
  }

  private static String loss(ExternalElection election) {
    if (election.from().isEmpty()) {
      return "the loss is unknown until it has a leader";
    }
    long from = election.from().getAsLong();
    long lost = election.lostAtLeast();
    if (!election.located()) {
      return "%s dropped from offset %d or earlier: the leader's log no longer tells where the histories diverge"
          .formatted(
              lost == 0
                  ? "records may have been"
                  : "at least %s %s"
                      .formatted(Words.count(lost, "offset"), lost == 1 ? "was" : "were"),
              from);
    }
    if (lost == 0) {
      return election.exact()
          ? "nothing was dropped"
          : "whatever %s had from offset %d on was dropped"
              .formatted(
                  election.holdersKnown() ? Words.brokers(election.unread()) : "the old leader",
                  from);
    }
    String amount =
        "%s%s (%d-%d) %s dropped"
            .formatted(
                election.exact() ? "" : "at least ",
                Words.count(lost, "offset"),
                from,
                from + lost - 1,
                lost == 1 ? "was" : "were");
    Optional<Tail> tail = election.newest().filter(newest -> newest.offsets() == lost);
    if (tail.isEmpty()) {
      return amount + ", as a group's commit shows";
    }
    if (tail.get().salvaged()) {
      return amount + ", as the records saved from broker %d show".formatted(tail.get().broker());
    }
    return amount
        + (tail.get().truncated()
                ? ", and the server.log of broker %d shows their truncation"
                : ", as the disk of broker %d shows")
            .formatted(tail.get().broker());
  }

  private static String name(Source source) {
    return switch (source) {
      case METADATA_LOG -> "metadata log";
      case LOG -> "server log";
      case DISK -> "disk";
    };
  }

  private static String time(Time time, Instant day) {
    return Words.time(time.instant(), day) + (time.zoned() ? "Z" : " local time");
  }

  /** Records that a leader lacks, without a sign that they were committed. */
  public static Optional<String> unproven(List<ExternalElection> changes, List<Searched> sources) {
    List<String> tails = new ArrayList<>();
    for (ExternalElection election : changes) {
      election
          .newest()
          .ifPresent(tail ->
              tails.add(
                  "%s %d-%d of broker %d"
                      .formatted(election.id(), tail.from(), tail.to() - 1, tail.broker())));
    }
    if (tails.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "Dropped by a change of leader: %s. Nothing shows that these were committed, so that change may have been clean%s."
            .formatted(
                Words.few(tails, 3),
                ElectionTraces.anyCurrentMetadataLog(sources)
                    ? ""
                    : "; a running node's --metadata-log tells"));
  }

  /** Which sources were read and how far they reach; empty if none was given. */
  public static Optional<String> searched(List<Searched> sources, Instant day) {
    List<String> read = new ArrayList<>();
    List<String> failed = new ArrayList<>();
    for (Searched source : sources) {
      String name = name(source);
      if (!source.problem().isEmpty()) {
        failed.add("%s (%s)".formatted(name, source.problem()));
      }
      if (source.problem().isEmpty() || source.since().isPresent()) {
        read.add(name + reach(source, day));
      }
    }
    List<String> sentences = new ArrayList<>();
    if (!read.isEmpty()) {
      sentences.add("Searched for unclean elections: %s.".formatted(Words.few(read)));
    }
    if (!failed.isEmpty()) {
      sentences.add("Not searched, or not in full: %s.".formatted(Words.few(failed, 3)));
    }
    return sentences.isEmpty() ? Optional.empty() : Optional.of(String.join(" ", sentences));
  }

  public static String name(Searched source) {
    return "the "
        + name(source.source())
        + (source.node() == ElectionTraces.NO_NODE ? "" : " of node " + source.node());
  }

  private static String reach(Searched source, Instant day) {
    if (source.source() == Source.DISK) {
      return "";
    }
    return source.since().map(since -> " from " + time(since, day)).orElse(" (no times in it)")
        + source.until().map(until -> " until %s only".formatted(time(until, day))).orElse("");
  }
}
