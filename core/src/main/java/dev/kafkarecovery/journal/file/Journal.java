package dev.kafkarecovery.journal.file;

import java.io.UncheckedIOException;
import java.util.Map;

/** A record of everything that changes a cluster, written before and after each request. */
public interface Journal {
  /** Keeps nothing; for tests and dry runs. */
  Journal NONE = (event, fields) -> {};

  /**
   * Appends a line and forces it to disk.
   *
   * @param fields strings, numbers, booleans, records, lists and maps of these
   * @throws UncheckedIOException if it cannot be written: then nothing must be sent
   */
  void write(String event, Map<String, ?> fields);
}
