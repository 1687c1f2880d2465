package dev.kafkarecovery.text.results;

import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.RecordsAtRisk;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.BalanceText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The net result in words, the same on the last screen, in the report and in the tools. */
public record RecordTotalsText(RecordTotals net) {
  public static final String NO_LOSS_SEEN = "no loss seen";

  /**
   * One term of the sum.
   *
   * @param count 0 if it is unknown
   * @param amount a number, with its bound if it is not exact; or words
   */
  public record Part(long count, String amount, String name, String detail, Kind kind) {
    /** What became of its records. */
    public enum Kind {
      PUT_BACK,
      LEFT_OUT,
      SAVED,
      AT_RISK,
      LOST,
      UNKNOWN
    }

    public String brief() {
      return amount + " " + name;
    }

    /** What follows the amount. */
    public String words() {
      return name + detail;
    }
  }

  /** {@code 1,945 records were truncated}, without a full stop. */
  public String headline() {
    if (net.nothingLost()) {
      return net.open() ? "No record is known to be lost so far" + scope() : allClear();
    }
    long all = net.truncated();
    if (!net.anyLoss() && !net.suspectTopics().isEmpty()) {
      return "No loss was counted, but records of %s may be missing"
          .formatted(Words.few(net.suspectTopics(), 3));
    }
    if (!net.anyLoss()) {
      return "No loss was seen"
          + (net.open() ? " so far" : "")
          + scope()
          + (net.unreadLeaders().isEmpty() ? "" : "; " + unreadLeaders());
    }
    if (all == 0) {
      return net.unread().isEmpty()
          ? "How many records were lost is unknown"
          : "How many records were lost is unknown: %s may have had more"
              .formatted(Words.brokers(net.unread()));
    }
    return "%s%s %s %s"
        .formatted(
            net.upperBound() ? "Up to " : "",
            Words.count(all, "record"),
            all == 1 ? "was" : "were",
            net.unknown() ? "counted as truncated" : "truncated");
  }

  private boolean allSaved() {
    return net.atRisk() + net.lost() + net.untracked() == 0
        && !net.unknown()
        && !net.salvaged().containsKey(RecordStatus.OUT_OF_ORDER);
  }

  /** Whether an all-clear holds only for what a power cut may have left. */
  private boolean onlyByDisks() {
    return net.allSeen() && net.has(RecordTotals.Flag.UNFLUSHED);
  }

  private String scope() {
    return net.has(RecordTotals.Flag.INTERNAL_LOSS) ? " outside internal topics" : "";
  }

  private String allClear() {
    return (onlyByDisks() ? "No record found in a log was lost" : "No record was lost") + scope();
  }

  /** The whole sum, and what is not in it. */
  public String sentence() {
    if (net.truncated() == 0) {
      return headline() + ".";
    }
    List<String> terms = new ArrayList<>();
    for (Part part : counted()) {
      terms.add(part.brief());
    }
    if (allSaved() && !onlyByDisks()) {
      terms.add(
          (net.has(RecordTotals.Flag.INTERNAL_LOSS) ? "none of these" : "none")
              + (net.allSeen() ? " lost" : " known to be lost"));
    }
    return "%s: %s.".formatted(headline(), String.join(", ", terms))
        + (net.unknown() ? " How many more were lost is unknown" + unknownCause() + "." : "")
        + unchecked().map(limit -> " " + limit).orElse("");
  }

  /** The sum on one line, with Kafka's own topics and the partitions that are still offline. */
  public String brief(RecordTotals internal, RecordsAtRisk offline) {
    List<Part> terms = terms(internal, offline);
    return terms.isEmpty()
        ? NO_LOSS_SEEN
        : String.join(", ", terms.stream().map(Part::brief).toList());
  }

