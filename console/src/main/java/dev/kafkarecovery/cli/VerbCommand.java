package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A verb of {@code kafka-recovery}. The released programs run the same classes. */
abstract class VerbCommand implements Callable<Integer> {
  final Environment environment;

  @Spec private @Nullable CommandSpec spec;

  VerbCommand(Environment environment) {
    this.environment = environment;
  }

  /** The options of this class that the verb does not take. */
  List<String> notInVerb() {
    return List.of();
  }

  /** The options and parameters of this class that the released program does not take. */
  List<String> notReleased() {
    return List.of();
  }

  final ConfigFile config() {
    return ConfigFile.of(spec);
  }

  /**
   * Refuses options that this run of a verb would ignore.
   *
   * @param when such as {@code with --snapshot}
   */
  final void refuse(String when, List<String> options) {
    for (String option : options) {
      if (!environment.released() && config().typed(option)) {
        throw new UsageException("%s has no effect %s: leave it out".formatted(option, when));
      }
    }
  }
}
