package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Does what an operator does with the object store's tools. */
final class RemoteObjects {
  private static final Pattern ROW =
      Pattern.compile("([\\w-]{22}) +\\d+-\\d+ +[\\d,]+ +[\\d,]+ +stored");

  private RemoteObjects() {}

  /** The IDs of the segments that an output lists as copied to remote storage. */
  static List<String> named(String output) {
    return ROW.matcher(output).results().map(row -> row.group(1)).distinct().toList();
  }

  /** Copies the objects with these IDs in their names, indexes included, into one folder. */
  static Path copy(Lab lab, List<String> ids, Path folder) throws IOException {
    Files.createDirectories(folder);
    try (Stream<Path> objects = Files.walk(lab.dir().resolve("remote"))) {
      for (Path object : objects.toList()) {
        String name = object.getFileName().toString();
        if (ids.stream().anyMatch(name::contains)) {
          Files.copy(object, folder.resolve(name));
        }
      }
    }
    return folder;
  }
}
