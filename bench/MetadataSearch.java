import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.disk.MetadataElections;
import dev.kafkarecovery.node.disk.MetadataLogWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Writes a metadata log, or times the search in it. See {@code bench/metadata-speed}. */
final class MetadataSearch {

  private static final int TOPICS = 1_000;
  private static final int PARTITIONS = 100;

  private MetadataSearch() {}

  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[1]);
    if (arguments[0].equals("write")) {
      write(directory, Integer.parseInt(arguments[2]));
      return;
    }
    long begun = System.nanoTime();
    Path folder = MetadataElections.folder(Host.local(), directory).orElseThrow();
    ElectionTraces found = MetadataElections.read(Host.local(), folder, 1, List.of());
    System.out.printf(
        "%,d unclean elections found in %.2f s %s%n",
        found.elections().size(),
        (System.nanoTime() - begun) / 1e9,
        found.searched().get(0).problem());
  }

  /** After the partitions, every record is a change, which costs more than an idle one. */
  private static void write(Path directory, int records) throws IOException {
    int unclean = 0;
    try (MetadataLogWriter log = new MetadataLogWriter(directory)) {
      for (int topic = 0; topic < TOPICS; topic++) {
        log.create("topic-" + topic, PARTITIONS);
      }
      for (int n = 0; n < (records - TOPICS * (PARTITIONS + 1)) / 4; n++) {
        String topic = "topic-" + n % TOPICS;
        int partition = n / TOPICS % PARTITIONS;
        boolean clean = n % 100 != 0;
        log.change(topic, partition, "isr=3 leader=3");
        log.change(topic, partition, "leader=-1");
        log.change(topic, partition, clean ? "leader=3" : "isr=2 leader=2 recovering=1");
        log.change(topic, partition, "isr=1,2,3 recovering=0");
        unclean += clean ? 0 : 1;
      }
    }
    System.out.printf("%,d records written, with %,d unclean elections%n", records, unclean);
  }
}
