package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.text.Verb;
import java.util.Set;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Which brokers are declared lost: a picocli mixin. */
public final class LostBrokers {
  private static final int NONE = -1;

  @Option(
      names = "--lost-brokers",
      paramLabel = "<id,...>",
      split = "(?<=\\d)[,\\h]+",
      converter = IdOrNone.class,
      hideParamSyntax = true,
      description =
          "Brokers that will not come back. Records on disks that can be read are still saved.")
  private Set<Integer> ids = Set.of();

  /** Returns the IDs, for a command that cannot take declarations back. */
  public Set<Integer> ids() {
    if (ids.contains(NONE)) {
      throw new UsageException(
          "--lost-brokers none takes earlier declarations back: give it alone, to "
              + Verb.PARTITIONS.command());
    }
    return ids;
  }

  /** Whether the earlier declarations are taken back. */
  public boolean none() {
    return ids.equals(Set.of(NONE));
  }

  static final class IdOrNone implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      return text.equals("none") ? NONE : new BrokerId().convert(text);
    }
  }

  /** An ID with any spaces around it. */
  static final class BrokerId implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      String id = text.replaceAll("\\h", "");
      if (!id.matches("\\d{1,10}") || Long.parseLong(id) > Integer.MAX_VALUE) {
        throw new TypeConversionException("'%s' is not a broker ID; write 3,4".formatted(text));
      }
      return Integer.valueOf(id);
    }
  }
}
