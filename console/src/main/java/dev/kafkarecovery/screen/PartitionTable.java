package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.presenter.LedAgain;
import dev.kafkarecovery.text.Words;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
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

  private final Incident incident;

  /** All partitions by their cause. */
  private final Map<Situation, GroupIndex> causes = new HashMap<>();

  /** What the filter leaves of them. */
  private final Map<Situation, PartitionGroup> groups = new HashMap<>();

  private final Set<Situation> open = new HashSet<>();
  private final Set<TopicPartition> selected = new HashSet<>();

  /** Causes of which every partition is selected, whatever the filter. */
  private final Set<Situation> selectedCauses = new HashSet<>();

  /** The same for what the filter leaves of the others, worked out when a row is drawn. */
  private final Map<Situation, Boolean> selectedGroups = new HashMap<>();

  private int selectedElectable;
  private List<Row> rows = List.of();
  private Optional<Row> cursor = Optional.empty();
  private int position;
  private int countWidth = 1;
  private String filter = "";

  PartitionTable(Incident incident) {
    this.incident = incident;
  }

  /** Takes in what changed in the incident. */
  void update() {
    causes.clear();
    Stream.concat(
            incident.decisions().stream(), incident.ledAgain().stream().map(LedAgain::decision))
        .collect(Collectors.groupingBy(Situation::of))
        .forEach(
            (cause, decisions) -> causes.put(cause, new GroupIndex(incident, cause, decisions)));
    selected.removeIf(id -> incident.decision(id).isEmpty());
    countSelected();
    show();
  }

  private void show() {
    groups.clear();
    causes.forEach(
        (cause, index) -> {
          PartitionGroup matching = index.matching(filter);
          if (!matching.decisions().isEmpty()) {
            groups.put(cause, matching);
          }
        });
    countWidth =
        Words.number(
                groups.values().stream()
                    .mapToInt(group -> group.decisions().size())
                    .max()
                    .orElse(0))
            .length();
    selectedGroups.clear();
    arrange();
  }

  private void countSelected() {
    selectedGroups.clear();
    selectedCauses.clear();
    causes.keySet().forEach(this::checkSelected);
    selectedElectable = (int) selected.stream().filter(this::electable).count();
  }

  private void checkSelected(Situation cause) {
    selectedGroups.remove(cause);
    if (allSelected(Objects.requireNonNull(causes.get(cause)).all())) {
      selectedCauses.add(cause);
    } else {
      selectedCauses.remove(cause);
    }
  }

  private boolean allSelected(PartitionGroup group) {
    return selected.size() >= group.decisions().size()
        && group.decisions().stream().allMatch(one -> selected.contains(one.id()));
  }

  private boolean electable(TopicPartition id) {
    return incident.decision(id).filter(incident::electable).isPresent();
  }

  private static Duration timeLeft(Decision decision) {
    return decision.timeLeft().asOptional().orElse(Duration.ofDays(1));
  }

  private void arrange() {
    TableRows all = new TableRows();
    groups.entrySet().stream()
        .sorted(
            Comparator.comparing(
                    (Map.Entry<Situation, PartitionGroup> one) -> one.getValue().kind())
                .thenComparing(one -> one.getKey().step() != Situation.Step.ELECT_WITHOUT_LOSS)
                .thenComparing(one -> timeLeft(one.getValue().decisions().get(0)))
                .thenComparing(one -> -one.getValue().decisions().size())
                .thenComparing(one -> one.getValue().decisions().get(0).id()))
        .forEach(
            one ->
                all.addGroup(
                    one.getKey(), isOpen(one.getKey()) ? one.getValue().decisions() : List.of()));
    rows = all;
    move(cursor.flatMap(all::locate).orElse(position) - position);
  }

  /** Columns that the largest group's count takes. */
  int countWidth() {
    return countWidth;
  }

  String filter() {
    return filter;
  }

  void filter(String words) {
    filter = words.strip().toLowerCase(Locale.ROOT);
    show();
  }

  List<Row> rows() {
    return rows;
  }

  /** A group that {@link #rows} names. */
  PartitionGroup group(Situation cause) {
    return Optional.ofNullable(groups.get(cause)).orElseThrow();
  }

  /**
   * The first partition of a group, with its latest time left. If it has left the group since the
   * last update, it is taken as it was: what is said of it must hold for the others.
   */
  Decision example(Situation cause) {
    Decision first = group(cause).decisions().get(0);
    return incident
        .shown(first.id())
        .filter(now -> now.equals(first) || Situation.of(now).equals(cause))
        .orElse(first);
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
    return selectedCauses.contains(cause)
        || selectedGroups.computeIfAbsent(cause, any -> allSelected(group(cause)));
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
    boolean remove = selected.containsAll(ids);
    for (TopicPartition id : ids) {
      boolean changed = remove ? selected.remove(id) : selected.add(id);
      if (changed && electable(id)) {
        selectedElectable += remove ? -1 : 1;
      }
    }
    cursor.map(Row::cause).ifPresent(this::checkSelected);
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
