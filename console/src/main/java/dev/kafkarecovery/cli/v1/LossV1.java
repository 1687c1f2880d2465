package dev.kafkarecovery.cli.v1;

import dev.kafkarecovery.cli.v1.LogsV1.Extent;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.DataLoss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The loss as version 1 defines it: each offset that a readable log holds and none holds after the
 * election, abandoned ones included. Where a cut is unknown, the log ends give a lower bound.
 */
final class LossV1 {
  private record Cut(Extent log, long from) {}

  private record Span(long from, long to) {}

  private final PartitionState state;
  private final LogsV1 logs;
  private final int pick;
  private final Optional<Extent> elected;
  private final List<Extent> others = new ArrayList<>();
  private final List<Cut> cuts = new ArrayList<>();
  private final Set<Integer> unread = new TreeSet<>();

  LossV1(PartitionState state, int pick, LogsV1 logs) {
    this.state = state;
    this.logs = logs;
    this.pick = pick;
    elected = state.replica(pick).flatMap(replica -> logs.extent(state.id(), replica));
    for (Replica replica : state.replicas()) {
      if (replica.broker() != pick) {
        logs.extent(state.id(), replica)
            .ifPresentOrElse(others::add, () -> unread.add(replica.broker()));
      }
    }
    others.sort(Comparator.comparingInt(Extent::broker));
    elected.ifPresent(leader ->
        others.forEach(
            log -> logs.cut(state, leader, log).ifPresent(from -> cuts.add(new Cut(log, from)))));
  }

  /**
   * Returns the fields.
   *
   * @param current today's count, which also knows of damaged and lost disks
   */
  FieldsV1 fields(DataLoss current) {
    long committed = distinct(this::committedEnd).orElseGet(() -> largest(this::committedEnd));
    boolean allCut = cuts.size() == others.size();
    if (state.inSync(pick)) {
      long proven = Math.max(committed, beyondElected(this::committedEnd));
      return fields(proven, proven, allCut || proven == 0, Set.of(), Set.of());
    }
    Set<Integer> above = new TreeSet<>(unread);
    above.retainAll(mayHaveBeenInSync());
    above.addAll(current.gone());
    current.unseen().stream().filter(this::lostRecords).forEach(above::add);
    Set<Integer> unseen = new TreeSet<>(unread);
    unseen.addAll(above);
    OptionalLong all = allCut && elected.isPresent() ? distinct(Extent::end) : OptionalLong.empty();
    long atLeast = all.orElseGet(() -> Math.max(largest(Extent::end), beyondElected(Extent::end)));
    return fields(Math.max(committed, atLeast), committed, all.isPresent(), unseen, above);
  }

  private static FieldsV1 fields(
      long atLeast, long committed, boolean counted, Set<Integer> unseen, Set<Integer> above) {
    boolean exact = counted && above.isEmpty() && (atLeast > 0 || unseen.isEmpty());
    Observed<Long> known =
        FieldsV1.known(
            Optional.of(atLeast).filter(count -> exact || count > 0),
            "not all logs could be read and compared");
    return new FieldsV1()
        .observed("atLeast", known)
        .observed("committed", known.map(any -> committed))
        .put("exact", exact)
        .put("unseen", unseen)
        .put("unknownAbove", above);
  }

  /** Of a replica that today's count distrusts: whether it was read, and found incomplete. */
  private boolean lostRecords(int broker) {
    Observed<?> log = state.replica(broker).orElseThrow().log();
    return log.isKnown() || log.isUnknown(Reason.NO_REPLICA);
  }

  private List<Integer> mayHaveBeenInSync() {
    List<Integer> named =
        Stream.of(state.isr(), state.elr().asOptional().orElse(List.of()), state.lastKnownElr())
            .flatMap(List::stream)
            .toList();
    return named.isEmpty() ? state.assignment() : named;
  }

  /** All that the last in-sync replica holds may have been acknowledged. */
  private long committedEnd(Extent log) {
    return state.lastInSync().equals(List.of(log.broker()))
        ? log.end()
        : Math.min(log.end(), log.highWatermark());
  }

  private long beyondElected(ToLongFunction<Extent> end) {
    long highest = others.stream().mapToLong(end).max().orElse(0);
    return elected.map(leader -> Math.max(0, highest - leader.end())).orElse(0L);
  }

  private long largest(ToLongFunction<Extent> end) {
    return cuts.stream()
        .mapToLong(cut -> end.applyAsLong(cut.log()) - cut.from())
        .reduce(0, Math::max);
  }

  /** Counts offsets that several logs lose once; empty if it is unknown which they share. */
  private OptionalLong distinct(ToLongFunction<Extent> end) {
    List<Cut> losing =
        cuts.stream().filter(cut -> end.applyAsLong(cut.log()) > cut.from()).toList();
    long total = 0;
    for (int i = 0; i < losing.size(); i++) {
      Cut cut = losing.get(i);
      List<Span> counted = new ArrayList<>();
      for (Cut before : losing.subList(0, i)) {
        OptionalLong shared = logs.cut(state, before.log(), cut.log());
        if (shared.isEmpty()) {
          return shared;
        }
        counted.add(
            new Span(before.from(), Math.min(shared.getAsLong(), end.applyAsLong(before.log()))));
      }
      total += outside(counted, cut.from(), end.applyAsLong(cut.log()));
    }
    return OptionalLong.of(total);
  }

  private static long outside(List<Span> spans, long from, long to) {
    spans.sort(Comparator.comparingLong(Span::from));
    long count = 0;
    long at = from;
    for (Span span : spans) {
      if (span.from() < span.to()) {
        count += Math.max(0, Math.min(span.from(), to) - at);
        at = Math.max(at, span.to());
      }
    }
    return count + Math.max(0, to - at);
  }
}
