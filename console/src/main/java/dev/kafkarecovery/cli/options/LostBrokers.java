package dev.kafkarecovery.cli.options;

import java.util.Set;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Which brokers are declared lost: a picocli mixin. */
public final class LostBrokers {
  @Option(
      names = "--lost-brokers",
      paramLabel = "<id,...>",
      split = "(?<=\\d)[,\\h]+",
      converter = BrokerId.class,
      hideParamSyntax = true,
      description =
          "Brokers that will not come back. Records on disks that can be read are still saved.")
  private Set<Integer> ids = Set.of();

  public Set<Integer> ids() {
    return ids;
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
