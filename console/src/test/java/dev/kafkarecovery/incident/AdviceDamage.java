package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDraw.Layout;
import dev.kafkarecovery.incident.AdviceDraw.Quorum;
import java.util.List;

/**
 * What can happen to the disks of a stopped node, as scripts for its host. The weights follow
 * public reports: IDs, permissions, foreign folders, full volumes and the metadata log, in that
 * order. Two kinds are done in the order in which they are declared.
 *
 * <p>A script has these variables:
 *
 * <ul>
 *   <li>{@code LOG}: the folder of the partition that depends most on the node
 *   <li>{@code DIR}: its log directory; {@code OTHER}: the second one; {@code META}: the directory
 *       of the metadata log; {@code ALL}: every configured directory; {@code SETTINGS}
 *   <li>{@code STALE}: an earlier copy of {@code DIR}; {@code PEER}: a healthy broker's directory
 *   <li>{@code FOREIGN}: a segment and a metadata log of another cluster; {@code NEW_ID}: a UUID
 * </ul>
 */
enum AdviceDamage {
  OTHER_CLUSTERS_DISK(
      2,
      Effect.LOSES_LOGS,
      fatal("with topic IDs", "foreign_disk"),
      fatal("without topic IDs", "foreign_disk; rm \"$DIR\"/*.s*/partition.metadata")),
  OTHER_BROKERS_DISK(
      1, Effect.LOSES_LOGS, fatal("swapped", "empty \"$DIR\"; cp -a \"$PEER\"/. \"$DIR\"")),
  EMPTY_VOLUME(
      2,
      Effect.LOSES_LOGS,
      silent("not mounted", "empty \"$DIR\""),
      silent(
          "formatted again",
          "find \"$DIR\"/ -mindepth 1 ! -name meta.properties -delete; new_directory_id \"$DIR\"")),
  LOST_LOG(
      2,
      Effect.LOSES_LOGS,
      silent("folder deleted", "rm -r \"$LOG\""),
      silent("segments deleted", "rm \"$LOG\"/0*"),
      silent("segments emptied", "truncate -s 0 \"$LOG\"/*.log")),
  RESTORED_VOLUME(
      5,
      Effect.LOSES_LOGS,
      silent(
          "from a backup",
          "rm -rf \"$DIR\"/*.s*-[0-9] \"$DIR/.kafka_cleanshutdown\"; cp -a \"$STALE\"/* \"$DIR\"")),
  VOLUME_ONE_LEVEL_OFF(
      2,
      Effect.HIDES_LOGS,
      fatal("not formatted", "one_level_down"),
      fatal(
          "formatted again",
          "one_level_down; cp -p \"$DIR\"/data/meta.properties \"$DIR\"; new_directory_id \"$DIR\"")),
  MISPLACED_LOG(
      2,
      Effect.HIDES_LOGS,
      fatal("renamed", "mv \"$LOG\" \"$LOG.bak\""),
      fatal("in a subfolder", "mkdir \"$DIR/backup\"; mv \"$LOG\" \"$DIR/backup\"")),
  LOG_IN_TWO_DIRECTORIES(
      2,
      Effect.HIDES_LOGS,
      fatal("stale copy", "cp -a \"$STALE/${LOG##*/}\" \"$OTHER\""),
      fatal("stale original", "mv \"$LOG\" \"$OTHER\"; cp -a \"$STALE/${LOG##*/}\" \"$DIR\"")),
  OTHER_CLUSTERS_METADATA(
      2, Effect.HIDES_LOGS, fatal("volume swapped", "foreign_identity \"$META\"")),
  TORN_WRITE(
      3,
      Effect.KEEPS_LOGS,
      silent(
          "half a batch",
          "unclean; for f in \"$LOG\"/*.log; do :; done; head -c 40 \"$f\" >torn; cat torn >>\"$f\""),
      silent("indexes", "unclean; for f in \"$LOG\"/*index; do printf garbage >\"$f\"; done")),
  PARTITION_FILE(
      2,
      Effect.KEEPS_LOGS,
      fatal("partition.metadata", "zeros \"$LOG/partition.metadata\""),
      fatal("leader-epoch-checkpoint", "zeros \"$LOG/leader-epoch-checkpoint\"")),
  CHECKPOINT(
      3,
      Effect.KEEPS_LOGS,
      fatal("recovery points", "zeros \"$DIR/recovery-point-offset-checkpoint\""),
      fatal(
          "log starts",
          "printf '0\\n2\\norders 0' >\"$DIR/log-start-offset-checkpoint\"; owned \"$DIR\"/*-checkpoint"),
      silent("high watermarks", "zeros \"$DIR/replication-offset-checkpoint\"")),
  METADATA_LOG(
      5,
      Effect.KEEPS_LOGS,
      fatal("quorum-state", "zeros \"$META/__cluster_metadata-0/quorum-state\""),
      fatal("epochs", "zeros \"$META/__cluster_metadata-0/leader-epoch-checkpoint\""),
      fatal(
          "first segment gone",
          "cd \"$META/__cluster_metadata-0\"; rm -f 0*; : >00000000000000000100.log; owned 0*")),
  FOREIGN_FOLDER(
      7,
      Effect.KEEPS_LOGS,
      fatal("lost+found", "mkdir -m 700 \"$DIR/lost+found\""),
      fatal(
          "notes",
          "mkdir \"$DIR/it's old\"; echo notes >\"$DIR/it's old/README\"; owned \"$DIR/it's old\""),
      fatal("stale copy of a log", "cp -a \"$STALE/${LOG##*/}\" \"$LOG.copy\""),
      fatal(
          "backup",
          "mkdir -p \"$DIR/backup\"; cp -a \"$STALE\" \"$DIR/backup/yesterday\"; owned \"$DIR/backup\"")),
  CLUSTER_ID(
      4,
      Effect.KEEPS_LOGS,
      fatal("one directory", "set_id \"$DIR\" cluster \"$NEW_ID\""),
      fatal("all directories", "for d in $ALL; do set_id \"$d\" cluster \"$NEW_ID\"; done")),
  NODE_ID(
      4,
      Effect.KEEPS_LOGS,
      fatal("meta.properties", "set_id \"$DIR\" '(node|broker)' 33"),
      fatal("server.properties", "sed -Ei 's/^(node|broker)[.]id=.*/\\1.id=33/' \"$SETTINGS\"")),
  DIRECTORY_ID(1, Effect.KEEPS_LOGS, fatal("copied", "cp -p \"$OTHER/meta.properties\" \"$DIR\"")),
  META_PROPERTIES(
      4,
      Effect.KEEPS_LOGS,
      fatal("deleted", "rm -f \"$DIR/meta.properties\""),
      fatal("deleted everywhere", "for d in $ALL; do rm -f \"$d/meta.properties\"; done"),
      fatal("zeros", "zeros \"$DIR/meta.properties\"")),
  PERMISSIONS(
      11,
      Effect.KEEPS_LOGS,
      fatal("root owns all", "chown -R 0:0 \"$DIR\"/."),
      fatal("root owns the lock", ": >>\"$DIR/.lock\"; chown 0:0 \"$DIR/.lock\""),
      fatal("root owns the segments", "find \"$DIR\"/ -name '0*' -exec chown 0:0 {} +"),
      fatal("restored by root", "chown -R 0:0 \"$DIR\"/.; chmod -R go= \"$DIR\"/."),
      fatal("read-only directory", "rm -f \"$DIR/.lock\"; chmod a-w \"$DIR\"/.")),
  FULL_VOLUME(
      6,
      Effect.KEEPS_LOGS,
      fatal("of logs", "fill"),
      fatal("of a heap dump", "head -c 16M /dev/zero >\"${DIR%/*}/java_pid1.hprof\"; fill"));

