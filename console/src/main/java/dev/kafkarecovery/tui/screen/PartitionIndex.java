package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.text.partitions.OfflineCaseText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.presenter.RecoveredPartition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The partitions of the table with what filtering, sorting and totalling need of them. It is built
 * once for each change of the incident, so that a key costs one pass over plain fields.
 */
final class PartitionIndex {
  /** How the partitions are ordered. Loss and size put the largest first. */
  enum Order {
    NAME,
    LOSS,
    SIZE
  }

  /** The state of a partition's last election from here. */
  enum Failure {
    NONE,
    PRESENT,
    PAST
  }

  /**
   * What many partitions have in common, so that totals visit it once.
   *
   * @param uncertainty the loss without its counts
   * @param stuck whether the designated leader cannot lead
   * @param alarm whether it got a leader in a way that the operator has to check
   */
  record Profile(
      OfflineCase cause,
      OptionalInt leader,
      DataLoss uncertainty,
      boolean electable,
      boolean stuck,
      Failure failure,
      boolean alarm) {
    boolean offline() {
      return cause.kind() != Decision.Kind.HAS_LEADER;
    }
  }

  /** A partition. */
  static final class Entry {
    final Decision decision;
    final int profile;
    final int topic;
    final String number;
    final long lost;
    final long abandoned;

    /** Of its largest replica; negative if unknown. */
    final long size;

    boolean selected;

    private Entry(Decision decision, int profile, int topic, String number, DataLoss loss) {
      this.decision = decision;
      this.profile = profile;
      this.topic = topic;
      this.number = number;
      lost = loss.lost().orElse(0);
      abandoned = loss.abandoned();
      size = size(decision.partition());
    }
  }

  /** The bits of a sort key that hold the partition's place by name. */
  private static final int PLACE_BITS = 22;

  private final List<Profile> profiles = new ArrayList<>();

  private final List<String> topics = new ArrayList<>();
  private final Map<Order, Entry[]> orders = new EnumMap<>(Order.class);
  private final Entry[] byName;
  private final String[] prefixes;

  PartitionIndex(ConsoleState state) {
    Map<List<Object>, Integer> profileIds = new HashMap<>();
    Map<String, Integer> topicIds = new HashMap<>();
    Map<Integer, String> numbers = new HashMap<>();
    byName =
        Stream.concat(
                state.decisions().stream(),
                state.elections().recovered().stream().map(RecoveredPartition::decision))
            .map(decision -> {
              DataLoss loss = state.loss(decision);
              int topic =
                  topicIds.computeIfAbsent(
                      decision.id().topic(),
                      name -> {
                        topics.add(name);
                        return topics.size() - 1;
                      });
              return new Entry(
                  decision,
                  profile(state, decision, loss, profileIds),
                  topic,
                  numbers.computeIfAbsent(decision.id().partition(), String::valueOf),
                  loss);
            })
            .toArray(Entry[]::new);
    prefixes =
        topics.stream().map(topic -> topic.toLowerCase(Locale.ROOT) + "-").toArray(String[]::new);
    orders.put(Order.NAME, byName);
  }

  private int profile(
      ConsoleState state, Decision decision, DataLoss loss, Map<List<Object>, Integer> ids) {
    boolean led = decision.kind() == Decision.Kind.HAS_LEADER;
    OfflineCase cause = OfflineCase.of(decision);
    OptionalInt leader = led ? decision.partition().leader() : state.leader(decision);
    boolean electable = !led && state.electable(decision);
    boolean stuck = !led && !electable && state.blocker(decision).isPresent();
    Failure failure =
        led
            ? Failure.NONE
            : state
                .elections()
                .failure(decision.id())
                .map(result -> state.isPast(result, decision) ? Failure.PAST : Failure.PRESENT)
                .orElse(Failure.NONE);
    boolean alarm =
        led
            && state
                .elections()
                .recovered(decision.id())
                .filter(RecoveredPartition::alarm)
                .isPresent();

    // A list is hashed much faster than a record.
    return ids.computeIfAbsent(
        List.of(
            cause,
            leader,
            loss.unseen(),
            loss.gone(),
            loss.lost().isPresent(),
            loss.upperBound(),
            electable,
            stuck,
            failure,
            alarm),
        any -> {
          profiles.add(
              new Profile(
                  cause,
                  leader,
                  new DataLoss(
                      loss.lost().isPresent() ? OptionalLong.of(0) : OptionalLong.empty(),
                      0,
                      0,
                      0,
                      loss.unseen(),
                      loss.gone(),
                      loss.upperBound()),
                  electable,
                  stuck,
                  failure,
                  alarm));

          return profiles.size() - 1;
        });
  }

