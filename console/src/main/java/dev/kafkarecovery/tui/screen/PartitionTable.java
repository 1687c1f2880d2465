package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rows of the main screen: the partitions in groups, which open as far as the window allows.
 * The cursor follows what it is on, whatever comes and goes.
 */
final class PartitionTable {
  /** How the offline partitions are grouped. */
  enum View {
    CAUSE,
    TOPIC,
    NONE
  }

  private final ConsoleState state;
  private final Selection selection;
  private final WaitOrElectCells waitOrElect;

  /** The groups that the operator opened or closed. The others share the room that is left. */
  private final Map<PartitionGroup.Key, Boolean> opened = new HashMap<>();

  private PartitionIndex index;
  private List<PartitionGroup> groups = List.of();
  private TableRows rows = new TableRows(0);
  private View view = View.CAUSE;
  private PartitionIndex.Order order = PartitionIndex.Order.NAME;
  private String filter = "";
  private Optional<TableRows.Row> cursor = Optional.empty();
  private int position;
  private int lines;
  private boolean anyOffline;
  private boolean comparesWaiting;

  /** Kept while partitions stay offline, so that the columns stay where they are. */
  private PartitionIndex.Extent extent;

  /**
   * @param saves whether an election saves the records that it truncates
   */
  PartitionTable(ConsoleState state, BooleanSupplier saves) {
    waitOrElect = new WaitOrElectCells(state, saves);
    this.state = state;
    index = new PartitionIndex(state);
    selection = new Selection(index);
    extent = index.extent();
  }

  /** Takes in what changed in the incident. */
  void update() {
    boolean newOutage = index.profiles().stream().noneMatch(PartitionIndex.Profile::offline);
    index = new PartitionIndex(state);
    selection.moveTo(index);
    if (newOutage) {
      extent = index.extent();
    }
    regroup();
  }

  /** Unfolds the failed rows, with the cursor on the first; false if there is none. */
  boolean showFailures() {
    view = View.CAUSE;
    order = PartitionIndex.Order.NAME;
    filter = "";
    opened.keySet().removeIf(PartitionGroup.Key::alarming);
    restart();
    for (int i = 0; i < groups.size(); i++) {
      if (groups.get(i).key().alarming()) {
        moveTo(rows.indexOf(i, 0));
        return true;
      }
    }
    return false;
  }

  PartitionIndex.Extent extent() {
    return extent;
  }

  List<Column> columns() {
    return comparesWaiting ? waitOrElect.columns(order) : TableColumns.of(order, extent);
  }

  /** Whether each topic has one row, with the outcomes of waiting and of electing. */
  boolean comparesWaiting() {
    return comparesWaiting;
  }

  void showTopics() {
    if (!comparesWaiting) {
      view = View.TOPIC;
      restart();
    } else if (cursor.filter(row -> row.group().key().online()).isPresent()) {
      moveTo(0);
    }
  }

  PartitionIndex.Order order() {
    return order;
  }

  void nextView() {
    view =
        switch (view) {
          case CAUSE -> View.TOPIC;
          case TOPIC -> View.NONE;
          case NONE -> View.CAUSE;
        };
    restart();
  }

  void nextOrder() {
    order =
        switch (order) {
          case NAME -> PartitionIndex.Order.LOSS;
          case LOSS -> PartitionIndex.Order.SIZE;
          case SIZE -> PartitionIndex.Order.NAME;
        };
    restart();
  }

  private void restart() {
    cursor = Optional.empty();
    position = 0;

    regroup();
  }

  String filter() {
    return filter;
  }

  void filter(String words) {
    filter = words.strip().toLowerCase(Locale.ROOT);
    regroup();
  }

  private void regroup() {
    anyOffline = index.profiles().stream().anyMatch(PartitionIndex.Profile::offline);
    comparesWaiting =
        view == View.TOPIC
            && anyOffline
            && state.recovery().values().stream().anyMatch(BrokerRecovery::comingBack);
    groups = group(view, index.matching(filter, order));
    if (order != PartitionIndex.Order.NAME) {
      groups.sort(
          Comparator.comparingLong(group ->
              group.key().online()
                  ? 1
                  : order == PartitionIndex.Order.LOSS ? -group.truncated() : -group.size()));
    }
    arrange();
  }

