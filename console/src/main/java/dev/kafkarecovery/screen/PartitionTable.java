package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Decision.Kind;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.text.SituationText;
import dev.kafkarecovery.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rows of the main screen: a line for each group of partitions with one cause, and below it its
 * partitions where it is open. The cursor follows what it is on, whatever comes and goes.
 */
final class PartitionTable {
  /**
   * A line of the table.
   *
   * @param cause of the group
   * @param partition empty for the line of the group itself
   */
  record Row(Situation cause, Optional<TopicPartition> partition) {}

  /**
   * The partitions with one cause, and what they come to.
   *
   * @param leaders of all of them
   * @param loss if these leaders are elected
   * @param electable how many have somebody to elect
   * @param alarms how many got a leader in a way that somebody has to look at
   */
  record Group(
      List<Decision> decisions, Set<Integer> leaders, DataLoss loss, int electable, int alarms) {
    Kind kind() {
      return decisions.get(0).kind();
    }
  }

  private final Incident incident;

  /** All partitions by their cause. */
  private Map<Situation, List<Decision>> causes = Map.of();

  /** What the filter leaves of them. */
  private final Map<Situation, Group> groups = new HashMap<>();

  private final Set<Situation> open = new HashSet<>();
  private final Set<TopicPartition> selected = new HashSet<>();

  /** Groups of which every partition is selected. */
  private final Set<Situation> selectedGroups = new HashSet<>();

  private int selectedElectable;
  private List<Row> rows = List.of();
  private Optional<Row> cursor = Optional.empty();
  private int position;
  private String filter = "";

  PartitionTable(Incident incident) {
    this.incident = incident;
  }

  /** Takes in what changed in the incident. */
  void update() {
    causes =
        Stream.concat(
                incident.decisions().stream(), incident.ledAgain().stream().map(LedAgain::decision))
            .collect(Collectors.groupingBy(Situation::of));
    selected.removeIf(id -> incident.decision(id).isEmpty());
    show();
  }

  private void show() {
    groups.clear();
    causes.forEach(
        (cause, decisions) -> {
          List<Decision> matching = matching(cause, decisions);
          if (!matching.isEmpty()) {
            groups.put(cause, group(matching));
          }
        });
    countSelected();
    arrange();
  }

  private Group group(List<Decision> decisions) {
    Set<Integer> leaders = new HashSet<>();
    int electable = 0;
    int alarms = 0;
    for (Decision decision : decisions) {
      boolean led = decision.kind() == Kind.HAS_LEADER;
      OptionalInt leader = led ? decision.partition().leader() : incident.leader(decision);
      if (leader.isPresent()) {
        leaders.add(leader.getAsInt());
        electable += electable(decision.id()) ? 1 : 0;
      }
      alarms += led && incident.ledAgain(decision.id()).filter(LedAgain::alarm).isPresent() ? 1 : 0;
    }
    DataLoss loss = DataLoss.sum(decisions.stream().map(incident::loss).toList());
    return new Group(decisions, new TreeSet<>(leaders), loss, electable, alarms);
  }

  private void countSelected() {
    selectedGroups.clear();
    groups.forEach(
        (cause, group) -> {
          if (group.decisions().stream().allMatch(one -> selected.contains(one.id()))) {
            selectedGroups.add(cause);
          }
        });
    selectedElectable = (int) selected.stream().filter(this::electable).count();
  }

  private boolean electable(TopicPartition id) {
    return !incident.isBeingElected(id)
        && incident.decision(id).filter(one -> incident.leader(one).isPresent()).isPresent();
  }

  private static Duration timeLeft(Decision decision) {
    return decision.timeLeft().asOptional().orElse(Duration.ofDays(1));
  }

  private void arrange() {
    List<Row> all = new ArrayList<>();
    groups.entrySet().stream()
        .sorted(
            Comparator.comparing((Map.Entry<Situation, Group> one) -> one.getValue().kind())
                .thenComparing(one -> one.getKey().step() != Situation.Step.ELECT_WITHOUT_LOSS)
                .thenComparing(one -> timeLeft(one.getValue().decisions().get(0)))
                .thenComparing(one -> -one.getValue().decisions().size())
                .thenComparing(one -> one.getValue().decisions().get(0).id()))
        .forEach(
            one -> {
              Situation cause = one.getKey();
              all.add(new Row(cause, Optional.empty()));
              if (isOpen(cause)) {
                List<Decision> decisions = one.getValue().decisions();
                decisions.forEach(each -> all.add(new Row(cause, Optional.of(each.id()))));
              }
            });
    rows = all;
    int found = cursor.map(rows::indexOf).orElse(-1);
    if (found < 0) {
      // Its group was closed, or the partition has left it.
      found = cursor.map(row -> rows.indexOf(new Row(row.cause(), Optional.empty()))).orElse(-1);
    }
    move(found >= 0 ? found - position : 0);
  }

