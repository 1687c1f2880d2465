package dev.kafkarecovery.lab.busy;

import dev.kafkarecovery.lab.Folders;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A record that Kafka acknowledged with {@code acks=all}: one line in its topic's file. */
record Receipt(int number, int partition, long offset, long timestamp) {

  private static final int TAIL_BYTES = 256;

  static Path file(Path folder, BusyTopic topic) {
    return folder.resolve(topic.topic + ".acknowledged");
  }

  /** The receipts of a topic, without a line that is half written. */
  static List<Receipt> read(Path folder, BusyTopic topic) {
    String text = Folders.textFrom(file(folder, topic), 0);
    return text.substring(0, text.lastIndexOf('\n') + 1).lines().map(Receipt::parse).toList();
  }

  /** The newest receipt of a topic that has several, read from the end of the file. */
  static Optional<Receipt> last(Path folder, BusyTopic topic) {
    Path file = file(folder, topic);
    String[] lines =
        Folders.textFrom(file, Math.max(0, file.toFile().length() - TAIL_BYTES)).split("\n", -1);
    // The first and the last piece may be parts of lines.
    return lines.length < 3 ? Optional.empty() : Optional.of(parse(lines[lines.length - 2]));
  }

  private static Receipt parse(String line) {
    String[] fields = line.split(" ", -1);
    return new Receipt(
        Integer.parseInt(fields[0]),
        Integer.parseInt(fields[1]),
        Long.parseLong(fields[2]),
        Long.parseLong(fields[3]));
  }

  String line() {
    return number + " " + partition + " " + offset + " " + timestamp + "\n";
  }
}
