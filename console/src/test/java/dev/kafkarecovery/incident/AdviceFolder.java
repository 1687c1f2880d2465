package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.common.TopicPartition;

/**
 * What can be found in one log's folder on a stopped broker. Kafka starts on each of them.
 *
 * <p>A script runs in the folder {@code LOG}, whose segments have the base names {@code FIRST},
 * {@code MIDDLE} and {@code LAST}. {@code FUTURE} and {@code STRAY} are the paths that Kafka would
 * give such copies of it.
 */
enum AdviceFolder {
  FUTURE_COPY(Loss.NONE, "partial_copy \"$FUTURE\""),
  ONLY_FUTURE_COPY(Loss.LOG, "partial_copy \"$FUTURE\"; rm -r \"$LOG\""),
  STRAY_COPY(Loss.NONE, "partial_copy \"$STRAY\""),
  ONLY_STRAY(Loss.LOG, "mv \"$LOG\" \"$STRAY\""),
  SWAP_BESIDE_SEGMENT(Loss.NONE, "cp -p $MIDDLE.log $MIDDLE.log.swap"),
  SWAP_FOR_SEGMENT(Loss.NONE, "mv $FIRST.log $FIRST.log.swap; rm -f $FIRST.*index"),
  FIRST_SEGMENT_MISSING(Loss.RECORDS, "rm $FIRST.*"),
  MIDDLE_SEGMENT_MISSING(Loss.RECORDS, "rm $MIDDLE.*"),
  LAST_SEGMENT_MISSING(Loss.RECORDS, "rm $LAST.*"),
  MIDDLE_SEGMENT_EMPTY(Loss.RECORDS, ": >$MIDDLE.log"),
  OLD_CHECKPOINTS(Loss.NONE, "sed -i \"s/^$ENTRY .*/$ENTRY 0/\" ../*-checkpoint");

  /** What Kafka no longer finds when it loads the folder. */
  enum Loss {
    NONE,
    RECORDS,
    LOG
  }

  private static final String PRELUDE =
      """
      cd "$LOG"
      set -- *.log
      FIRST=${1%.log} MIDDLE=${2%.log} LAST=${3%.log}
      partial_copy() { cp -a "$LOG" "$1"; rm "$1/$LAST".*; }
      """;

  /** Ends in a batch's header, so that no record is left in part. */
  private static final String CUT =
      """
      flushed=$(($(stat -c %s $LAST.log) * PERCENT / 100))
      end=0
      while [ $end -lt $flushed ]; do
        end=$((end + 12 + $(od -An -tu4 --endian=big -j $((end + 8)) -N 4 $LAST.log)))
      done
      truncate -s "<$((end + PERCENT % 2 * 30))" $LAST.log
      """;

  private final Loss loss;
  private final String script;

  AdviceFolder(Loss loss, String script) {
    this.loss = loss;
    this.script = script;
  }

  Loss loss() {
    return loss;
  }

  boolean needsTwoDirectories() {
    return this == FUTURE_COPY || this == ONLY_FUTURE_COPY;
  }

  void bringAbout(List<Path> logDirs, TopicPartition partition) throws Exception {
    run(script, logDirs, partition);
  }

  /** Leaves about this much of the active segment. Kafka flushed the others when it rolled them. */
  static void loseUnflushed(List<Path> logDirs, TopicPartition partition, int percent)
      throws Exception {
    run("PERCENT=" + percent + "\n" + CUT, logDirs, partition);
  }

  private static void run(String script, List<Path> logDirs, TopicPartition partition)
      throws Exception {
    String copy = partition + "." + UUID.randomUUID().toString().replace("-", "");
    Map<String, String> variables = new HashMap<>();
    variables.put("ENTRY", partition.topic() + " " + partition.partition());
    for (Path directory : logDirs) {
      Path log = directory.resolve(partition.toString());
      if (Files.isDirectory(log)) {
        variables.put("LOG", log.toString());
        variables.put("STRAY", directory.resolve(copy + "-stray").toString());
      } else {
        variables.put("FUTURE", directory.resolve(copy + "-future").toString());
      }
    }
    assertThat(variables).as("the folder of %s", partition).containsKey("LOG");
    Tool.Run run =
        AdviceTranscript.runUnrecorded(List.of("sh", "-euc", PRELUDE + script), variables);
    assertThat(run.status()).as("%s: %s%n%s", partition, run.err(), script).isZero();
  }
}