  /** Returns the terms of {@link #brief}. */
  public List<Part> terms(RecordTotals internal, RecordsAtRisk offline) {
    List<Part> terms = new ArrayList<>();
    long atRisk = net.atRisk() + offline.unsaved() - offline.internal();
    if (atRisk > 0) {
      boolean bound = offline.upperBound() || (net.atRisk() > 0 && net.upperBound());
      terms.add(
          new Part(
              atRisk,
              amount(atRisk, bound) + (offline.unknown() ? " + unknown" : ""),
              "at risk",
              "",
              Part.Kind.AT_RISK));
    } else if (offline.unknown()) {
      terms.add(new Part(0, "an unknown number", "at risk", "", Part.Kind.UNKNOWN));
    }
    addTerm(
        terms,
        offline.internal(),
        /* bound= */ false,
        "internal, saved but at risk",
        Part.Kind.AT_RISK);
    addTerm(terms, offline.abandoned(), offline.upperBound(), "abandoned", Part.Kind.AT_RISK);
    addTerm(terms, net.restorable() + offline.saved(), net.interrupted(), "saved", Part.Kind.SAVED);
    if (net.restored() > 0) {
      terms.add(putBack());
    }
    addTerm(
        terms,
        net.leftOut() + offline.leftOut(),
        /* bound= */ false,
        "left out",
        Part.Kind.LEFT_OUT);
    addTerm(
        terms,
        internal.abandoned(),
        internal.upperBound(),
        "abandoned in internal topics",
        Part.Kind.LEFT_OUT);
    long older = net.count(RecordTotals.Term.ABANDONED);
    long lostInternal = internal.truncated() - internal.abandoned();
    addTerm(terms, older, net.upperBound(), "lost of an older history", Part.Kind.LOST);
    addTerm(terms, net.lost() - older, net.upperBound(), "lost", Part.Kind.LOST);
    addTerm(terms, lostInternal, internal.upperBound(), "lost in internal topics", Part.Kind.LOST);
    addTerm(terms, net.untracked(), net.upperBound(), "not journalled", Part.Kind.UNKNOWN);
    if (net.unknown() || internal.unknown()) {
      terms.add(
          net.lost() + lostInternal > 0
              ? new Part(0, "perhaps", "more", "", Part.Kind.UNKNOWN)
              : new Part(0, "unknown", "how many lost", "", Part.Kind.UNKNOWN));
    }
    if (!net.unknown()
        && !internal.unknown()
        && !offline.unknown()
        && !net.suspectTopics().isEmpty()) {
      terms.add(new Part(0, "some", "not counted", "", Part.Kind.UNKNOWN));
    }
    return terms;
  }

  private Part putBack() {
    String amount = (net.interrupted() ? "at least " : "") + Words.number(net.restored());
    return new Part(net.restored(), amount, "put back", ", by appending", Part.Kind.PUT_BACK);
  }

  private static void addTerm(
      List<Part> terms, long count, boolean bound, String name, Part.Kind kind) {
    if (count > 0) {
      terms.add(new Part(count, amount(count, bound), name, "", kind));
    }
  }

  private static String amount(long count, boolean bound) {
    return (bound ? "up to " : "") + Words.number(count);
  }

  /** What a count does not cover, although nothing points to a loss there. */
  public Optional<String> unchecked() {
    if (net.truncated() > 0 && allSaved() && onlyByDisks()) {
      return Optional.of(allClear() + (net.open() ? " so far." : "."));
    }
    if (net.truncated() == 0 || net.unknown() || net.unreadLeaders().isEmpty()) {
      return Optional.empty();
    }
    return Optional.of("No other loss was seen; %s.".formatted(unreadLeaders()));
  }

  /** What tiered storage may lose besides the sum. */
  Optional<String> unverified() {
    if (net.count(RecordTotals.Term.UNVERIFIED) == 0) {
      return Optional.empty();
    }
    return Optional.of(
        "Not verified: %s that the new leaders have only in tiered storage. Kafka may have deleted some of them too."
            .formatted(Words.count(net.count(RecordTotals.Term.UNVERIFIED), "offset")));
  }

