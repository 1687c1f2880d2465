package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.store.InputFile;
import java.nio.file.Path;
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

  /** A topic, or one of its partitions. */
  static final class OneTopic {
    @Option(names = "--topic", required = true, paramLabel = "<topic>", description = "One topic.")
    private String topic = "";

    @Option(names = "--partition", paramLabel = "<n>", description = "Only this partition of it.")
    private @Nullable Integer partition;
  }

  /**
   * The topic that was named without a partition. {@link #targets} does not know its partitions.
   */
  public Optional<String> wholeTopic() {
    return one != null && one.partition == null
        ? Optional.of(OnePartition.id(one.topic, 0).topic())
        : Optional.empty();
  }

  /** To be called once: the file may be a pipe. */
  public Targets targets() {
    if (one != null) {
      return Targets.of(
          Set.of(OnePartition.id(one.topic, one.partition == null ? 0 : one.partition)));
    }
    return input == null ? Targets.ALL_OFFLINE : Targets.of(InputFile.read(input));
  }
}
