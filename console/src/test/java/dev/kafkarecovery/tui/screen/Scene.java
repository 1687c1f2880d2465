package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.fake.FakeRepairs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** What is on the screen at some moment of an incident. */
enum Scene {
  MAIN(),
  GROUP("@102 was last", "enter", "@ledger-3"),
  PARTITION("@ledger-0", "enter"),
  DISKS(Scene::readDisks),
  DISK_PARTITION(console -> {
    readDisks(console);
    console.press("/", "orders", "enter", "end");
  }),
  BY_TOPIC("v"),
  NO_GROUPS("v", "v", "t"),
  BY_SIZE("t", "t"),
  RECOVERY(console -> recovery(console).press("@payments.ledger-0")),
  WAIT_OR_ELECT(console -> recovery(console).press("v")),
  LAST_SEEN(console -> {
    console
        .atNight()
        .press(
            "@104 was last",
            "e",
            "^u",
            console.journal.resolveSibling("plan.json").toString(),
            "enter");

    console.cluster.freeze(103);
    console.now = console.now.plusSeconds(40);
    console.refresh();
    console.press("@audit-0");
  }),
  OTHER_LEADER("@ledger-0", "o", "up", "up"),
  OTHER_LEADER_OF_GROUP("@104 was last", "o"),
  OVERRIDE_REASON("@ledger-0", "o", "up", "up", "enter", "n"),
  LEADER_CHOSEN("@ledger-0", "o", "up", "up", "enter"),
  LOST_BROKERS("@106 was last", "b", " "),
  DOWN_BROKER("down", "c"),
  BROKER_LOST("@106 was last", "b", " ", "enter"),
  BEGIN_ANEW("/", "archive", "enter", "b", "enter", "b", "enter", " ", "c"),
  REVIEW_WITHOUT_LOSS("c"),
  REVIEW_WITH_LOSS(console -> {
    console.salvage = Optional.of(Path.of("/var/lib/salvage"));
    console.cluster.commit(
        new AffectedClients(
            Map.of(new TopicPartition("payments.ledger", 3), Map.of("ledger-audit", 8_790_377L)),
            Map.of(),
            /* complete= */ true,
            Map.of()));
    console.atNight().press(" ", "@102 was last", " ", "c");
  }),
  ELECTING(console -> {
    console.atNight().press("c");
    console.hold();
    console.press("y");
  }),
  REPORT(console -> {
    electOneInVain(console);
    console.press("l");
  }),
  FAILED(Scene::electOneInVain),
  FILTER("/", "ledger"),
  NOTHING_FOUND("/", "ledgre"),
  HELP("?"),

  EXPORT("e"),
  QUIT("@102 was last", "o", "up", "up", "enter", "q"),
  CONNECTING(console -> {}),
  NOT_CONNECTED(console -> loseConnection(console)),
  STALE(console -> {
    console.atNight();
    console.now = console.now.plusSeconds(75);
    loseConnection(console);
  }),
  SAVED(console -> console.atNight().press("@102 was last", " ", "c")),
  READ_ONLY(console -> console.atNight().press("c")),
  REPAIRS(Scene::electWithTwoLost),
  REPAIR_REVIEW(console -> {
    electWithTwoLost(console);
    console.press("down", "c", "y");
  }),
  REPAIRED(console -> {
    electWithTwoLost(console);
    console.press("down", "c", "y", "lower 2", "enter", "c", "y", "c", "abort 1", "enter");
  }),
  ALL_LED(console -> console.refresh()),
  NO_CONTROLLER(console -> {
    console.gaps.add(
        new MissingEvidence(MissingEvidence.Kind.CONTROLLER, "", "no response within 5 s"));
    console.gaps.add(new MissingEvidence(MissingEvidence.Kind.HIDDEN_TOPICS, "", ""));
    console.refresh();
  }),
  LED_AGAIN(console -> {
    console.atNight().press("c", "y", "escape");
    comeBack(console, 0, "39:8789000 40:8789400");
    comeBack(console, 1, "39:8788000");
    console.refresh();
    console.press("@ledger-1");
  });

  private final Consumer<ConsoleRig> script;

  /** Keys that are pressed after a first look at the incident. */
  Scene(String... keys) {
    this(console -> console.atNight().press(keys));
  }

  Scene(Consumer<ConsoleRig> script) {
    this.script = script;
  }