  private List<PartitionGroup> group(View view, List<PartitionIndex.Entry> entries) {
    List<PartitionIndex.Profile> profiles = index.profiles();
    Map<PartitionGroup.Key, PartitionGroup> shared = new HashMap<>();
    PartitionGroup[] byProfile = new PartitionGroup[profiles.size()];
    for (int id = 0; id < byProfile.length; id++) {
      PartitionIndex.Profile profile = profiles.get(id);
      if (view != View.TOPIC || !profile.offline()) {
        byProfile[id] =
            shared.computeIfAbsent(
                view == View.NONE && profile.offline()
                    ? PartitionGroup.Key.ALL
                    : PartitionGroup.Key.of(profile),
                key -> new PartitionGroup(key, profiles));
      }
    }
    PartitionGroup[] byTopic = new PartitionGroup[view == View.TOPIC ? index.topics().size() : 0];
    for (PartitionIndex.Entry entry : entries) {
      PartitionGroup group = byProfile[entry.profile];
      if (group == null) {
        if (byTopic[entry.topic] == null) {
          byTopic[entry.topic] =
              new PartitionGroup(
                  new PartitionGroup.Key(index.topics().get(entry.topic), /* online= */ false),
                  profiles);
        }
        group = byTopic[entry.topic];
      }
      group.add(entry);
    }
    List<PartitionGroup> all =
        new ArrayList<>(Stream.of(byTopic).filter(Objects::nonNull).toList());
    shared.values().stream()
        .filter(group -> !group.entries().isEmpty())
        .sorted(PartitionTable::byUrgency)
        .forEach(all::add);
    return all;
  }

  private static int byUrgency(PartitionGroup partitionGroup, PartitionGroup other) {
    Function<PartitionGroup, Decision> first = group -> group.entries().get(0).decision;
    return Comparator.comparing(
            (PartitionGroup group) -> !group.key().equals(PartitionGroup.Key.FAILED))
        .thenComparing(group -> group.key().online())
        .thenComparing(group -> !group.key().alarming())
        .thenComparing(group -> OfflineCase.of(first.apply(group)).step())
        .thenComparing(
            group -> first.apply(group).timeLeft().asOptional().orElse(Duration.ofDays(1)))
        .thenComparingInt(group -> -group.entries().size())
        .thenComparing(group -> first.apply(group).id())
        .compare(partitionGroup, other);
  }

  /** Lets the groups share so many lines. */
  void fit(int available) {
    if (available != lines) {
      lines = available;
      arrange();
    }
  }

  /** The rows that a page key moves by. */
  int page() {
    return Math.max(1, lines - 1);
  }

  private void arrange() {
    int at = cursor.map(this::groupOf).orElse(-1);
    int place = at < 0 ? -1 : place(cursor.orElseThrow(), groups.get(at));
    Previews previews = new Previews(groups, this::state);
    previews.share(lines, view != View.NONE);
    previews.fill(lines, at, place >= 0);
    int[] shown = previews.shown();
    rows = new TableRows(groups.size());
    for (int i = 0; i < shown.length; i++) {
      // The partition under the cursor does not leave its preview.
      boolean kept =
          i == at
              && place >= shown[i]
              && cursor.orElseThrow().entry().isPresent()
              && state(groups.get(i)).isEmpty();
      rows.add(groups.get(i), kept ? place + 1 : shown[i]);
    }
    moveTo(at < 0 ? position : rows.indexOf(at, place));
  }

  private int groupWith(PartitionGroup.Key key) {
    for (int i = 0; i < groups.size(); i++) {
      if (groups.get(i).key().equals(key)) {
        return i;
      }
    }
    return -1;
  }

  /** The group that now has the row's partition, or else the row's group. */
  private int groupOf(TableRows.Row row) {
    int same = groupWith(row.group().key());
    if (view != View.CAUSE
        || row.entry().isEmpty()
        || (same >= 0 && place(row, groups.get(same)) >= 0)) {
      return same;
    }

    return IntStream.range(0, groups.size())
        .filter(i -> !groups.get(i).key().online() && place(row, groups.get(i)) >= 0)
        .findFirst()
        .orElse(same);
  }