  /** Every word must be in what the row shows, or in the partition's state. */
  private List<Decision> matching(Situation cause, List<Decision> decisions) {
    Decision first = decisions.get(0);
    String state = first.kind() == Kind.HAS_LEADER ? "" : " offline";
    String common =
        lower(
            SituationText.cause(cause)
                + " "
                + SituationText.nextStep(cause, first.timeLeft())
                + state);
    List<String> words =
        Stream.of(filter.split(" ", -1)).filter(word -> !common.contains(word)).toList();
    return words.isEmpty()
        ? decisions
        : decisions.stream().filter(one -> matches(one, words)).toList();
  }

  private boolean matches(Decision decision, List<String> words) {
    String name = lower(decision.id().toString());
    for (String word : words) {
      boolean failed = "failed".contains(word) && incident.failure(decision.id()).isPresent();
      if (!failed && !name.contains(word)) {
        return false;
      }
    }
    return true;
  }

  private static String lower(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  /** Columns that the largest group's count takes. */
  int countWidth() {
    return groups.values().stream()
        .mapToInt(group -> Words.number(group.decisions().size()).length())
        .max()
        .orElse(1);
  }

  String filter() {
    return filter;
  }

  void filter(String words) {
    filter = lower(words.strip());
    show();
  }

  List<Row> rows() {
    return rows;
  }

  /** A group that {@link #rows} names. */
  Group group(Situation cause) {
    return Optional.ofNullable(groups.get(cause)).orElseThrow();
  }

  /**
   * The first partition of a group, with its latest time left. If it has left the group since the
   * last update, it is taken as it was: what is said of it must hold for the others.
   */
  Decision example(Situation cause) {
    Decision first = group(cause).decisions().get(0);
    return incident.shown(first.id()).filter(now -> Situation.of(now).equals(cause)).orElse(first);
  }

  boolean isOpen(Situation cause) {
    return open.contains(cause) || (!filter.isEmpty() && groups.size() == 1);
  }

  void toggleOpen() {
    cursor.ifPresent(
        row -> {
          if (!open.remove(row.cause())) {
            open.add(row.cause());
          } else {
            cursor = Optional.of(new Row(row.cause(), Optional.empty()));
          }
          arrange();
        });
  }

  /** The row under the cursor; empty in an empty table. */
  Optional<Row> cursor() {
    return cursor;
  }

  int position() {
    return position;
  }

  void move(int by) {
    position = Math.max(0, Math.min(rows.size() - 1, position + by));
    cursor = rows.isEmpty() ? Optional.empty() : Optional.of(rows.get(position));
  }

  /** The offline partitions of the row under the cursor. */
  List<TopicPartition> underCursor() {
    return belowCursor().filter(this::offline).toList();
  }

  private Stream<TopicPartition> belowCursor() {
    return cursor.stream()
        .flatMap(row -> row.partition().map(Stream::of).orElseGet(() -> ids(row.cause())));
  }

  private boolean offline(TopicPartition id) {
    return incident.decision(id).isPresent();
  }

  private Stream<TopicPartition> ids(Situation cause) {
    return group(cause).decisions().stream().map(Decision::id);
  }

  boolean isSelected(TopicPartition id) {
    return selected.contains(id);
  }

  boolean isSelected(Situation cause) {
    return selectedGroups.contains(cause);
  }

  /** How many are selected, also of those that the filter hides. */
  int selected() {
    return selected.size();
  }

  void select(Collection<TopicPartition> ids) {
    selected.addAll(ids);
    countSelected();
  }

  void selectNothing() {
    selected.clear();
    countSelected();
  }

  /** Selects what is under the cursor, or takes it out if all of it is selected. */
  void toggleSelected() {
    List<TopicPartition> ids = underCursor();
    if (!ids.isEmpty() && selected.containsAll(ids)) {
      selected.removeAll(Set.copyOf(ids));
    } else {
      selected.addAll(ids);
    }
    countSelected();
  }

  /** What an action is about: the selected partitions, else those under the cursor. */
  Collection<TopicPartition> targets() {
    return selected.isEmpty() ? underCursor() : selected.stream().filter(this::offline).toList();
  }

  /** Whether there are any {@link #targets}. */
  boolean hasTargets() {
    return selected.isEmpty()
        ? belowCursor().anyMatch(this::offline)
        : selected.stream().anyMatch(this::offline);
  }

  /** Whether any of {@link #targets} has lost all its replicas. */
  boolean anyAllLost() {
    return selected.isEmpty()
        ? cursor.filter(row -> group(row.cause()).decisions().get(0).allLost()).isPresent()
        : selected.stream()
            .anyMatch(id -> incident.decision(id).filter(Decision::allLost).isPresent());
  }

  /** How many of {@link #targets} have somebody to elect. */
  int electable() {
    if (!selected.isEmpty()) {
      return selectedElectable;
    }
    return cursor
        .map(
            row ->
                row.partition()
                    .map(id -> electable(id) ? 1 : 0)
                    .orElseGet(() -> group(row.cause()).electable()))
        .orElse(0);
  }

  /** The row of each group that the filter leaves, in no order. */
  Stream<Row> groupRows() {
    return groups.keySet().stream().map(cause -> new Row(cause, Optional.empty()));
  }
}
