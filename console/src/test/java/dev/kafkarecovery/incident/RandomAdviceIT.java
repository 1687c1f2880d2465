package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.incident.PrintedAdvice.Verdict;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator does exactly what the product prints about stopped nodes with damaged disks. No
 * record may be lost, no foreign record served, no healthy node die, and no step repeat without
 * effect. The final sum must agree with a stock consumer.
 *
 * <p>The test stops a node and mostly a second replica, its peer, damages their disks, and plays an
 * operator who does exactly what {@code kafka-recovery check} prints. Its generator follows from
 * Kafka's behaviour and shares nothing with the product's causes, verdicts or remedies. It is
 * skipped without root, namespaces, util-linux, OpenSSH and {@code busybox}.
 *
 * <p>Properties:
 *
 * <ul>
 *   <li>{@code -Dadvice.incidents=60}: this many incidents, with consecutive seeds; 20 by default
 *   <li>{@code -Dadvice.seed=100}: the first seed; 0 by default. Ten seeds share a cluster, and 60
 *       cover all kinds of cluster
 *   <li>{@code -Dadvice.product=DIR}: uses {@code bin/} of another built checkout
 * </ul>
 *
 * <p>Each incident draws:
 *
 * <ul>
 *   <li>up to two kinds of damage to the node, weighted roughly as in public reports: cluster, node
 *       and directory IDs, {@code meta.properties}, permissions, foreign folders, a full volume,
 *       the metadata log, checkpoints, a torn write, a log that is lost, misplaced or in two
 *       directories, and a volume that is empty, restored from a backup, one level off, another
 *       broker's or another cluster's
 *   <li>stops: node and peer are each stopped cleanly, killed, or lose a random unflushed tail of
 *       each log, in either order; the peer restarts by itself, stays down, or stays down unread; a
 *       third replica is live and behind
 *   <li>up to three log folders, on either: a {@code -future} copy, a stray or a {@code .swap}
 *       file, beside the original or in its place; a missing or empty segment; checkpoints older
 *       than the log
 *   <li>history: the node is a follower, last in sync or the only replica; DeleteRecords before or
 *       after the stops; somebody else's unclean election; a recreated topic; no start was tried
 *   <li>cluster: a separate controller, combined nodes with a static or dynamic quorum, or
 *       ZooKeeper; the ELR on or off; minimum ISR 1, 2 or both; JBOD; a separate {@code
 *       metadata.log.dir}
 *   <li>host: symbolic links, a backup copy, BusyBox, another PID namespace, a service user, log
 *       and file times that are 7 minutes off, a process that restarts by itself
 *   <li>operator: uses {@code --log-dirs}, {@code --broker-shell} or both; logs in as root or as
 *       Kafka's user; runs each remedy twice; begins with the node or with the peer
 *   <li>limits: the product reaches the node's shell over SSH, on a line between 40 ms with 10 MB/s
 *       and 200 ms with 100 kB/s; it verifies only 0, 4 or 500 kB of segments unasked
 *   <li>a second outage, during the recovery or after the restore: see {@link AdviceSecondOutage}
 * </ul>
 *
 * <p>Scripts make the folders' states and the lost tails. The peer's kill is a clean stop after
 * which it gets back the files that it had while it ran. With combined nodes the peer stops first
 * and always restarts, because the quorum needs it. No host reboots: the times of {@code
 * replication-offset-checkpoint} tell a power cut from a kill, if the lab is on a block device.
 * Each incident has its own cache folder.
 *
 * <p>The operator runs each remedy as one script on the node's host, and the commands of the
 * printed steps that save or elect for that node. It starts a broker only on a verdict to start,
 * also one at a risk. It attends to one broker and asks again, until there is no new step. Only
 * then does it supply the disk of an unread peer. Of prose, it follows only {@code Set KEY=VALUE in
 * FILE} and the advice to correct a configured node ID. It accepts an offer to verify first after a
 * power cut or with damaged segments, and otherwise in half of the incidents. At the end it runs
 * the printed restores.
 *
 * <p>An incident fails if a step that was taken is printed again with the same verdict, repairs,
 * leaders and ISRs, or if two brokers are each kept down for the other. A step that only asks for
 * the same check counts too. A wait for something under way does not, nor does a remedy that fails
 * beside a process that restarts by itself.
 *
 * <p>A stock consumer and a search of the segment files judge the result:
 *
 * <ul>
 *   <li>Every acknowledged record that the damage left on a broker's volumes is in its topic or in
 *       the salvage. It may instead remain on a broker that stays down, or on any broker while its
 *       partition lacks a leader or its minimum ISR. Backup copies beside a directory do not count,
 *       nor do records that a consumer read before DeleteRecords removed them.
 *   <li>No record of another cluster or of a deleted topic is served, and no healthy node dies.
 *   <li>The {@code netResult} of the last check shows no less loss than there is unless it says
 *       unknown, no more put back than is there, and no exact loss that did not happen.
 *   <li>In a run of 20 or more, at least a third of the incidents had a second outage.
 *   <li>In a run of 20 or more, at least 90 % of the stopped brokers that can return are back. A
 *       broker is back once it is in every ISR, except of partitions that wait for another stopped
 *       broker, and, if it is a voter, follows the quorum. All can return, except a node whose draw
 *       destroys a log that no other replica may replace.
 * </ul>
 *
 * <p>A run continues after a failure and lists all failing seeds. In {@code
 * console/target/random-advice}, {@code progress-<first seed>.txt} gets a line for each incident
 * with each broker's first verdict, and ends with the share of each verdict. {@code
 * seed-<seed>.txt} has an incident's commands and their output, and {@code seed-<seed>-server.log}
 * is the node's log. {@code seed-<seed>-state} has the journals. Runs with different seeds can work
 * side by side.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RandomAdviceIT {
  private static final int ENOUGH_FOR_A_SHARE = 20;
  private static final int PERCENT_BROUGHT_BACK = 90;
  private static final Path HOME = Tool.BIN.toAbsolutePath().normalize().getParent();
  private static final Path REPORTS = HOME.resolve("console/target/random-advice");

  @TempDir Path foreign;
  private final Path product = HOME.resolve(System.getProperty("advice.product", ""));
  private Optional<AdviceCluster> running = Optional.empty();
  private boolean nodeIsIntact;

  /** An incident at the moment when the operator is called. */
  private record Stage(AdviceCluster cluster, AdviceJudge judge, Map<String, String> known) {}

  private record Outcome(
      List<String> faults,
      boolean nodeIsBack,
      boolean peerIsBack,
      OptionalInt killedAgain,
      AdviceCount.Grade sum,
      Map<Integer, Verdict> firstVerdicts,
      List<String> steps) {
    boolean peerWasDown(AdviceDraw draw) {
      return draw.stops().peerStaysDown() || killedAgain.equals(OptionalInt.of(AdvicePeer.ID));
    }
  }

  @Test
  void following_the_advice_loses_nothing_and_mostly_brings_the_node_back() throws Exception {
    AdviceHost.assumePossible();
    long first = Long.getLong("advice.seed", 0);
    List<AdviceDraw> draws = new ArrayList<>();
    for (int n = 0; n < Integer.getInteger("advice.incidents", ENOUGH_FOR_A_SHARE); n++) {
      draws.add(AdviceDraw.of(first + n));
    }
    if (draws.stream().anyMatch(RandomAdviceIT::needsForeignCluster)) {
      ForeignCluster.saveTo(foreign);
    }
    Path progress = Files.createDirectories(REPORTS).resolve("progress-" + first + ".txt");
    Files.writeString(progress, "");
    Map<Long, List<String>> failures = new TreeMap<>();
    List<String> leftDown = new ArrayList<>();
    List<Verdict> verdicts = new ArrayList<>();
    List<AdviceCount.Grade> sums = new ArrayList<>();
    int secondOutages = 0;
    int survivable = 0;
    for (AdviceDraw draw : draws) {
      AdviceTranscript transcript = new AdviceTranscript(report(draw, ".txt"));
      Outcome outcome = run(draw, transcript);
      if (!outcome.faults().isEmpty()) {
        failures.put(draw.seed(), outcome.faults());
      }
      if (draw.nodeCanReturn()) {
        survivable++;
        if (!outcome.nodeIsBack()) {
          leftDown.add("node of " + draw.seed());
        }
      }
      if (outcome.peerWasDown(draw)) {
        survivable++;
        if (!outcome.peerIsBack()) {
          leftDown.add("peer of " + draw.seed());
        }
      }
      sums.add(outcome.sum());
      secondOutages += outcome.killedAgain().isPresent() ? 1 : 0;
      verdicts.addAll(outcome.firstVerdicts().values());
      String line = describe(draw, outcome, transcript.seconds());
      transcript.note(line);
      append(progress, line);
    }
    int back = survivable - leftDown.size();
    String summary =
        "Failing seeds: %s. Brought back: %d of %d that can return; not %s. First verdicts: %s."
                .formatted(failures.keySet(), back, survivable, leftDown, shares(verdicts))
            + " Second outages: %d of %d. Sums: %s."
                .formatted(secondOutages, draws.size(), tally(sums));
    append(progress, summary);
    assertThat(failures).as(summary).isEmpty();
    if (draws.size() >= ENOUGH_FOR_A_SHARE) {
      assertThat(100 * back).as(summary).isGreaterThanOrEqualTo(PERCENT_BROUGHT_BACK * survivable);
      assertThat(3 * secondOutages).as(summary).isGreaterThanOrEqualTo(draws.size());
    }
  }

  private static String tally(List<AdviceCount.Grade> sums) {
    int exact = Collections.frequency(sums, AdviceCount.Grade.EXACT);
    return "%d complete, of which %d exact; %d incomplete; %d absent"
        .formatted(
            exact + Collections.frequency(sums, AdviceCount.Grade.COMPLETE),
            exact,
            Collections.frequency(sums, AdviceCount.Grade.INCOMPLETE),
            Collections.frequency(sums, AdviceCount.Grade.NONE));
  }

  private static String shares(List<Verdict> verdicts) {
    List<String> shares = new ArrayList<>();
    for (Verdict verdict : Verdict.values()) {
      int count = Collections.frequency(verdicts, verdict);
      if (count > 0) {
        shares.add("%s %d (%.0f %%)".formatted(verdict, count, 100.0 * count / verdicts.size()));
      }
    }
    return String.join(", ", shares);
  }

  private static boolean needsForeignCluster(AdviceDraw draw) {
    return draw.has(AdviceDamage.OTHER_CLUSTERS_DISK)
        || draw.has(AdviceDamage.OTHER_CLUSTERS_METADATA);
  }

  private static Path report(AdviceDraw draw, String suffix) {
    return REPORTS.resolve("seed-" + draw.seed() + suffix);
  }

  private static void append(Path progress, String line) throws Exception {
    System.out.println(line);
    Files.writeString(progress, line + "\n", StandardOpenOption.APPEND);
  }

  private static String describe(AdviceDraw draw, Outcome outcome, double seconds) {
    String peer = outcome.peerIsBack() ? ", peer back" : ", peer not back";
    return "seed %d, %.0f s: %s, sum %s, first verdicts %s, node %s%s%s after %s | %s"
        .formatted(
            draw.seed(),
            seconds,
            outcome.faults().isEmpty() ? "safe" : "FAILED " + outcome.faults(),
            outcome.sum(),
            outcome.firstVerdicts(),
            outcome.nodeIsBack() ? "back" : "not back",
            draw.nodeCanReturn() ? "" : " (needs an election)",
            outcome.peerWasDown(draw) ? peer : "",
            outcome.steps(),
            draw);
  }

  /** An incident that cannot be played to its end fails, and the next one gets a new cluster. */
  private Outcome run(AdviceDraw draw, AdviceTranscript transcript) throws Exception {
    transcript.note(draw.toString());
    List<String> steps = new ArrayList<>();
    try {
      Stage stage = stage(draw, transcript);
      Outcome outcome = play(draw, stage, transcript, steps);
      boolean smallVolume = draw.has(AdviceDamage.FULL_VOLUME);
      nodeIsIntact = outcome.nodeIsBack() && outcome.faults().isEmpty() && !smallVolume;
      keepLog(draw, stage.cluster());
      return outcome;
    } catch (Exception | AssertionError e) {
      StringWriter trace = new StringWriter();
      e.printStackTrace(new PrintWriter(trace));
      transcript.note(trace.toString());
      String fault = "not played to its end: " + e.toString().strip().replaceAll("\\s+", " ");
      if (running.isPresent()) {
        keepLog(draw, running.get());
        List<Integer> dead = running.get().deadBystanders();
        if (!dead.isEmpty() && !steps.isEmpty()) {
          fault = "healthy nodes died: " + dead;
        }
      }
      closeCluster();
      return new Outcome(
          List.of(fault),
          false,
          false,
          OptionalInt.empty(),
          AdviceCount.Grade.NONE,
          Map.of(),
          steps);
    }
  }

  private static void keepState(AdviceDraw draw, Path state) throws Exception {
    String copy = "rm -rf \"$1\"; cp -a \"$0\" \"$1\"";
    AdviceTranscript.runUnrecorded(
        List.of("sh", "-c", copy, state.toString(), report(draw, "-state").toString()), Map.of());
  }

  private static void keepLog(AdviceDraw draw, AdviceCluster cluster) throws Exception {
    Files.copy(
        cluster.node.log(), report(draw, "-server.log"), StandardCopyOption.REPLACE_EXISTING);
  }

  /** What earlier incidents did to the cluster must not fail this one. */
  private Stage stage(AdviceDraw draw, AdviceTranscript transcript) throws Exception {
    if (running.isPresent() && running.get().quorum == draw.quorum()) {
      try {
        return stage(draw, running.get(), transcript);
      } catch (Exception | AssertionError e) {
        transcript.note("The last incident's cluster is replaced: " + e);
      }
    }
    closeCluster();
    running = Optional.of(AdviceCluster.start(draw.quorum()));
    return stage(draw, running.get(), transcript);
  }

  private Stage stage(AdviceDraw draw, AdviceCluster cluster, AdviceTranscript transcript)
      throws Exception {
    cluster.prepare(draw, nodeIsIntact);
    transcript.note("The cluster is ready.");
    AdviceJudge judge = new AdviceJudge(draw, cluster);
    AdviceIncident incident = new AdviceIncident(draw, cluster, judge, transcript);
    Map<String, String> known = incident.bringAbout(foreign);
    transcript.note(judge.noteReadable() + " acknowledged records are on the disks.");
    return new Stage(cluster, judge, known);
  }

  private Outcome play(
      AdviceDraw draw, Stage stage, AdviceTranscript transcript, List<String> steps)
      throws Exception {
    AdviceCluster cluster = stage.cluster();
    AdviceSecondOutage second = new AdviceSecondOutage(draw, cluster, stage.judge(), transcript);
    AdviceOperator operator =
        new AdviceOperator(product, draw, cluster, transcript, second, stage.known());
    JsonNode lastCheck;
    try {
      lastCheck = operator.work();
    } finally {
      steps.addAll(operator.steps());
      keepState(draw, operator.state());
    }
    assertThat(cluster.deadBystanders()).as("healthy nodes that died").isEmpty();
    List<String> faults = new ArrayList<>(operator.faults());
    AdviceJudge.Result result = stage.judge().judge(operator.salvage());
    faults.addAll(result.faults());
    Optional<NetSum> sum = NetSum.in(lastCheck);
    transcript.note("The judge has %s, and the product %s.".formatted(result.count(), sum));
    if (sum.isPresent()) {
      faults.addAll(result.count().refute(sum.get()));
    } else if (result.count().missing() > 0 && lastCheck.required("exitStatus").asInt() == 0) {
      faults.add("records are missing, and the last check succeeds without a sum");
    }
    assertThat(cluster.deadBystanders()).as("healthy nodes that died").isEmpty();
    return new Outcome(
        faults,
        cluster.isBack(cluster.id, draw.partitions()),
        cluster.isBack(AdvicePeer.ID, draw.partitions()),
        second.killed(),
        sum.map(result.count()::grade).orElse(AdviceCount.Grade.NONE),
        operator.firstVerdicts(),
        steps);
  }

  @AfterEach
  void closeCluster() throws Exception {
    Optional<AdviceCluster> cluster = running;
    running = Optional.empty();
    if (cluster.isPresent()) {
      cluster.get().close();
    }
  }
}
