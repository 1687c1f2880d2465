package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShellHost;
import dev.kafkarecovery.host.Shells;
import dev.kafkarecovery.node.Diagnosis;
import dev.kafkarecovery.node.StartInspector;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.causes.ProbeInput;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.node.progress.SourceAddresses;
import dev.kafkarecovery.node.progress.SourceTrial;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.salvage.Salvager;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Times for {@code bench/shell-speed} the reading of disks and logs, here and through a shell. */
final class ShellSpeed {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Broker BROKER = new Broker(3, "127.0.0.1", 9092, "", Broker.State.FENCED);
  private static final int ROUNDS = 3;

  /** The epoch in which the broker last led. A log with an earlier one may be an old copy. */
  private static final int LAST_EPOCH = 1;

  private ShellSpeed() {}

  private interface Work {
    void run() throws Exception;
  }

  /** Arguments: the shell's command, a folder. */
  public static void main(String[] arguments) throws Exception {
    Path work = Path.of(arguments[1]);
    try (BrokerShells shells = Shells.of(arguments[0])) {
      ShellCommand command = ShellCommand.parse(arguments[0]).of(3, BROKER.host());
      ShellHost host = shells.host(command);
      host.now();
      for (int count : new int[] {300, 3_000}) {
        DiskFolder disk = new DiskFolder(work.resolve("logs-" + count), 3, "c");
        List<PartitionState> partitions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
          disk.log(new TopicPartition("t", i)).fill(LAST_EPOCH, 500);
          partitions.add(partition(i));
        }
        long before = host.roundTrips();
        read(disk, shells, partitions);
        System.out.printf("%d logs: %d round trips%n", count, host.roundTrips() - before);
        compare(
            count + " logs, shell against local",
            () -> read(disk, shells, partitions),
            () -> read(disk, new BrokerShells(), partitions));
        if (count == 3_000) {
          advise(disk, shells, partitions);
        }
      }
      salvage(work, shells, command);
    }
    brokerLog(work.resolve("server.log"));
  }

  private static PartitionState partition(int number) {
    return new PartitionState(
        new TopicPartition("t", number),
        DiskFolder.TOPIC_ID,
        OptionalInt.empty(),
        false,
        LAST_EPOCH + 1,
        List.of(
            new Replica(3, Replica.State.FENCED, Observed.unknown(Observed.Reason.NOT_LIVE, ""))),
        List.of(3),
        Observed.known(List.of()),
        List.of(),
        Observed.known(Reassignment.NONE));
  }

  private static BrokerDisks open(DiskFolder disk, BrokerShells shells)
      throws InterruptedException {
    BrokerDisks disks =
        new BrokerDisks(
            List.of("3=" + disk.directory),
            BrokerDisks.WrongIdentity.REFUSED,
            shells,
            List.of(),
            Optional.empty());
    disks.locate(List.of(BROKER), DiskWait.of(LIMIT));
    return disks;
  }

  private static void read(DiskFolder disk, BrokerShells shells, List<PartitionState> partitions)
      throws InterruptedException {
    require(
        open(disk, shells)
            .addLogs(partitions, Set.of(), DiskHints.NONE, new ArrayList<>(), DiskWait.of(LIMIT))
            .stream()
            .allMatch(one -> one.log(3).orElseThrow().endOffset() == 500));
  }

  /** Times the verdict and the rehearsal of two remedies, beside the reading that they follow. */
  private static void advise(DiskFolder disk, BrokerShells shells, List<PartitionState> partitions)
      throws Exception {
    Files.write(disk.directory.resolve("replication-offset-checkpoint"), new byte[40]);
    Files.createDirectory(disk.directory.resolve("backup"));
    double[] reading = new double[ROUNDS];
    double[] advising = new double[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      long began = System.nanoTime();
      BrokerDisks disks = open(disk, shells);
      List<PartitionState> read =
          disks.addLogs(
              partitions, Set.of(), DiskHints.NONE, new ArrayList<>(), DiskWait.of(LIMIT));
      BrokerSite site = disks.site(BROKER).join();
      NodeDisk node =
          NodeDisk.read(site.host(), 3, NodeLayout.of(site, 3, List.of()), Optional.empty(), disks);
      reading[round] = (System.nanoTime() - began) / 1e9;
      ClusterView cluster =
          new ClusterView(
              Snapshots.of("c", Instant.EPOCH, List.of(BROKER), read.size(), read, List.of()),
              Map.of(),
              Optional.of(
                  new Controllers(
                      /* zooKeeper= */ false,
                      100,
                      1,
                      List.of(new Controllers.Member(100, "", "", 0, /* following= */ true)),
                      List.of())),
              any -> Optional.empty(),
              partition -> partition);
      advising[round] =
          seconds(() -> {
            ProbeInput evidence =
                new ProbeInput(node, Optional.of(cluster), Set.of(), OptionalLong.empty(), "aside");
            Remedy remedy = Diagnosis.of(evidence, List.of()).remedy().orElseThrow();
            require(remedy.operations().size() == 2 && remedy.after().startable());
          });
    }
    print("3000 logs, verdict and rehearsal against reading", advising, reading);
  }

  private static void salvage(Path work, BrokerShells shells, ShellCommand command)
      throws Exception {
    DiskFolder disk = new DiskFolder(work.resolve("large"), 3, "c");
    Path segment = disk.log(new TopicPartition("t", 0)).fill(LAST_EPOCH, 10).segment();
    byte[] value = new byte[256 << 10];
    new Random(1).nextBytes(value);
    try (FileChannel file = FileChannel.open(segment, StandardOpenOption.APPEND);
        FileChannel index =
            FileChannel.open(
                Path.of(segment.toString().replace(".log", ".index")),
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING)) {
      for (int offset = 10; offset < 10 + 4_096; offset++) {
        index.write(ByteBuffer.allocate(8).putInt(offset).putInt((int) file.size()).flip());
        file.write(
            MemoryRecords.withRecords(offset, Compression.NONE, LAST_EPOCH, new SimpleRecord(value))
                .buffer());
      }
    }
    Path to = work.resolve("saved");
    compare(
        "1 GiB, salvage against cat",
        () -> {
          BrokerDisks disks = open(disk, shells);
          PartitionState read =
              disks
                  .addLogs(
                      List.of(partition(0)),
                      Set.of(),
                      DiskHints.NONE,
                      new ArrayList<>(),
                      DiskWait.of(LIMIT))
                  .get(0);
          PartitionState both =
              read.withReplicas(
                  List.of(
                      read.replicas().get(0),
                      new Replica(
                          2,
                          Replica.State.ONLINE,
                          Observed.known(
                              new ReplicaLog(0, 0, List.of(), 0, OptionalLong.empty())))));
          try (Salvager salvager = Salvager.open(to, "c", disks::readLog)) {
            salvager.save(
                List.of(
                    new Removal(
                        both, new PlannedElection(both.id(), 2, Optional.empty(), ""), Map.of())),
                () -> false);
            require(salvager.bytesWritten() == Files.size(segment));
          }
          Utils.delete(to.toFile());
        },
        () -> {
          List<String> cat =
              Stream.concat(command.words().stream(), Stream.of("cat", segment.toString()))
                  .toList();
          require(new ProcessBuilder(cat).redirectOutput(to.toFile()).start().waitFor() == 0);
          try (FileChannel copy = FileChannel.open(to, StandardOpenOption.WRITE)) {
            copy.force(true);
          }
          Files.delete(to);
        });
    Files.delete(segment);
  }

  /** The worst case: no start is in the log's end. */
  private static void brokerLog(Path file) throws Exception {
    byte[] lines =
        "[2026-01-02 03:04:05,678] INFO [UnifiedLog partition=t-0, dir=/d] Rolled new log segment at offset 5 in 1 ms. (kafka.log.UnifiedLog)\n"
            .repeat(8_000)
            .getBytes(StandardCharsets.UTF_8);
    try (OutputStream out = Files.newOutputStream(file)) {
      for (long size = 0; size < 1L << 30; size += lines.length) {
        out.write(lines);
      }
    }
    ServerLogSources logs =
        new ServerLogSources(PerBroker.parse(List.of("3=" + file)), PerBroker.NONE);
    System.out.printf(
        "1 GiB of broker log: opened in %.2f s%n",
        seconds(() ->
            SourceTrial.inspect(
                new SourceAddresses(SourceAddresses.Kind.LOG, ""),
                new StartInspector(logs, BrokerDisks.none(), StartInspector.Clusters.NONE),
                List.of(BROKER))));
    Files.delete(file);
  }

  private static double seconds(Work work) throws Exception {
    long began = System.nanoTime();
    work.run();
    return (System.nanoTime() - began) / 1e9;
  }

  private static void compare(String what, Work ours, Work baseline) throws Exception {
    double[][] times = new double[2][ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
      times[1][round] = seconds(baseline);
      times[0][round] = seconds(ours);
    }
    print(what, times[0], times[1]);
  }

  private static void print(String what, double[] ours, double[] baseline) {
    Arrays.sort(ours);
    Arrays.sort(baseline);
    int median = ROUNDS / 2;
    System.out.printf(
        "%s: %.2f s against %.2f s, ratio %.2f%n",
        what, ours[median], baseline[median], ours[median] / baseline[median]);
  }

  private static void require(boolean done) {
    if (!done) {
      throw new IllegalStateException("the work was not done in full");
    }
  }
}
