package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Files of another cluster: its ID, a segment, and its metadata log. */
final class ForeignCluster {
  private static final String SEGMENT = "00000000000000000000.log";
  private static final int RECORDS = 100;
  private static final int LENGTH_POSITION = 8;
  private static final int EPOCH_POSITION = 12;

  /** That of an old cluster, whose log wins the vote of a young one. */
  private static final int METADATA_EPOCH = 500;

  private ForeignCluster() {}

  static void saveTo(Path folder) throws Exception {
    LabSpec spec = LabSpec.defaults().withBrokers(1).withOneJvm(true);
    try (Lab lab = Lab.start(spec, Progress.silent())) {
      new Topics(lab.admin()).create("foreign", List.of(List.of(1)), Map.of());
      try (KafkaProducer<String, String> producer =
          new StockClients(lab, List.of(1), AdviceCluster.LIMIT).producer(Map.of())) {
        for (int n = 0; n < RECORDS; n++) {
          producer.send(new ProducerRecord<>("foreign", "of another cluster " + n)).get();
        }
      }
      Files.writeString(
          folder.resolve("cluster-id"), lab.admin().describeCluster().clusterId().get());
      lab.stopBroker(1);
      Path logs = lab.logDirs(1).get(0);
      Files.copy(logs.resolve("foreign-0").resolve(SEGMENT), folder.resolve("segment"));
      Path source = logs.resolveSibling("metadata").resolve("__cluster_metadata-0");
      Path copy = Files.createDirectory(folder.resolve("__cluster_metadata-0"));
      Files.copy(source.resolve("partition.metadata"), copy.resolve("partition.metadata"));
      Files.write(
          copy.resolve(SEGMENT), withHighEpoch(Files.readAllBytes(source.resolve(SEGMENT))));
      Files.writeString(
          copy.resolve("leader-epoch-checkpoint"), "0\n1\n" + METADATA_EPOCH + " 0\n");
    }
  }

  /** A batch's checksum does not cover its leader epoch. */
  private static byte[] withHighEpoch(byte[] segment) {
    ByteBuffer bytes = ByteBuffer.wrap(segment);
    int batch = 0;
    while (batch < segment.length) {
      bytes.putInt(batch + EPOCH_POSITION, METADATA_EPOCH);
      batch += EPOCH_POSITION + bytes.getInt(batch + LENGTH_POSITION);
    }
    return segment;
  }
}
