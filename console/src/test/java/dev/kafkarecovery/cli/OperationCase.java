package dev.kafkarecovery.cli;

import static dev.kafkarecovery.cli.RestoreRig.PAY;
import static dev.kafkarecovery.cli.RestoreRig.pay;
import static dev.kafkarecovery.cli.RestoreRig.plain;
import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.kafkarecovery.check.brokers.CoordinatorRepair;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.check.replicas.MinIsrRepair;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.check.replicas.RecreateRepair;
import dev.kafkarecovery.check.replicas.SettingsRepair;
import dev.kafkarecovery.check.transactions.AbandonedIdsRepair;
import dev.kafkarecovery.check.transactions.ProducerEpochRepair;
import dev.kafkarecovery.check.transactions.TransactionsRepair;
import dev.kafkarecovery.check.unfinished.DismissRepair;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.operation.election.EmptyReplicasOperation;
import dev.kafkarecovery.operation.election.OrderRestoreOperation;
import dev.kafkarecovery.operation.salvage.RestoreOperation;
import dev.kafkarecovery.operation.salvage.SaveOperation;
import dev.kafkarecovery.operation.salvage.SegmentOperation;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;

/** A situation for each operation, with its command, its row in the console and its consent. */
enum OperationCase {
  ELECT(
      ElectionOperation.class,
      "kafka-recovery elect --salvage-dir none --all-offline-partitions",
      "",
      "elect 1",
      incident -> incident.rig.cluster.put(pay().alive(1, "0:10").dead(3).isr(3))),
  RECREATE(
      EmptyReplicasOperation.class,
      "kafka-recovery elect --salvage-dir none --all-offline-partitions --create-empty-replicas --lost-brokers 3",
      "",
      "empty 1",
      incident ->
          incident.rig.cluster.put(
              pay().dead(3).isr(3), partition("other", 0).alive(1, "0:1").leader(1).isr(1))),
  RESTORE_ORDER(
      OrderRestoreOperation.class,
      "kafka-recovery repair order " + OperationCase.JOURNAL,
      "the replica order",
      "y",
      OperationCase::killAnElection),
  MOVE(
      MoveRepair.class,
      "kafka-recovery repair replicas --lost-brokers 3 --lower-replication-factor",
      "Move replicas",
      "lower 1",
      incident -> {
        leadAlone(incident);
        incident.rig.cluster.repairs().copies = true;
      }),
  LOWER_MIN_ISR(
      MinIsrRepair.class,
      "kafka-recovery repair min-isr",
      "move replicas",
      "min-isr 1",
      incident -> {
        leadAlone(incident);
        incident.rig.cluster.repairs().defaultMinIsr = OptionalInt.of(2);
      }),
  ADVANCE(
      MinIsrRepair.class,
      "kafka-recovery repair min-isr --advance-only",
      "high watermark",
      "y",
      incident -> {
        leadAlone(incident);
        incident.rig.cluster.repairs().stalled.add(PAY);
      }),
  RESTORE_SETTINGS(
      SettingsRepair.class,
      "kafka-recovery repair min-isr --restore",
      "temporary setting",
      "y",
      OperationCase::lowerMinIsrAndRecover),
  REWIND(
      OffsetsRepair.class,
      "kafka-recovery repair offsets",
      "past the truncation offset",
      "y",
      incident -> {
        leadAlone(incident);
        incident.rig.cluster.repairs().committed("billing", PAY, 50);
      }),
  ABORT(
      TransactionsRepair.class,
      "kafka-recovery repair transactions",
      "hanging transaction",
      "abort 1",
      incident -> {
        leadAlone(incident);
        incident.rig.cluster.repairs().transaction("payouts", PAY, "CompleteCommit");
      }),
  FENCE(
      TransactionsRepair.class,
      "kafka-recovery repair transactions --fence=payouts",
      "still open",
      "fence 1",
      incident -> {
        incident.rig.cluster.put(pay().alive(1, "0:100").dead(3).isr(3));
        incident.rig.cluster.repairs().transaction("payouts", PAY, "Ongoing");
        incident.rig.recover("--journal", OperationCase.JOURNAL);
      }),
  ABANDON(
      AbandonedIdsRepair.class,
      "kafka-recovery repair transactions --abandon=payouts",
      "stuck transactional ID",
      "abandon 1",
      incident -> {
        leadAlone(incident);
        incident
            .rig
            .cluster
            .repairs()
            .open
            .add(
                new OpenTransaction(
                    new TopicPartition("other", 0),
                    7,
                    3,
                    0,
                    17,
                    0,
                    1,
                    Observed.known(
                        Optional.of(
                            new Coordinated(
                                "payouts",
                                "PrepareAbort",
                                2,
                                1,
                                1,
                                Set.of(),
                                /* stuck= */ true)))));
      }),
  RAISE_EPOCHS(
      ProducerEpochRepair.class,
      "kafka-recovery repair transactions --raise-epochs",
      "set back",
      "fence 1",
      incident -> {
        leadAlone(incident);
        incident
            .rig
            .cluster
            .repairs()
            .epochs
            .add(
                new ProducerEpochs(
                    7,
                    new Coordinated(
                        "payouts", "CompleteCommit", 2, 1, 1, Set.of(), /* stuck= */ false),
                    9));
      }),
  REFRESH(
      CoordinatorRepair.class,
      "kafka-recovery repair offsets --refresh-coordinators",
      "coordinator unavailable",
      "y",
      incident -> {
        incident.rig.cluster.put(
            pay().alive(1, "0:10").leader(1).isr(1),
            partition(ClusterHealth.OFFSETS, 0).alive(1, "0:10").leader(1).isr(1));
        incident
            .rig
            .cluster
            .repairs()
            .coordinatorFaults
            .put(new TopicPartition(ClusterHealth.OFFSETS, 0), CoordinatorFault.BEHIND);
      }),
  SKIP_CORRUPT(
      OffsetsRepair.class,
      "kafka-recovery repair offsets --skip-corrupt",
      "corrupt batch",
      "skip 1",
      incident -> {
        leadAlone(incident);
        incident.rig.cluster.repairs().committed("billing", PAY, 5);
        incident
            .rig
            .cluster
            .repairs()
            .corrupt
            .put(1, new BatchCheck(PAY, 5, /* corrupt= */ true, OptionalLong.of(7)));
      }),
  RECREATE_FOLLOWER(
      RecreateRepair.class,
      "kafka-recovery repair replicas --recreate 2",
      "lagging replicas",
      "recreate 1",
      OperationCase::failAFollower),
  DISMISS(
      DismissRepair.class,
      "kafka-recovery repair dismiss settings",
      "temporary setting",
      "dismiss 1",
      OperationCase::lowerMinIsrAndRecover),
  COLLECT(
      SaveOperation.class,
      "kafka-recovery save @saved/20261129T120431Z-0 --log-dirs @disk",
      "Save up to",
      "y",
      RestoreRig::leaveRecordsOnDisk),
  SEGMENTS(
      SegmentOperation.class,
      "kafka-recovery save @saved/20261129T120431Z-0 --segments @copies",
      "remote segments",
      "y",
      TieredRig::leaveRecordsInCopies),
  RESTORE(
      RestoreOperation.class,
      "kafka-recovery restore @saved",
      "saved record",
      "restore 2",
      incident -> {
        incident.holds(3, plain(0, 10, "a b"));
        incident.rig.cluster.put(pay().alive(1, "0:10").onDisk(3, "0:12").isr(3));
        incident.rig.recover("--salvage-dir", "@saved", "--journal", OperationCase.JOURNAL);
      });

