package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.store.InputFile;
import java.nio.file.Path;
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
  private @Nullable OnePartition one;

  /** To be called once: the file may be a pipe. */
  public Targets targets() {
    if (one != null) {
      return Targets.of(Set.of(one.id()));
    }
    return input == null ? Targets.ALL_OFFLINE : Targets.of(InputFile.read(input));
  }
}
