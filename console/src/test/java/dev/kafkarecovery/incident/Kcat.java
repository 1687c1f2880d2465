package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/** A librdkafka consumer. Debian 12's neither sends nor checks the leader epoch of a commit. */
final class Kcat {
  private Kcat() {}

  /** Joins a group, reads to the end and commits. Returns each record as {@code topic-0@offset}. */
  static List<String> consume(
      Path folder, String servers, String group, Collection<TopicPartition> partitions)
      throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                "kcat",
                "-b",
                servers,
                "-e",
                "-f",
                "%t-%p@%o\\n",
                "-X",
                "auto.offset.reset=latest",
                "-X",
                "fetch.wait.max.ms=50",
                "-G",
                group));
    partitions.stream().map(TopicPartition::topic).distinct().forEach(command::add);
    Path out = Files.createTempFile(folder, "kcat", ".out");
    Path err = Files.createTempFile(folder, "kcat", ".err");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    Tool.Run run = new Tool.Running(process, out, err).await();
    assertThat(run.status()).as(run.err()).isZero();
    return run.out().lines().toList();
  }
}