  static final String JOURNAL = "@state/kafka-recovery-console/incident.jsonl";

  final Class<?> operation;
  final String consent;
  private final String command;
  private final String row;
  private final Consumer<RestoreRig> offlineCase;

  OperationCase(
      Class<?> operation,
      String command,
      String row,
      String consent,
      Consumer<RestoreRig> offlineCase) {
    this.operation = operation;
    this.command = command;
    this.row = row;
    this.consent = consent;
    this.offlineCase = offlineCase;
  }

  private static void leadAlone(RestoreRig incident) {
    incident.rig.cluster.put(pay().alive(1, "0:10").dead(3).leader(1).isr(1));
  }

  private static void failAFollower(RestoreRig incident) {
    FakeCluster cluster = incident.rig.cluster;
    cluster.put(
        pay().alive(1, "0:10").alive(2, "0:3").leader(1).isr(1),
        partition("other", 0).alive(1, "0:1").alive(2, "0:1").leader(1).isr(1, 2));
    cluster.repairs().step = () -> cluster.repairs().copies = !cluster.orders().isEmpty();
  }

  private static void killAnElection(RestoreRig incident) {
    FakeCluster cluster = incident.rig.cluster;
    cluster.put(pay().alive(2, "0:5").alive(1, "0:10").dead(3).isr(3));
    cluster.before(
        FakeCluster.Call.SERVED,
        () -> {
          throw new FakeRepairs.Killed();
        });
    var unused = catchThrowable(() -> incident.rig.recover("--journal", JOURNAL));
    cluster.before(FakeCluster.Call.SERVED, () -> {});
  }

