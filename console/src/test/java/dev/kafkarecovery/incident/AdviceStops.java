package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDraw.Quorum;
import java.util.SplittableRandom;

/**
 * How the damaged node and its peer, a second replica, went down.
 *
 * @param peer means nothing if the peer keeps running
 * @param nodeLast the node outlived its peer, and so was the last leader
 */
record AdviceStops(Stop node, Stop peer, Fate status, boolean nodeLast) {
  /**
   * A script that makes the disks below {@code DIR} look as after a power cut. The host cannot
   * reboot, so the high watermarks get a ctime well after their mtime, which no running broker
   * leaves.
   */
  static final String AS_AFTER_A_REBOOT =
      """
      find "$DIR" -name replication-offset-checkpoint | while read -r file; do
        until [ $(($(date +%s) - $(stat -c %Y "$file"))) -ge 7 ]; do sleep 0.2; done
        touch -r "$file" "$file"
      done
      """;

  enum Stop {
    CLEAN,
    KILLED,
    /** Killed, and each log may lose its unflushed tail. */
    POWER_CUT
  }

  /** What has become of the peer when the operator is called. */
  enum Fate {
    KEEPS_RUNNING,
    RESTARTED,
    DOWN,
    /** Its disk is supplied only when nothing more can be done for the node. */
    DOWN_UNREAD
  }

  static AdviceStops draw(SplittableRandom random, Quorum quorum) {
    Stop node = Stop.values()[random.nextInt(Stop.values().length)];
    Stop peer = Stop.values()[random.nextInt(Stop.values().length)];
    int percentile = random.nextInt(100);
    if (percentile < 15) {
      return new AdviceStops(node, peer, Fate.KEEPS_RUNNING, false);
    }
    if (quorum.combined()) {
      // Without two of three voters, no leader changes and no controlled shutdown ends.
      return new AdviceStops(node == Stop.CLEAN ? Stop.KILLED : node, peer, Fate.RESTARTED, true);
    }
    Fate down = percentile < 78 ? Fate.DOWN : Fate.DOWN_UNREAD;
    return new AdviceStops(
        node, peer, percentile < 45 ? Fate.RESTARTED : down, random.nextBoolean());
  }

  boolean peerStops() {
    return status != Fate.KEEPS_RUNNING;
  }

  boolean peerStaysDown() {
    return status == Fate.DOWN || status == Fate.DOWN_UNREAD;
  }

  boolean cutsPower() {
    return node == Stop.POWER_CUT || (peerStops() && peer == Stop.POWER_CUT);
  }

  @Override
  public String toString() {
    if (!peerStops()) {
      return "node " + node;
    }
    return "node %s %s peer %s (%s)".formatted(node, nodeLast ? "after" : "before", peer, status);
  }
}