  static long size(PartitionState partition) {
    long size = -1;
    for (Replica replica : partition.replicas()) {
      size =
          replica.storage().isPresent()
              ? Math.max(size, replica.storage().get().sizeBytes())
              : size;
    }
    return size;
  }

  /** The longest name, the most replicas beside a new leader, and the highest ID and offset. */
  record Extent(int name, int others, int broker, long logEnd) {}

  Extent extent() {
    int name = 0;
    int others = 0;
    int broker = 0;
    long logEnd = 0;
    for (Entry entry : byName) {
      List<Replica> replicas = entry.decision.partition().replicas();
      name = Math.max(name, prefixes[entry.topic].length() + entry.number.length());
      others = Math.max(others, replicas.size() - (entry.decision.leader().isPresent() ? 1 : 0));
      for (Replica replica : replicas) {
        broker = Math.max(broker, replica.broker());
        logEnd = Math.max(logEnd, replica.latestLog().map(ReplicaLog::endOffset).orElse(0L));
      }
    }
    return new Extent(name, others, broker, logEnd);
  }

  List<Profile> profiles() {
    return profiles;
  }

  List<String> topics() {
    return topics;
  }

  List<Entry> all() {
    return Arrays.asList(byName);
  }

  /**
   * The partitions whose name, cause, next step or state contains every word of a lower-case
   * filter.
   */
  List<Entry> matching(String filter, Order order) {
    Entry[] ordered = orders.computeIfAbsent(order, this::sorted);
    List<Entry> found = Arrays.asList(ordered);
    for (String word : filter.split(" ", -1)) {
      found = word.isEmpty() ? found : matching(word, found);
    }
    return found;
  }

  private List<Entry> matching(String word, List<Entry> entries) {
    // Only the digits at the end of a word can match a partition number.
    int split = word.length();
    while (split > 0 && Character.isDigit(word.charAt(split - 1))) {
      split--;
    }
    String head = word.substring(0, split);
    String digits = word.substring(split);
    BitSet byProfile = where(profiles.size(), i -> words(i).contains(word));
    BitSet byTopic = where(prefixes.length, i -> prefixes[i].contains(word));
    BitSet byNumber = where(prefixes.length, i -> !digits.isEmpty() && prefixes[i].endsWith(head));
    List<Entry> found = new ArrayList<>();
    for (Entry entry : entries) {
      if (byProfile.get(entry.profile)
          || byTopic.get(entry.topic)
          || (byNumber.get(entry.topic)
              && (head.isEmpty()
                  ? entry.number.contains(digits)
                  : entry.number.startsWith(digits)))) {
        found.add(entry);
      }
    }
    return found;
  }

  private String words(int id) {
    Profile profile = profiles.get(id);
    return (OfflineCaseText.cause(profile.cause())
            + " "
            + OfflineCaseText.nextStep(profile.cause(), Map.of())
            + (profile.offline() ? " offline" : "")
            + (profile.failure() == Failure.NONE ? "" : " failed")
            + (profile.stuck() ? " cannot lead" : ""))
        .toLowerCase(Locale.ROOT);
  }

  private static BitSet where(int count, IntPredicate test) {
    BitSet set = new BitSet(count);
    IntStream.range(0, count).filter(test).forEach(set::set);
    return set;
  }

  /** Sorts numbers instead of objects. An unknown loss comes before the same counted one. */
  private Entry[] sorted(Order order) {
    long most = Long.MAX_VALUE >> PLACE_BITS;
    BitSet doubtful = where(profiles.size(), i -> !profiles.get(i).uncertainty().none());
    long[] keys = new long[byName.length];
    for (int place = 0; place < keys.length; place++) {
      Entry entry = byName[place];
      long value =
          order == Order.SIZE
              ? (entry.size + 1) / 2
              : 2 * Math.min(entry.lost + entry.abandoned, most / 2)
                  + (doubtful.get(entry.profile) ? 1 : 0);
      keys[place] = (most - Math.min(most, value)) << PLACE_BITS | place;
    }
    Arrays.sort(keys);
    return Arrays.stream(keys)
        .mapToObj(key -> byName[(int) (key & ((1 << PLACE_BITS) - 1))])
        .toArray(Entry[]::new);
  }
}