  private static void lowerMinIsrAndRecover(RestoreRig incident) {
    LOWER_MIN_ISR.offlineCase.accept(incident);
    LOWER_MIN_ISR.inTool(incident);
    incident.rig.cluster.put(pay().alive(1, "0:10").alive(3, "0:10").leader(1).isr(1, 3));
  }

  RestoreRig prepare(Path folder) throws IOException {
    RestoreRig incident = new RestoreRig(folder);
    Files.createDirectories(folder.resolve(JOURNAL.substring(1)).getParent());
    offlineCase.accept(incident);
    return incident;
  }

  /** Runs the command at a terminal, and answers its question. */
  Rig.Run inTool(RestoreRig incident, String... more) {
    Rig tools = incident.rig.tools;
    tools.terminal = true;
    tools.input = consent + "\n";
    String[] words = (command + " --journal " + JOURNAL).split(" ", -1);
    return tools.program(
        words[0], OperationRig.with(Arrays.copyOfRange(words, 1, words.length), more));
  }

  /** Opens its review in a console, and confirms it. */
  HeadlessConsole inConsole(RestoreRig incident, String... more) {
    List<String> options =
        new ArrayList<>(
            List.of(
                OperationRig.with(
                    more,
                    "--journal",
                    JOURNAL,
                    "--salvage-dir",
                    this == COLLECT || this == SEGMENTS ? "@saved" : "none")));
    if (this == COLLECT) {
      options.addAll(List.of("--log-dirs", "@disk"));
    }
    if (command.contains("--lost-brokers")) {
      options.addAll(List.of("--lost-brokers", "3"));
    }
    HeadlessConsole console = incident.rig.console(options.toArray(String[]::new));
    if (this == RECREATE_FOLLOWER) {
      // The console compares one check with the next.
      console.settled();
      incident.rig.cluster.ticker().advance(Duration.ofSeconds(5));
    }
    if (row.isEmpty()) {
      console.press("a");
    } else {
      console.select(row);
    }
    if (this == SEGMENTS) {
      console.press("cc", incident.rig.folder().resolve("copies").toString(), "enter");
      return console;
    }
    console.press(this == LOWER_MIN_ISR ? "m" : this == DISMISS ? "x" : "c", consent);
    if (!consent.equals("y")) {
      console.press("enter");
    }
    return console;
  }

  /** The next write gets no reply. */
  void loseReply(RestoreRig incident, boolean applied) {
    FakeCluster cluster = incident.rig.cluster;
    Answer lost = Answer.lost("connection closed");
    cluster.answer(
        this == ELECT || this == RECREATE ? FakeCluster.Call.ELECTION : FakeCluster.Call.ORDER,
        lost,
        applied);
    cluster.repairs().answer = lost;
    cluster.repairs().applies = applied;
    incident.leader.script.add((id, batch) -> {
      if (applied) {
        incident.leader.write(id, batch);
      }
      throw new TopicClient.Failure(lost);
    });
  }

  /** Every write that reached the cluster. */
  static List<Object> writes(RestoreRig incident) {
    FakeCluster cluster = incident.rig.cluster;
    return List.of(
        cluster.elections(),
        cluster.orders(),
        List.copyOf(cluster.repairs().sent),
        incident.restored());
  }
}