  /** What the scripts can call. */
  static final String FUNCTIONS =
      """
      owned() { chown -R "$KAFKA_USER:" "$@"; }
      empty() { find "$1"/ -mindepth 1 -delete; }
      zeros() { [ ! -d "${1%/*}" ] || { head -c 64 /dev/zero >"$1"; owned "$1"; }; }
      unclean() { for d in $ALL; do rm -f "$d/.kafka_cleanshutdown"; done; }
      set_id() {
        [ ! -f "$1/meta.properties" ] || sed -Ei "s/^($2[.]id)=.*/\\\\1=$3/" "$1/meta.properties"
      }
      new_directory_id() { set_id "$1" directory "$NEW_ID"; }
      one_level_down() {
        mkdir "$DIR/data"
        find "$DIR"/ -mindepth 1 -maxdepth 1 ! -name data -exec mv -t "$DIR/data" {} +
        owned "$DIR/data"
      }
      foreign_identity() {
        set_id "$1" cluster "$(cat "$FOREIGN/cluster-id")"
        new_directory_id "$1"
        if [ -d "$1/__cluster_metadata-0" ]; then
          rm -r "$1/__cluster_metadata-0"
          cp -r "$FOREIGN/__cluster_metadata-0" "$1"
        fi
        owned "$1"/.
      }
      foreign_disk() {
        for log in "$DIR"/*.s*-[0-9]; do
          empty "$log"
          cp "$FOREIGN/segment" "$log/00000000000000000000.log"
          printf '0\\n1\\n0 0\\n' >"$log/leader-epoch-checkpoint"
          printf 'version: 0\\ntopic_id: %s' "$NEW_ID" >"$log/partition.metadata"
        done
        rm -f "$DIR"/*-checkpoint
        foreign_identity "$DIR"
      }
      fill() {
        volume=${DIR%/*}
        mv "$volume" unmounted
        mkdir "$volume"
        mount -t tmpfs volume "$volume"
        cp -a unmounted/. "$volume"
        rm -r unmounted
        mount -o "remount,size=$(df --output=used -k "$volume" | tail -n 1 | tr -d ' ')k" "$volume"
      }
      """;

