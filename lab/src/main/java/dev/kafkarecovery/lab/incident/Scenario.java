package dev.kafkarecovery.lab.incident;

import dev.kafkarecovery.lab.Damage;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Incident;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.busy.Busy;
import java.util.List;
import java.util.Set;

/**
 * The incidents that come with the lab.
 *
 * @param name as it is typed, such as {@code lost-isr}
 * @param partitions how many go offline
 * @param fewestPartitions how many the incident needs at least
 * @param cause what {@code will-not-start} does to its broker; the others ignore it
 */
public record Scenario(String name, int partitions, int fewestPartitions, Damage cause)
    implements Incident {

  /** A healthy cluster without topics. */
  public static final Scenario NONE = new Scenario("none", 0, 0);

  /** Brokers 3 and 4 died one after the other; partitions of many kinds are offline. */
  public static final Scenario LOST_ISR = new Scenario("lost-isr", 48, 40);

  /** Broker 4 died with thousands of partitions that only it had in sync. */
  public static final Scenario WIDE = new Scenario("wide", 3_000, 1);

  /** Broker 3 is in log recovery and was in sync last for some partitions, broker 4 is dead. */
  public static final Scenario SLOW_RECOVERY = new Scenario("slow-recovery", 100, 24);

  /** Brokers 1, 2 and 3 hold logs that several unclean elections made diverge, broker 4 is dead. */
  public static final Scenario DIVERGED = new Scenario("diverged", 42, 42);

  /** Brokers 3 and 4 died under load, in a cluster with the settings of a production cluster. */
  public static final Scenario PRODUCTION = new Scenario("production", 34, 34);

  /** Two of three combined nodes are dead. The stale metadata shows no offline partition. */
  public static final Scenario LOST_QUORUM = new Scenario("lost-quorum", 0, 0);

  /** Broker 3 was in sync last, and fails to start. */
  public static final Scenario WILL_NOT_START = new Scenario("will-not-start", 8, 4);

  /** All brokers died at once. Broker 3 is in log recovery, and the others are down. */
  public static final Scenario POWER_CUT = new Scenario("power-cut", 84, 8);

  /** Kafka's tool has elected new leaders. One old leader is down, and one has truncated. */
  public static final Scenario ALREADY_ELECTED = new Scenario("already-elected", 6, 3);

  /** A healthy cluster under traffic; {@link Busy} has it in other sizes. */
  public static final Scenario BUSY = new Scenario("busy", 0, 0);

  private static final List<Scenario> ALL =
      List.of(
          NONE,
          LOST_ISR,
          WIDE,
          SLOW_RECOVERY,
          DIVERGED,
          PRODUCTION,
          LOST_QUORUM,
          WILL_NOT_START,
          POWER_CUT,
          ALREADY_ELECTED,
          BUSY);

  /** With the default cause. */
  public Scenario(String name, int partitions, int fewestPartitions) {
    this(name, partitions, fewestPartitions, Damage.CHECKPOINT);
  }

  /** The scenario of a name in its usual size; throws {@link LabException} that lists the names. */
  public static Scenario named(String name) {
    List<String> names = ALL.stream().map(Scenario::name).toList();
    if (!names.contains(name)) {
      throw new LabException.Usage(
          "No scenario is called %s; the scenarios are: %s."
              .formatted(name, String.join(", ", names)));
    }
    return ALL.get(names.indexOf(name));
  }

  /** The same with another number of offline partitions. */
  public Scenario with(int count) {
    return new Scenario(name, count, fewestPartitions, cause);
  }

  /** The same with another cause. */
  public Scenario because(Damage other) {
    return new Scenario(name, partitions, fewestPartitions, other);
  }

  @Override
  public String label() {
    return name + "-" + partitions;
  }

  @Override
  public LabSpec fit(LabSpec wanted) {
    return switch (name) {
      case "slow-recovery" -> SlowRecovery.fit(wanted);
      case "diverged" -> Diverged.fit(wanted);
      case "production" -> Production.fit(wanted);
      case "lost-quorum" -> LostQuorum.fit(wanted);
      // A failed start ends the broker's JVM.
      case "will-not-start" -> wanted.withOneJvm(false);
      case "power-cut" -> PowerCut.fit(wanted);
      // Each broker needs a log of its own.
      case "already-elected" -> wanted.withOneJvm(false);
      case "busy" -> new Busy(Busy.DEFAULT_MEGABYTES).fit(wanted);
      default -> wanted;
    };
  }

  @Override
  public boolean savable() {
    return !name.equals(BUSY.name);
  }

  @Override
  public boolean large() {
    return partitions > 5_000;
  }

  @Override
  public Set<Integer> ownJvms() {
    return switch (name) {
      case "production" -> Production.DEAD;
      case "power-cut" -> PowerCut.OWN_JVMS;
      default -> Set.of();
    };
  }

  /** Produces the incident, checks it, and writes {@code expected.json}. */
  @Override
  public void bringAbout(Lab lab, Progress progress) {
    if (name.equals(BUSY.name)) {
      new Busy(Busy.DEFAULT_MEGABYTES).bringAbout(lab, progress);
      return;
    }
    Expected expected =
        switch (name) {
          case "lost-isr" -> new LostIsr(lab, progress, partitions).play();
          case "wide" -> new Wide(lab, progress, partitions).play();
          case "slow-recovery" -> new SlowRecovery(lab, progress, partitions).play();
          case "diverged" -> new Diverged(lab, progress, partitions).play();
          case "production" -> new Production(lab, progress, partitions).play();
          case "lost-quorum" -> LostQuorum.play(lab, progress);
          case "will-not-start" -> new WillNotStart(lab, progress, partitions).play();
          case "power-cut" -> new PowerCut(lab, progress, partitions).play();
          case "already-elected" -> new AlreadyElected(lab, progress, partitions).play();
          default -> new Expected(List.of());
        };
    expected.store(lab.dir());
  }

  @Override
  public void goOn(Lab lab, Progress progress) {
    if (name.equals(SLOW_RECOVERY.name) || name.equals(POWER_CUT.name)) {
      SlowRecovery.recover(lab, progress);
    } else if (name.equals(WILL_NOT_START.name)) {
      WillNotStart.fail(lab, progress, cause);
    } else if (name.equals(ALREADY_ELECTED.name)) {
      AlreadyElected.bringBackOldLeader(lab, progress);
    }
  }
}