  /** Broker 3 was last in sync and recovers its logs, which are read meanwhile. */
  static ConsoleRig recovery(ConsoleRig console) {
    console.salvage = Optional.of(Path.of("/var/lib/salvage"));
    for (int i = 0; i < 2; i++) {
      console.cluster.put(
          partition("catalog.prices", i)
              .alive(1, "4:52000")
              .alive(2, "4:51900")
              .onDisk(3, "4:52000")
              .isr(3),
          partition("payments.ledger", i)
              .alive(1, "5:89000 7:89173")
              .alive(2, "5:89240")
              .onDisk(3, "5:89000 7:89940")
              .isr(3),
          partition("__consumer_offsets", i).alive(2, "2:900").onDisk(3, "2:906").isr(3),
          partition("billing.invoices", i).onDisk(3, "0:4100").isr(3));
    }
    console.cluster.commit(
        new AffectedClients(
            Map.of(new TopicPartition("payments.ledger", 0), Map.of("ledger-audit", 89_800L)),
            Map.of(),
            /* complete= */ true,
            Map.of()));
    console.coming(3, BrokerRecovery.State.RECOVERING, 1_148, Duration.ofMinutes(130));
    ClusterSnapshot snapshot = console.cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO);
    StartVerdict saved =
        new StartVerdict(
                List.of(StartRisk.of(StartRisk.Kind.RUNNING, "")),
                List.of(),
                StartVerdict.offlineOn(3, snapshot.partitions()),
                snapshot.liveIds())
            .whileRunning();
    console.recovery.put(
        3,
        console
            .recovery
            .get(3)
            .with(
                new BrokerStart(
                    List.of(),
                    List.of(),
                    Map.of(),
                    List.of(),
                    /* diskChecked= */ false,
                    /* pending= */ false,
                    Optional.of(saved),
                    Optional.empty(),
                    Optional.empty())));
    console.refresh();
    return console;
  }

  private static void electWithTwoLost(ConsoleRig console) {
    TopicPartition orders = new TopicPartition("orders", 0);
    console.cluster.put(
        partition("orders", 0).dead(3).dead(4).alive(1, "0:8000000").isr(3),
        partition("__consumer_offsets", 0).dead(3).dead(4).alive(2, "0:900").isr(3));
    FakeRepairs kafka = console.cluster.repairs();
    kafka.defaultMinIsr = OptionalInt.of(2);
    kafka.copies = true;
    kafka.committed("billing", orders, 8_001_204);
    kafka.transaction("payouts", orders, "CompleteCommit");
    console.refresh();
    console.press("a", "c", "elect 2", "enter");
  }

  private static void electOneInVain(ConsoleRig console) {
    console.atNight();
    console.cluster.refuse(
        new TopicPartition("billing.invoices", 1), "CLUSTER_AUTHORIZATION_FAILED");
    console.press("c", "y");
  }

  /** The disks of brokers 3, 4 and 5 were read: one is intact, one lost a log, one is damaged. */
  private static void readDisks(ConsoleRig console) {
    console.cluster.put(
        partition("orders", 0).alive(1, "0:12000000010").onDisk(3, "0:12000000100").isr(3),
        partition("payments", 0).alive(1, "0:100").notOnDisk(4, Reason.NO_REPLICA).isr(4),
        partition("audit", 0).alive(1, "0:100").damagedDisk(5, "0:120").isr(5),
        partition("sessions", 0).alive(2, "0:100").onDisk(3, "0:100").isr(3),
        partition("clicks", 0).alive(2, "0:100").notOnDisk(6, Reason.NOT_SUPPLIED).isr(6));
    console.refresh();
  }

  private static void loseConnection(ConsoleRig console) {
    console.cluster.before(
        Call.SNAPSHOT,
        () -> {
          throw new ClusterException(
              ClusterException.Kind.CONNECTION,
              "No broker answers at b1:9092: connection refused.");
        });
    console.refresh();
  }

  /** Broker 102 serves again, with this log, and leads a partition. */
  private static void comeBack(ConsoleRig console, int partition, String log) {
    console.cluster.put(
        partition("payments.ledger", partition)
            .alive(105, "39:8789000 40:8789173")
            .alive(101, "39:8790377")
            .alive(102, log)
            .isr(102)
            .leader(102));
  }

  /**
   * Shows it.
   *
   * @param folder for the journal
   */
  ConsoleRig show(Path folder, boolean ascii) {
    String readOnly =
        this == SAVED
            ? "A saved snapshot."
            : this == READ_ONLY || this == QUIT ? "Started with --read-only." : "";
    // Nothing is resumed from an earlier scene.
    Stream.of("plan.json", "journal.jsonl", ".journal.jsonl.end")
        .forEach(name -> {
          var unused = folder.resolve(name).toFile().delete();
        });
    ConsoleRig console = new ConsoleRig(folder, this != SAVED, readOnly, ascii);
    script.accept(console);
    return console;
  }
}
