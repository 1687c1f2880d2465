package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDraw.Condition;
import dev.kafkarecovery.incident.AdviceDraw.OddLog;
import dev.kafkarecovery.incident.AdviceStops.Fate;
import dev.kafkarecovery.incident.AdviceStops.Stop;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.kafka.common.TopicPartition;

/** Brings about what was drawn: writes records, stops brokers, and damages their disks. */
final class AdviceIncident {
  private static final Duration SEGMENT_AGE = Duration.ofMinutes(30);
  private static final long PURGED_RECORDS = 7;
  private static final int CLOCK_MINUTES = 7;
  static final int SMALL = 100;
  private static final int LARGE = 50_000;

  private final AdviceDraw draw;
  private final AdviceCluster cluster;
  private final AdviceJudge judge;
  private final AdviceTranscript transcript;
  private final List<TopicPartition> partitions;
  private final SplittableRandom tails;

  AdviceIncident(
      AdviceDraw draw, AdviceCluster cluster, AdviceJudge judge, AdviceTranscript transcript) {
    this.draw = draw;
    this.cluster = cluster;
    this.judge = judge;
    this.transcript = transcript;
    partitions = draw.partitions();
    tails = new SplittableRandom(draw.seed()).split();
  }

  /**
   * @param foreign the files of {@link ForeignCluster}
   * @return what an operator knows, by the names of the variables in the remedies of 0.4.0
   */
  Map<String, String> bringAbout(Path foreign) throws Exception {
    draw.topics().forEach(this::create);
    settle();
    writeSegments();
    stopBrokers();
    String user = draw.has(Condition.SERVICE_USER) ? AdviceHost.SERVICE_USER : AdviceHost.ROOT;
    TopicPartition target = partitions.get(0);
    Path damaged = damage(target, user, foreign);
    if (draw.triesToStart()) {
      tryToStart();
    }
    cluster.awaitFenced();
    for (int broker : restarted()) {
      cluster.awaitListed(broker, true);
    }
    settle();
    transcript.note("The node is fenced.");
    goOnWithoutTheNode();
    if (draw.has(Condition.RESTARTS_BY_ITSELF)) {
      cluster.node.supervise();
    }
    Map<String, String> known = new HashMap<>();
    known.put("SERVER_PROPERTIES", cluster.disks.settingsFile().toString());
    known.put("LOG_DIRS", AdviceDisks.join(" ", cluster.disks.configured()));
    known.put("LOG_DIR", damaged.toString());
    known.put("METADATA_DIR", cluster.disks.metadataDir().toString());
    known.put("CLUSTER_ID", cluster.admin().describeCluster().clusterId().get());
    known.put("TOPIC_ID", topicId(target.topic()));
    known.put("KAFKA_USER", user);
    return known;
  }

  private String topicId(String topic) throws Exception {
    return cluster
        .admin()
        .describeTopics(List.of(topic))
        .allTopicNames()
        .get()
        .get(topic)
        .topicId()
        .toString();
  }

  private void create(AdviceTopic topic) {
    Map<String, String> settings =
        Map.of(
            "min.insync.replicas", Integer.toString(topic.minIsr(draw)),
            "segment.ms", Long.toString(SEGMENT_AGE.toMillis()));
    new Topics(cluster.admin())
        .create(topic.nameIn(draw), topic.assignment(draw, cluster.id), settings);
  }

  private void settle() throws Exception {
    if (!cluster.settles(partitions, AdviceCluster.LIMIT)) {
      throw new AssertionError("The replicas do not settle: " + cluster.describe(partitions));
    }
  }

  /** Gives each log three segments: Kafka rolls them by the times of their records. */
  private void writeSegments() throws Exception {
    int bytes = draw.has(AdviceDamage.FULL_VOLUME) ? LARGE : SMALL;
    judge.write(partitions, bytes, SEGMENT_AGE.multipliedBy(4));
    judge.write(partitions, SMALL, SEGMENT_AGE.multipliedBy(2));
    write(partitions);
    cluster.disks.copyWhileRunning(draw.seed());
    if (draw.has(Condition.PURGED_BEFORE)) {
      judge.purge(partitions, PURGED_RECORDS);
    }
    if (draw.has(Condition.THIRD_REPLICA_BEHIND)) {
      cluster.lab.stopBroker(AdviceCluster.BEHIND);
      settle();
    }
    write(partitions);
    transcript.note("The records are written.");
  }

  private void write(List<TopicPartition> targets) throws Exception {
    judge.write(targets, SMALL, Duration.ZERO);
  }

  private void stopBrokers() throws Exception {
    if (draw.stops().nodeLast()) {
      stopPeer();
      writeBetweenStops();
      stopNode();
    } else {
      stopNode();
      if (draw.stops().peerStops()) {
        cluster.awaitFenced();
        writeBetweenStops();
        stopPeer();
      }
    }
    restarted().forEach(cluster.lab::startBroker);
  }

