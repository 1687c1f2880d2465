package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.fake.FakeRepairs;
import java.nio.file.Path;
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
  DISK_PARTITION(
      console -> {
        readDisks(console);
        console.press("/", "orders", "enter", "end");
      }),
  BY_TOPIC("v"),
  NO_GROUPS("v", "v", "t"),
  BY_SIZE("t", "t"),
  LAST_SEEN(
      console -> {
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
  REVIEW_WITH_LOSS(
      console -> {
        console.salvage = Optional.of(Path.of("/var/lib/salvage"));
        console.cluster.commit(
            new AffectedClients(
                Map.of(
                    new TopicPartition("payments.ledger", 3), Map.of("ledger-audit", 8_790_377L)),
                Map.of(),
                /* complete= */ true,
                Map.of()));
        console.atNight().press(" ", "@102 was last", " ", "c");
      }),
  ELECTING(
      console -> {
        console.atNight().press("c");
        console.hold();
        console.press("y");
      }),
  REPORT(
      console -> {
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
  STALE(
      console -> {
        console.atNight();
        console.now = console.now.plusSeconds(75);
        loseConnection(console);
      }),
  SAVED(console -> console.atNight().press("@102 was last", " ", "c")),
  READ_ONLY(console -> console.atNight().press("c")),
  REPAIRS(Scene::electWithTwoLost),
  REPAIR_REVIEW(
      console -> {
        electWithTwoLost(console);
        console.press("down", "c", "y");
      }),
  REPAIRED(
      console -> {
        electWithTwoLost(console);
        console.press("down", "c", "y", "lower 2", "enter", "c", "y", "c", "abort 1", "enter");
      }),
  ALL_LED(console -> console.refresh()),
  NO_CONTROLLER(
      console -> {
        console.gaps.add(
            new MissingEvidence(MissingEvidence.Kind.CONTROLLER, "", "no response within 5 s"));
        console.gaps.add(new MissingEvidence(MissingEvidence.Kind.HIDDEN_TOPICS, "", ""));
        console.refresh();
      }),
  LED_AGAIN(
      console -> {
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
        .forEach(
            name -> {
              var unused = folder.resolve(name).toFile().delete();
            });
    ConsoleRig console = new ConsoleRig(folder, this != SAVED, readOnly, ascii);
    script.accept(console);
    return console;
  }
}
