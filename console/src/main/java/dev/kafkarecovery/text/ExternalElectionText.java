package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.ExternalElection.Tail;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Elections that others made, and where they were looked for. */
public final class ExternalElectionText {

  static final String COMMITS_DESTROYED =
      "Any group that was stored there has lost all its commits, and kafka-consumer-groups.sh --describe shows none for it. Its consumers start where auto.offset.reset says: by default at the end, which skips every record that they have not read. Set such a group's offsets with --reset-offsets before they start.";

  private ExternalElectionText() {}

  /** Who was elected and when, what that dropped, and what shows it. */
  static String election(ExternalElection one, Instant day) {
    String elected = "";
    if (one.elected().isPresent()) {
      Elected record = one.elected().get();
      elected =
          "broker %d was elected%s%s"
              .formatted(
                  record.leader(),
                  record.at().map(at -> " at " + time(at, day)).orElse(""),
                  record.lastInSync().isEmpty()
                      ? ""
                      : " while %s %s last in sync"
                          .formatted(
                              Words.brokers(record.lastInSync()),
                              record.lastInSync().size() == 1 ? "was" : "were"));
    }
    String source =
        one.elected()
            .map(
                record ->
                    " (by the %s)"
                        .formatted(
                            record.source() == Source.LOG
                                ? "controller's log"
                                : name(record.source())))
            .orElse("");
    return (elected.isEmpty() ? "" : elected + source + "; ") + loss(one);
  }

  private static String loss(ExternalElection one) {
    if (one.from().isEmpty()) {
      return "the loss is unknown until it has a leader";
    }
    long from = one.from().getAsLong();
    long lost = one.lostAtLeast();
    if (!one.located()) {
      return "%s dropped from offset %d or earlier: the leader's log no longer tells where the histories diverge"
          .formatted(
              lost == 0
                  ? "records may have been"
                  : "at least %s %s"
                      .formatted(Words.count(lost, "offset"), lost == 1 ? "was" : "were"),
              from);
    }
    if (lost == 0) {
      return one.exact()
          ? "nothing was dropped"
          : "whatever %s had from offset %d on was dropped"
              .formatted(one.holdersKnown() ? Words.brokers(one.unread()) : "the old leader", from);
    }
    String amount =
        "%s%s (%d-%d) %s dropped"
            .formatted(
                one.exact() ? "" : "at least ",
                Words.count(lost, "offset"),
                from,
                from + lost - 1,
                lost == 1 ? "was" : "were");
    Optional<Tail> tail = one.newest().filter(newest -> newest.offsets() == lost);
    if (tail.isEmpty()) {
      return amount + ", as a group's commit shows";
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
  static Optional<String> unproven(List<ExternalElection> changes, List<Searched> sources) {
    List<String> tails = new ArrayList<>();
    for (ExternalElection one : changes) {
      one.newest()
          .ifPresent(
              tail ->
                  tails.add(
                      "%s %d-%d of broker %d"
                          .formatted(one.id(), tail.from(), tail.to() - 1, tail.broker())));
    }
    if (tails.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "Dropped by a change of leader: %s. Nothing shows that these were committed, so it may have been clean%s."
            .formatted(
                Words.few(tails, 3),
                ElectionTraces.anyCurrentMetadataLog(sources)
                    ? ""
                    : "; a running node's --metadata-log tells"));
  }

  /** Which sources were read and how far they reach; empty if none was given. */
  static Optional<String> searched(List<Searched> sources, Instant day) {
    List<String> read = new ArrayList<>();
    List<String> failed = new ArrayList<>();
    for (Searched one : sources) {
      String name = name(one);
      if (!one.problem().isEmpty()) {
        failed.add("%s (%s)".formatted(name, one.problem()));
      }
      if (one.problem().isEmpty() || one.since().isPresent()) {
        read.add(name + reach(one, day));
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

  private static String reach(Searched one, Instant day) {
    if (one.source() == Source.DISK) {
      return "";
    }
    return one.since().map(since -> " from " + time(since, day)).orElse(" (no times in it)")
        + one.until().map(until -> " until %s only".formatted(time(until, day))).orElse("");
  }
}
