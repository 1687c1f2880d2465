package dev.kafkarecovery.lab;

import java.nio.file.Path;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Reads {@code leader-epoch-checkpoint}, the only local trace of offloaded records. */
public final class EpochCheckpoint {

  private EpochCheckpoint() {}

  /** Leader epochs by their first offset; empty if the partition's folder has no such file. */
  public static NavigableMap<Long, Integer> read(Path folder) {
    NavigableMap<Long, Integer> epochs = new TreeMap<>();
    Folders.textFrom(folder.resolve("leader-epoch-checkpoint"), 0)
        .lines()
        .skip(2)
        .map(line -> line.split(" ", 2))
        .forEach(entry -> epochs.put(Long.valueOf(entry[1]), Integer.valueOf(entry[0])));
    return epochs;
  }
}