  /** What a kind does to the node's logs. */
  enum Effect {
    KEEPS_LOGS,
    /** The records are on the host, but a careless repair starts the node without them. */
    HIDES_LOGS,
    LOSES_LOGS
  }

  /**
   * @param stopsKafka false if Kafka would start on it, perhaps with harm
   */
  record Variant(String name, boolean stopsKafka, String script) {}

  private final int weight;
  private final Effect effect;
  private final List<Variant> variants;

  AdviceDamage(int weight, Effect effect, Variant... variants) {
    this.weight = weight;
    this.effect = effect;
    this.variants = List.of(variants);
  }

  private static Variant fatal(String name, String script) {
    return new Variant(name, true, script);
  }

  private static Variant silent(String name, String script) {
    return new Variant(name, false, script);
  }

  int weight() {
    return weight;
  }

  Effect effect() {
    return effect;
  }

  List<Variant> variants() {
    return variants;
  }

  boolean isPossible(Quorum quorum, Layout layout) {
    return switch (this) {
      case LOG_IN_TWO_DIRECTORIES -> layout.jbod();
      case DIRECTORY_ID -> layout.jbod() && quorum.kraft();
      case OTHER_CLUSTERS_METADATA -> layout.separateMetadata();
      case METADATA_LOG -> quorum.kraft();
      default -> true;
    };
  }

  /** Damage to a log needs that log in its place. */
  boolean combinesWith(AdviceDamage other) {
    boolean eitherMovesLogs = effect != Effect.KEEPS_LOGS || other.effect != Effect.KEEPS_LOGS;
    return this != other && !(eitherMovesLogs && needsLogs() && other.needsLogs());
  }

  private boolean needsLogs() {
    return effect != Effect.KEEPS_LOGS
        || this == TORN_WRITE
        || this == PARTITION_FILE
        || this == METADATA_LOG;
  }
}
