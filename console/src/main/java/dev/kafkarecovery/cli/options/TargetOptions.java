package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.store.InputFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** Which partitions: one of three. */
public final class TargetOptions {
  // Without a file it is all of them; the option makes that a choice.
  @SuppressWarnings("unused")
  @Option(names = "--all-offline-partitions", description = "All partitions without a leader.")
  private boolean allOffline;

  @Option(
      names = "--path-to-json-file",
      paramLabel = "<file>",
      converter = StandardInput.class,
      description =
          "A file that lists partitions: {\"partitions\":[{\"topic\":\"foo\", \"partitions\":[0,3]}]}.")
  private @Nullable Path input;

  @ArgGroup(exclusive = false)
  private @Nullable OneTopic one;

  /** A topic, or some of its partitions. */
  static final class OneTopic {
    @Option(names = "--topic", required = true, paramLabel = "<topic>", description = "One topic.")
    private String topic = "";

    @Option(
        names = "--partition",
        // A lone comma must not give an empty list, which stands for the whole topic.
        split = "(?<=\\d),(?=\\d)",
        splitSynopsisLabel = ",",
        paramLabel = "<n>",
        description = "Only these partitions of it.")
    private List<Integer> partitions = new ArrayList<>();
  }

  /**
   * The topic that was named without partitions. It limits {@link #targets}, once its partitions
   * are known.
   */
  public Optional<String> wholeTopic() {
    return one != null && one.partitions.isEmpty() ? Optional.of(one.topic) : Optional.empty();
  }

  /** To be called once: the file may be a pipe. */
  public Targets targets() {
    if (one != null && !one.partitions.isEmpty()) {
      Set<TopicPartition> ids = new HashSet<>();
      for (int partition : one.partitions) {
        ids.add(OnePartition.id(one.topic, partition));
      }
      return Targets.of(ids);
    }
    return input == null ? Targets.ALL_OFFLINE : Targets.of(InputFile.read(input));
  }
}