  /** Where in this group the row's partition is; negative for its heading. */
  private static int place(TableRows.Row row, PartitionGroup group) {
    if (row.entry().isEmpty()) {
      return row.heading() ? -1 : row.group().entries().size() - row.more();
    }
    TopicPartition id = row.entry().get().decision.id();
    for (int i = 0; i < group.entries().size(); i++) {
      if (group.entries().get(i).decision.id().equals(id)) {
        return i;
      }
    }
    return -1;
  }

  /** Whether a group is open or closed; empty if it shows as much as fits. */
  private Optional<Boolean> state(PartitionGroup group) {
    Boolean chosen = opened.isEmpty() ? null : opened.get(group.key());
    if (group.key().equals(PartitionGroup.Key.ALL) || (!filter.isEmpty() && groups.size() == 1)) {
      return Optional.of(true);
    }
    if (chosen == null && (group.key().alarming() || !anyOffline)) {
      return Optional.of(true);
    }
    boolean folded = group.key().online() || comparesWaiting;
    return chosen == null && folded ? Optional.of(false) : Optional.ofNullable(chosen);
  }

  List<TableRows.Row> rows() {
    return rows;
  }

  List<PartitionGroup> groups() {
    return groups;
  }

  /** Whether the group of the row at this index shows any partition. */
  boolean isOpen(int row) {
    return rows.shown(row) > 0;
  }

  /** Shows all of the group under the cursor, or nothing of it if all is shown. */
  void toggleOpen() {
    cursor.ifPresent(row -> {
      opened.put(row.group().key(), rows.shown(position) < row.group().entries().size());
      arrange();
    });
  }

  /** The row under the cursor; empty in an empty table. */
  Optional<TableRows.Row> cursor() {
    return cursor;
  }

  int position() {
    return position;
  }

  void move(int by) {

    moveTo(position + by);
  }

  private void moveTo(int row) {
    position = Math.max(0, Math.min(rows.size() - 1, row));
    cursor = rows.isEmpty() ? Optional.empty() : Optional.of(rows.get(position));
  }

  /** The partitions of the row under the cursor. */
  List<PartitionIndex.Entry> underCursor() {
    return cursor
        .map(row -> row.entry().map(List::of).orElse(row.group().entries()))
        .orElse(List.of());
  }

  Selection selection() {
    return selection;
  }

  /** Selects what is under the cursor, or takes it out if all of it is selected. */
  void toggleSelected() {
    if (cursor.isPresent() && !cursor.get().group().key().online()) {
      boolean all = underCursor().stream().allMatch(entry -> entry.selected);
      cursor.get().group().selected(selection.set(underCursor(), !all));
    }
  }

  /** Selects all that the filter leaves, or takes it out if all of it is selected. */
  void toggleAll() {
    List<PartitionGroup> offline = groups.stream().filter(group -> !group.key().online()).toList();
    boolean wanted = !offline.stream().allMatch(PartitionGroup::selected);
    offline.forEach(group -> group.selected(selection.set(group.entries(), wanted)));
  }

  /** Selects these partitions and no others. */
  void select(Collection<TopicPartition> ids) {
    selection.replace(ids);
    regroup();
  }

  /** What an action is about: the selected partitions, else those under the cursor. */
  Stream<Decision> targets() {
    return (selection.count() == 0 ? underCursor().stream() : selection.entries())
        .flatMap(entry -> state.decision(entry.decision.id()).stream());
  }

  /** Whether there are any {@link #targets}. */
  boolean hasTargets() {
    return count(PartitionIndex.Profile::offline) > 0 && targets().findAny().isPresent();
  }

  /** How many of {@link #targets} are of this kind. */
  int count(Predicate<PartitionIndex.Profile> wanted) {
    if (selection.count() > 0) {
      return selection.count(wanted);
    }
    return cursor
        .map(row ->
            row.entry()
                .map(entry -> wanted.test(index.profiles().get(entry.profile)) ? 1 : 0)
                .orElseGet(() -> row.group().count(wanted)))
        .orElse(0);
  }
}
