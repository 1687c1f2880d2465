package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDamage.Effect;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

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
    Set<Condition> conditions,
    List<Harm> damage) {

  private static final int SEEDS_PER_CLUSTER = 10;
  private static final int SEEDS_PER_LAYOUT = 5;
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
    /** The node is the last in-sync replica of a topic. It is always a follower of another. */
    LAST_IN_SYNC,
    ONLY_REPLICA,
    MIN_ISR_2,
    /** Somebody else elects a shorter log while the node is down. */
    FOREIGN_ELECTION,
    RECREATED_TOPIC,
    KILLED,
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

  static AdviceDraw of(long seed) {
    Quorum quorum =
        CLUSTERS.get(Math.floorMod(Math.floorDiv(seed, SEEDS_PER_CLUSTER), CLUSTERS.size()));
    Layout layout = layoutOf(seed, quorum);
    SplittableRandom random = new SplittableRandom(seed);
    Access access = Access.values()[random.nextInt(Access.values().length)];
    List<Harm> damage = drawDamage(random, quorum, layout);
    Set<Condition> conditions = EnumSet.noneOf(Condition.class);
    drawHistory(random, quorum, conditions);
    drawHost(random, damage, conditions);
    return new AdviceDraw(seed, quorum, layout, access, conditions, damage);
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
    int kinds = random.nextInt(100) < 30 ? 2 : 1;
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

  private static void drawHistory(SplittableRandom random, Quorum quorum, Set<Condition> drawn) {
    boolean lastInSync = draw(random, 50, Condition.LAST_IN_SYNC, drawn);
    draw(random, 30, Condition.ONLY_REPLICA, drawn);
    boolean minIsr2 = draw(random, 25, Condition.MIN_ISR_2, drawn);
    if (lastInSync && !minIsr2) {
      draw(random, 45, Condition.FOREIGN_ELECTION, drawn);
    }
    // With ZooKeeper, a topic is not deleted while one of its replicas is down.
    if (quorum.kraft()) {
      draw(random, 15, Condition.RECREATED_TOPIC, drawn);
    }
    // A second voter is down at that time, and a controlled shutdown needs the quorum.
    draw(random, lastInSync && quorum.combined() ? 100 : 40, Condition.KILLED, drawn);
  }

  private static void drawHost(SplittableRandom random, List<Harm> damage, Set<Condition> drawn) {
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
        !drawn.contains(Condition.FOREIGN_ELECTION)
            && damage.stream().allMatch(harm -> harm.kind().effect() == Effect.KEEPS_LOGS);
    if (!untried && harmless && stopsKafka(damage)) {
      draw(random, 15, Condition.RESTARTS_BY_ITSELF, drawn);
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

  /** Whether the node's log is to show a failed start before the product is asked. */
  boolean triesToStart() {
    // With ZooKeeper, Kafka accepts any disk without meta.properties: the harm would be done.
    boolean accepted = !quorum.kraft() && has(AdviceDamage.META_PROPERTIES) && losesLogs();
    return stopsKafka(damage) && !accepted && !has(Condition.NO_START_TRIED);
  }

  private boolean losesLogs() {
    return damage.stream().anyMatch(harm -> harm.kind().effect() == Effect.LOSES_LOGS);
  }

  /** Kafka needs an election only if a log is gone that no other replica may replace. */
  boolean survivableWithoutElection() {
    boolean eligibleReplica = has(Condition.MIN_ISR_2) && quorum.kraft();
    boolean replaced = has(Condition.FOREIGN_ELECTION) || eligibleReplica;
    boolean needed = has(Condition.ONLY_REPLICA) || (has(Condition.LAST_IN_SYNC) && !replaced);
    return !(needed && losesLogs());
  }

  @Override
  public String toString() {
    return "%s%s%s, %s, %s, %s"
        .formatted(
            quorum,
            layout.jbod() ? ", JBOD" : "",
            layout.separateMetadata() ? ", metadata.log.dir" : "",
            damage,
            access,
            conditions);
  }
}
