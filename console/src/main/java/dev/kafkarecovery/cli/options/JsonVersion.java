package dev.kafkarecovery.cli.options;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Which release's JSON to print: a picocli mixin. */
public final class JsonVersion {
  public static final String VARIABLE = "KAFKA_RECOVERY_JSON_VERSION";

  @Option(names = "--json-version", paramLabel = "1|2", converter = Converter.class, hidden = true)
  private int version = 2;

  public boolean isOne() {
    return version == 1;
  }

  /** Refuses versions that this release cannot print. */
  static final class Converter implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.strip().matches("[12]")) {
        throw new TypeConversionException(
            "it, or %s, must be 1 or 2, not '%s'".formatted(VARIABLE, text));
      }
      return Integer.valueOf(text.strip());
    }
  }
}
