package dev.kafkarecovery.cli;

import dev.kafkarecovery.store.TextFile;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;

/** A file to read, where {@code -} is standard input. */
final class StandardInput implements ITypeConverter<Path> {
  @Override
  public Path convert(String text) {
    return text.equals("-") ? TextFile.STANDARD_INPUT : Commands.path(text);
  }
}
