package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.Diagnosis;
import dev.kafkarecovery.node.causes.ProbeInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** Reads directories of this machine as those of a stopped node, without a cluster. */
public final class LocalDisks {
  private LocalDisks() {}

  public static BrokerDisks open(List<String> directories) {
    return new BrokerDisks(
        directories,
        BrokerDisks.WrongIdentity.REFUSED,
        new BrokerShells(),
        List.of(),
        Optional.empty());
  }

  public static NodeDisk read(int node, List<Path> directories) throws IOException {
    NodeLayout layout = NodeLayout.of(BrokerSite.named(Host.local(), directories), node, List.of());
    return NodeDisk.read(Host.local(), node, layout, Optional.empty(), BrokerDisks.none());
  }

  public static List<StartFault> faults(NodeDisk disk) throws IOException {
    ProbeInput evidence =
        new ProbeInput(disk, Optional.empty(), Set.of(), OptionalLong.empty(), "aside");
    return Diagnosis.of(evidence, List.of()).faults();
  }
}
