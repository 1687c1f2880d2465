package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.store.TextFile;
import dev.kafkarecovery.text.ShellWord;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** A file to read, where {@code -} is standard input. */
public final class StandardInput implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) {
    return text.equals("-") ? TextFile.STANDARD_INPUT : path(text);
  }

  /** Converts any file name of a command line. */
  public static Path path(String text) {
    try {
      return Path.of(ShellWord.read(text));
    } catch (InvalidPathException e) {
      throw new TypeConversionException(
          "'%s' is not a valid file name in this locale: set LC_ALL=C.UTF-8".formatted(text));
    }
  }
}
