package dev.kafkarecovery.host;

import java.nio.file.Path;
import java.util.List;

/**
 * A process on a host. Any of its arguments may be a password, so none is ever printed.
 *
 * @param folder its folder in {@code /proc}
 */
public record HostProcess(Path folder, List<String> arguments) {
  public HostProcess {
    arguments = List.copyOf(arguments);
  }

  @Override
  public String toString() {
    return folder.toString();
  }
}
