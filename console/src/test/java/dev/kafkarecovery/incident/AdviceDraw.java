package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDamage.Effect;
import dev.kafkarecovery.incident.AdviceFolder.Loss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.common.TopicPartition;

/**
 * All that a seed decides about an incident of {@link RandomAdviceIT}. Ten consecutive seeds have
 * the same kind of cluster, and five the same directories, so that they can share them.
 *
 * @param damage in the order in which it is done
 */
record AdviceDraw(
    long seed,
    Quorum quorum,
    Layout layout,
    Access access,
    AdviceStops stops,
    List<AdviceTopic> topics,
    Set<Condition> conditions,
    List<Harm> damage,
    List<OddLog> oddLogs,
    AdviceLimits limits,
    Optional<AdviceSecondOutage.Plan> secondOutage) {

  private static final int SEEDS_PER_CLUSTER = 10;
  private static final int SEEDS_PER_LAYOUT = 5;
  private static final List<Integer> KINDS_OF_DAMAGE = List.of(0, 0, 1, 1, 1, 2);
  private static final List<Quorum> CLUSTERS =
      List.of(
          Quorum.CONTROLLER,
          Quorum.ZOOKEEPER,
          Quorum.DYNAMIC_VOTERS,
          Quorum.CONTROLLER,
          Quorum.ZOOKEEPER,
          Quorum.STATIC_VOTERS);
  private static final List<Layout> LAYOUTS =
      List.of(
          new Layout(false, true),
          new Layout(true, false),
          new Layout(false, false),
          new Layout(true, true));

  /** Who keeps the cluster's metadata. With voters, the stopped node is one of three. */
  enum Quorum {
    CONTROLLER,
    ZOOKEEPER,
    STATIC_VOTERS,
    DYNAMIC_VOTERS;

    boolean kraft() {
      return this != ZOOKEEPER;
    }

    boolean combined() {
      return this == STATIC_VOTERS || this == DYNAMIC_VOTERS;
    }
  }

  /** The directories that the node is configured with. */
  record Layout(boolean jbod, boolean separateMetadata) {}

  /** How the product gets at the node's disks. */
  enum Access {
    LOG_DIRS,
    SHELL_AND_LOG_DIRS,
    SHELL
  }

  enum Condition {
    WITHOUT_ELR,
    /** The topics whose replicas all stop have a third one, which stopped first and is back. */
    THIRD_REPLICA_BEHIND,
    /** Nothing is written between the two stops. */
    IDLE,
    /** DeleteRecords removes the first records while all replicas run. */
    PURGED_BEFORE,
    /** The leaders go on without the node, and DeleteRecords removes all that they have. */
    PURGED_AFTER,
    /** If there are steps for both stopped brokers, the operator begins with the peer's. */
    PEER_ATTENDED_FIRST,
    MIN_ISR_2,
    /** Somebody else elects a shorter log while the node is down. */
    FOREIGN_ELECTION,
    RECREATED_TOPIC,
    /** Nobody has tried to start the node, so its log shows no cause. */
    NO_START_TRIED,
    SYMBOLIC_LINKS,
    BACKUP_COPY,
    BUSYBOX,
    PID_NAMESPACE,
    /** Kafka does not run as root. */
    SERVICE_USER,
    /** The operator logs in as Kafka's user, and runs a remedy as the user that it names. */
    UNPRIVILEGED_LOGIN,
    CLOCK_AHEAD,
    CLOCK_BEHIND,
    RESTARTS_BY_ITSELF,
    REMEDY_TWICE
  }

  /** One variant of a kind of damage. */
  record Harm(AdviceDamage kind, AdviceDamage.Variant variant) {
    @Override
    public String toString() {
      return kind + " (" + variant.name() + ")";
    }
  }

  /** One replica's folder, on the peer or on the node. */
  record OddLog(AdviceTopic topic, int partition, boolean onPeer, AdviceFolder state) {
    @Override
    public String toString() {
      return "%s (%s-%d on the %s)".formatted(state, topic, partition, onPeer ? "peer" : "node");
    }
  }

  static AdviceDraw of(long seed) {
    Quorum quorum =
        CLUSTERS.get(Math.floorMod(Math.floorDiv(seed, SEEDS_PER_CLUSTER), CLUSTERS.size()));
    Layout layout = layoutOf(seed, quorum);
    SplittableRandom random = new SplittableRandom(seed);
    Access access = Access.values()[random.nextInt(Access.values().length)];
    List<Harm> damage = drawDamage(random, quorum, layout);
    Set<Condition> conditions = EnumSet.noneOf(Condition.class);
    AdviceStops stops = AdviceStops.draw(random, quorum);
    drawHistory(random, quorum, stops, conditions);
    List<AdviceTopic> topics = drawTopics(random, stops, conditions);
    List<OddLog> oddLogs =
        losesLogs(damage) ? List.of() : drawOddLogs(random, layout, stops, topics);
    boolean logsAgree = !stops.cutsPower() && !stops.peerStaysDown() && !losesRecords(oddLogs);
    drawHost(random, damage, logsAgree, conditions);
    // A new draw comes last, so that each seed keeps its earlier draws.
    AdviceLimits limits = AdviceLimits.draw(random, access);
    return new AdviceDraw(
        seed,
        quorum,
        layout,
        access,
        stops,
        topics,
        conditions,
        damage,
        oddLogs,
        limits,
        AdviceSecondOutage.Plan.draw(seed, random, topics));
  }

  /** Layouts take turns, and each pass through the clusters pairs them with other ones. */
  private static Layout layoutOf(long seed, Quorum quorum) {
    long pass = Math.floorDiv(seed, SEEDS_PER_CLUSTER * CLUSTERS.size());
    long turn = Math.floorDiv(seed, SEEDS_PER_LAYOUT) + 2 * pass;
    Layout layout = LAYOUTS.get(Math.floorMod(turn, LAYOUTS.size()));
    return quorum.kraft() ? layout : new Layout(layout.jbod(), false);
  }

  private static List<Harm> drawDamage(SplittableRandom random, Quorum quorum, Layout layout) {
    List<Harm> damage = new ArrayList<>();
    int kinds = KINDS_OF_DAMAGE.get(random.nextInt(KINDS_OF_DAMAGE.size()));
    while (damage.size() < kinds) {
      List<AdviceDamage> urn = new ArrayList<>();
      for (AdviceDamage kind : AdviceDamage.values()) {
        boolean fitsTheFirst = damage.isEmpty() || kind.combinesWith(damage.get(0).kind());
        if (kind.isPossible(quorum, layout) && fitsTheFirst) {
          for (int n = 0; n < kind.weight(); n++) {
            urn.add(kind);
          }
        }
      }
      AdviceDamage kind = urn.get(random.nextInt(urn.size()));
      damage.add(new Harm(kind, kind.variants().get(random.nextInt(kind.variants().size()))));
    }
    damage.sort(Comparator.comparing(Harm::kind));
    return damage;
  }

  private static void drawHistory(
      SplittableRandom random, Quorum quorum, AdviceStops stops, Set<Condition> drawn) {
    draw(random, 50, Condition.MIN_ISR_2, drawn);
    draw(random, 20, Condition.PURGED_BEFORE, drawn);
    if (stops.peerStops()) {
      draw(random, 20, Condition.IDLE, drawn);
      boolean third = !quorum.combined() && draw(random, 35, Condition.THIRD_REPLICA_BEHIND, drawn);
      if (third || (stops.nodeLast() && !stops.peerStaysDown())) {
        draw(random, 35, Condition.FOREIGN_ELECTION, drawn);
      }
    }
    draw(
        random,
        drawn.contains(Condition.FOREIGN_ELECTION) ? 50 : 15,
        Condition.PURGED_AFTER,
        drawn);
    if (stops.peerStaysDown()) {
      draw(random, 50, Condition.PEER_ATTENDED_FIRST, drawn);
    }
    // ZooKeeper has no ELR, and deletes no topic while one of its replicas is down.
    if (quorum.kraft()) {
      draw(random, 35, Condition.WITHOUT_ELR, drawn);
      draw(random, 15, Condition.RECREATED_TOPIC, drawn);
    }
  }

  /** Not always all: the right advice for one topic can hide the wrong advice for another. */
  private static List<AdviceTopic> drawTopics(
      SplittableRandom random, AdviceStops stops, Set<Condition> drawn) {
    List<AdviceTopic> topics = new ArrayList<>();
    if (random.nextInt(100) < 30) {
      topics.add(AdviceTopic.LABELS);
    }
    if (stops.peerStops()) {
      boolean minIsr2 = drawn.contains(Condition.MIN_ISR_2);
      if (!minIsr2 || drawn.contains(Condition.FOREIGN_ELECTION) || random.nextInt(100) < 40) {
        topics.add(AdviceTopic.PAYMENTS);
      }
      if (minIsr2) {
        topics.add(AdviceTopic.LEDGER);
      }
    }
    topics.add(AdviceTopic.ORDERS);
    return topics;
  }

  /** Each is in a partition of its own. Partition 0 is left to {@link AdviceDamage}. */
  private static List<OddLog> drawOddLogs(
      SplittableRandom random, Layout layout, AdviceStops stops, List<AdviceTopic> topics) {
    List<OddLog> logs = new ArrayList<>();
    int count = random.nextInt(AdviceTopic.PARTITIONS);
    while (logs.size() < count) {
      // The lower of two draws prefers the topics that depend on the node.
      AdviceTopic topic =
          topics.get(Math.min(random.nextInt(topics.size()), random.nextInt(topics.size())));
      AdviceFolder state = AdviceFolder.values()[random.nextInt(AdviceFolder.values().length)];
      boolean fitsPeer =
          topic != AdviceTopic.LABELS && !state.needsTwoDirectories() && state.loss() != Loss.LOG;
      boolean onPeer = stops.peerStaysDown() && fitsPeer && random.nextBoolean();
      if (layout.jbod() || !state.needsTwoDirectories()) {
        logs.add(new OddLog(topic, logs.size() + 1, onPeer, state));
      }
    }
    return logs;
  }

  private static void drawHost(
      SplittableRandom random, List<Harm> damage, boolean logsAgree, Set<Condition> drawn) {
    draw(random, 25, Condition.SYMBOLIC_LINKS, drawn);
    draw(random, 20, Condition.BACKUP_COPY, drawn);
    draw(random, 30, Condition.BUSYBOX, drawn);
    draw(random, 25, Condition.PID_NAMESPACE, drawn);
    draw(random, 30, Condition.REMEDY_TWICE, drawn);
    boolean needsUser = damage.stream().anyMatch(harm -> harm.kind() == AdviceDamage.PERMISSIONS);
    if (draw(random, needsUser ? 100 : 50, Condition.SERVICE_USER, drawn)) {
      draw(random, 40, Condition.UNPRIVILEGED_LOGIN, drawn);
    }
    if (!draw(random, 10, Condition.CLOCK_AHEAD, drawn)) {
      draw(random, 10, Condition.CLOCK_BEHIND, drawn);
    }
    boolean untried = draw(random, 10, Condition.NO_START_TRIED, drawn);
    // No advice can hold back a process that restarts by itself, so its start must be harmless.
    boolean harmless =
        logsAgree
            && !drawn.contains(Condition.FOREIGN_ELECTION)
            && damage.stream().allMatch(harm -> harm.kind().effect() == Effect.KEEPS_LOGS);
    if (!untried && harmless && stopsKafka(damage)) {
      draw(random, 50, Condition.RESTARTS_BY_ITSELF, drawn);
    }
  }

  private static boolean draw(
      SplittableRandom random, int percent, Condition condition, Set<Condition> drawn) {
    return random.nextInt(100) < percent && drawn.add(condition);
  }

  private static boolean stopsKafka(List<Harm> damage) {
    return damage.stream().anyMatch(harm -> harm.variant().stopsKafka());
  }

  boolean has(Condition condition) {
    return conditions.contains(condition);
  }

  boolean has(AdviceDamage kind) {
    return damage.stream().anyMatch(harm -> harm.kind() == kind);
  }

  /** Whether the operator accepts an offer to verify segments before a start. */
  boolean verifies() {
    boolean damagedSegments =
        has(AdviceDamage.TORN_WRITE) || has(AdviceDamage.LOST_LOG) || losesRecords(oddLogs);
    return stops.cutsPower() || damagedSegments || limits.cautious();
  }

  /** Whether the node's log is to show a failed start before the product is asked. */
  boolean triesToStart() {
    // With ZooKeeper, Kafka accepts any disk without meta.properties: the harm would be done.
    boolean accepted = !quorum.kraft() && has(AdviceDamage.META_PROPERTIES) && losesLogs(damage);
    // So it would if Kafka served an incomplete log despite the damage.
    boolean harmful = accepted || losesRecords(oddLogs);
    return stopsKafka(damage) && !harmful && !has(Condition.NO_START_TRIED);
  }

  private static boolean losesLogs(List<Harm> damage) {
    return damage.stream().anyMatch(harm -> harm.kind().effect() == Effect.LOSES_LOGS);
  }

  private static boolean losesRecords(List<OddLog> logs) {
    return logs.stream().anyMatch(log -> log.state().loss() != Loss.NONE);
  }

  List<TopicPartition> partitions() {
    return topics.stream().flatMap(topic -> topic.partitions(this).stream()).toList();
  }

  /** False if the node has lost a whole log that no other replica may replace. */
  boolean nodeCanReturn() {
    for (AdviceTopic topic : topics) {
      boolean folderGone =
          oddLogs.stream().anyMatch(log -> log.topic() == topic && log.state().loss() == Loss.LOG);
      if (waitsForNode(topic) && (folderGone || losesLogs(damage))) {
        return false;
      }
    }
    return true;
  }

  private boolean waitsForNode(AdviceTopic topic) {
    boolean peerIsEligible =
        quorum.kraft() && !has(Condition.WITHOUT_ELR) && stops.peer() == AdviceStops.Stop.CLEAN;
    return switch (topic) {
      case LABELS -> true;
      case PAYMENTS -> stops.nodeLast() && !has(Condition.FOREIGN_ELECTION);
      case LEDGER -> stops.nodeLast() && !peerIsEligible;
      case ORDERS -> false;
    };
  }

  @Override
  public String toString() {
    return "%s%s%s, %s, %s, %s, %s, %s, %s, %s%s"
        .formatted(
            quorum,
            layout.jbod() ? ", JBOD" : "",
            layout.separateMetadata() ? ", metadata.log.dir" : "",
            stops,
            topics,
            damage,
            oddLogs,
            access,
            conditions,
            limits,
            secondOutage.map(plan -> ", " + plan).orElse(""));
  }
}