  private List<Integer> restarted() {
    List<Integer> brokers = new ArrayList<>();
    if (draw.stops().status() == Fate.RESTARTED) {
      brokers.add(AdvicePeer.ID);
    }
    if (draw.has(Condition.THIRD_REPLICA_BEHIND)) {
      brokers.add(AdviceCluster.BEHIND);
    }
    return brokers;
  }

  private void writeBetweenStops() throws Exception {
    settle();
    if (!draw.has(Condition.IDLE)) {
      write(judge.available());
    }
  }

  private void stopNode() throws Exception {
    if (draw.stops().node() == Stop.CLEAN) {
      cluster.node.stop();
    } else {
      cluster.node.kill();
    }
    if (draw.stops().node() == Stop.POWER_CUT) {
      loseUnflushed(cluster.disks.logDirs(), partitions);
    }
    transcript.note("The node is stopped.");
  }

  private void stopPeer() throws Exception {
    cluster.peer.stop(draw.stops().peer());
    if (draw.stops().peer() == Stop.POWER_CUT) {
      List<TopicPartition> logs = new ArrayList<>(partitions);
      logs.removeAll(AdviceTopic.LABELS.partitions(draw));
      loseUnflushed(cluster.peer.logDirs(), logs);
    }
    cluster.awaitListed(AdvicePeer.ID, false);
    transcript.note("The peer is stopped.");
  }

  private void loseUnflushed(List<Path> logDirs, List<TopicPartition> logs) throws Exception {
    for (TopicPartition log : logs) {
      // Some logs lose the whole segment, and some nothing.
      int percent = Math.max(0, tails.nextInt(-20, 130));
      if (percent < 100) {
        AdviceFolder.loseUnflushed(logDirs, log, percent);
        transcript.note("%s keeps %d %% of its active segment.".formatted(log, percent));
      }
    }
  }

  private Path damage(TopicPartition target, String user, Path foreign) throws Exception {
    int clockMinutes = 0;
    if (draw.has(Condition.CLOCK_AHEAD)) {
      clockMinutes = CLOCK_MINUTES;
    } else if (draw.has(Condition.CLOCK_BEHIND)) {
      clockMinutes = -CLOCK_MINUTES;
    }
    cluster.node.configure(user, clockMinutes);
    cluster.disks.arrange(draw, user);
    if (draw.stops().node() == Stop.KILLED) {
      cluster.disks.showKill();
    }
    for (OddLog log : draw.oddLogs()) {
      List<Path> logDirs = log.onPeer() ? cluster.peer.logDirs() : cluster.disks.logDirs();
      log.state().bringAbout(logDirs, log.topic().partitions(draw).get(log.partition()));
    }
    Path peer = cluster.lab.dir().resolve("peer");
    if (draw.has(AdviceDamage.OTHER_BROKERS_DISK)) {
      // A checkpoint file can be renamed during the copy, which is then like a crashed disk.
      String copy = "rm -rf \"$1\"; cp -a \"$0\" \"$1\"; chown -R \"$2:\" \"$1\"";
      String source = cluster.lab.logDirs(AdviceCluster.STEADY).get(0).toString();
      AdviceTranscript.runUnrecorded(
          List.of("sh", "-c", copy, source, peer.toString(), user), Map.of());
    }
    Path damaged =
        cluster.disks.damage(
            draw,
            target,
            Map.of("KAFKA_USER", user, "FOREIGN", foreign.toString(), "PEER", peer.toString()));
    if (draw.stops().node() == Stop.POWER_CUT) {
      cluster.disks.showPowerCut();
    }
    if (draw.stops().peerStaysDown() && draw.stops().peer() == Stop.POWER_CUT) {
      cluster.peer.showPowerCut();
    }
    if (clockMinutes != 0) {
      cluster.disks.shiftTimes(clockMinutes);
    }
    transcript.note("The damage is done, around %s in %s.".formatted(target, damaged));
    return damaged;
  }

  /** Kafka can serve despite some damage, as with one failed directory of two. */
  private void tryToStart() throws Exception {
    cluster.awaitFenced();
    cluster.node.launch();
    if (cluster.awaitStart() && cluster.keepsRunning()) {
      transcript.note("The node serves despite the damage, and is stopped again.");
      cluster.node.stop();
    } else {
      transcript.note("The node has failed to start.");
    }
  }

  private void goOnWithoutTheNode() throws Exception {
    if (draw.has(Condition.FOREIGN_ELECTION)) {
      cluster.electUncleanly(AdviceTopic.PAYMENTS.partitions(draw));
    }
    if (draw.has(Condition.RECREATED_TOPIC)) {
      cluster.admin().deleteTopics(List.of(AdviceTopic.ORDERS.nameIn(draw))).all().get();
      judge.forget(AdviceTopic.ORDERS.partitions(draw));
      create(AdviceTopic.ORDERS);
    }
    settle();
    List<TopicPartition> available = judge.available();
    write(available);
    if (draw.has(Condition.PURGED_AFTER)) {
      // Enough to pass the end of every stopped replica's log.
      for (int n = 0; n < 3; n++) {
        write(available);
      }
      judge.purge(available, Long.MAX_VALUE);
    }
  }
}