  private String unreadLeaders() {
    String brokers = Words.brokers(net.unreadLeaders());
    return net.unreadLeaders().size() == 1
        ? brokers + "'s log was not read before it returned"
        : "the logs of %s were not read before they returned".formatted(brokers);
  }

  /** The terms that are not zero, then what could not be counted. None without a count. */
  public List<Part> parts() {
    List<Part> parts = counted();
    if (!parts.isEmpty() && net.unknown()) {
      parts.add(
          new Part(0, "unknown", "how many more were lost", unknownCause(), Part.Kind.UNKNOWN));
    }
    return parts;
  }

  /** A sentence for each term that has more to say than its count. */
  List<String> details() {
    return counted().stream()
        .filter(part -> !part.detail().isEmpty())
        .map(part -> Words.capital(part.amount() + " " + part.words() + "."))
        .toList();
  }

  private List<Part> counted() {
    List<Part> parts = new ArrayList<>();
    String upTo = net.upperBound() ? "up to " : "";
    if (net.atRisk() > 0) {
      Map<String, Long> places = new LinkedHashMap<>();
      places.put("only on an offline replica's disk", net.count(RecordTotals.Term.ON_DISKS));
      places.put("may still be in remote storage", net.count(RecordTotals.Term.IN_REMOTE_STORAGE));
      parts.add(
          new Part(
              net.atRisk(),
              upTo + Words.number(net.atRisk()),
              "at risk",
              ": " + shares(places),
              Part.Kind.AT_RISK));
    }
    if (net.restorable() > 0) {
      String amount = (net.interrupted() ? "up to " : "") + Words.number(net.restorable());
      parts.add(new Part(net.restorable(), amount, "saved", ", and not put back", Part.Kind.SAVED));
    }
    if (net.restored() > 0) {
      parts.add(putBack());
    }
    if (net.leftOut() > 0) {
      Map<String, Long> reasons = new LinkedHashMap<>();
      net.reasonsLeftOut()
          .forEach((status, count) -> reasons.put(BalanceText.status(status), count));
      String detail = ", still saved: " + (reasons.size() == 1 ? "records " : "") + shares(reasons);
      parts.add(
          new Part(
              net.leftOut(), Words.number(net.leftOut()), "left out", detail, Part.Kind.LEFT_OUT));
    }
    if (net.lost() > 0) {
      String detail =
          " from "
              + Words.few(net.lostFrom(), 3)
              + (net.count(RecordTotals.Term.ABANDONED) == 0
                  ? ""
                  : "; %s were of an older history"
                      .formatted(Words.number(net.count(RecordTotals.Term.ABANDONED))));
      parts.add(
          new Part(net.lost(), upTo + Words.number(net.lost()), "lost", detail, Part.Kind.LOST));
    }
    if (net.untracked() > 0) {
      String detail = ": an earlier release may have saved and restored them";
      parts.add(
          new Part(
              net.untracked(),
              upTo + Words.number(net.untracked()),
              "not journalled",
              detail,
              Part.Kind.UNKNOWN));
    }
    return parts;
  }

  /** The only share needs no count. */
  private static String shares(Map<String, Long> counts) {
    counts.values().removeIf(count -> count == 0);
    List<String> shares = new ArrayList<>();
    counts.forEach(
        (what, count) -> shares.add(counts.size() == 1 ? what : Words.number(count) + " " + what));
    return String.join(", ", shares);
  }

  private String unknownCause() {
    return net.unread().isEmpty()
        ? ": a loss could not be counted"
        : ": the replicas on %s may have had more".formatted(Words.brokers(net.unread()));
  }

  /** Why fewer records were salvaged than the elections counted; empty if there is no such gap. */
  Optional<String> gap() {
    if (net.count(RecordTotals.Term.WITHOUT_RECORD) == 0) {
      return Optional.empty();
    }
    return Optional.of(
        "That count is of offsets. %s of them held no record, only transaction markers or gaps left by compaction."
            .formatted(Words.number(net.count(RecordTotals.Term.WITHOUT_RECORD))));
  }
}
