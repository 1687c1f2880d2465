package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.node.causes.Cause.Trait;
import java.util.List;
import java.util.stream.Stream;

/**
 * All causes, from Kafka 2.8 to 4.4. One that has only advice is an entry here or in the list of
 * its family. One that the disk shows has a class of its own. Each has a sample log in the tests.
 */
public final class Causes {

  public static final Cause LOCK =
      new Cause(StartFault.LOCK, "another process holds its lock")
          .withPath("another process has locked %s")
          .sign("Failed to acquire lock on file", "\\.lock in (.*?)\\. A Kafka instance")
          .advice(
              "Find the process that holds .lock in that directory, with fuser -v. If it is an earlier broker on this directory, wait for it or stop it.")
          .warning("Do not delete .lock: two brokers would then write to the same logs.");

  public static final Cause ID_IN_USE =
      new Cause("id-in-use", "its ID is in use")
          .retriedSign("DUPLICATE_BROKER_REGISTRATION")
          .signs("NodeExistsException", "is already registered on the path")
          .sign("Error while creating ephemeral at /brokers", "()already exists")
          .advice(
              "Another process is registered with its ID, or its last session has not expired. Make sure that only one runs, and wait 20 s.")
          .warning(Warnings.KEEP_META);

  /** See docs/reference/kafka-facts.md, "Eligible leader replicas". */
  public static final Cause REGISTRATION =
      new Cause("registration", "the controller fails when it registers")
          .retriedSign("controller returned error UNKNOWN_SERVER_ERROR")
          .advice(
              "Only the active controller's log says why: read the error there. If it says \"existed in isrMembers, but not in the topics map\", a deleted topic still counts this broker as an eligible leader replica (ELR). Only then, switch ELR off: kafka-features.sh downgrade --feature eligible.leader.replicas.version=0. Kafka then forgets which replicas outside the ISR could lead without a loss, so offline partitions may need an unclean election. Once the broker serves, switch it on again with upgrade and version=1. The error comes back when this broker next crashes.")
          .warning(Warnings.KEEP_META);

  public static final Cause PORT =
      new Cause("port", "it cannot listen on its port")
          .sign("Socket server failed to bind")
          .sign("BindException")
          .traits(Trait.SIDE_EFFECT)
          .advice(
              "First check that this broker does not run already. Stop the process that has the port (ss -ltnp shows it), or correct the address in listeners.");

  /** A broker needs no voters, and a new controller of a dynamic quorum begins in epoch 0. */
  public static final Cause NO_VOTERS =
      new Cause("no-voters", "it is a controller, and knows no voters")
          .retriedSign("voters=[]", "()Completed transition to .*\\bepoch=[1-9].* from null")
          .traits(Trait.OF_CONTROLLER)
          .advice(
              "Neither its settings nor its metadata log name any. A static quorum needs controller.quorum.voters on every controller, and controller.quorum.bootstrap.servers does not replace it. Put back the list that it last ran with, unchanged. If it never had one, run kafka-recovery quorum.")
          .warning(Warnings.KEEP_META);

  public static final Cause NO_QUORUM =
      new Cause("no-quorum", "it cannot reach the controllers")
          .sign("unable to register with the controller quorum")
          .sign(
              "Received a fatal error while waiting",
              "()waiting for (?:the controller to acknowledge|the broker to be unfenced|the broker to catch up)")
          .retriedSign("could not be established", "()Raft|ToControllerChannelManager")
          .retriedSign("Error connecting to node", "()Raft|ToControllerChannelManager")
          .retriedSign("still don't know the high water mark")
          .traits(Trait.SIDE_EFFECT, Trait.NEEDS_CONTROLLER)
          .advice(
              "Its log does not show whether the controllers are down or this node cannot find them: kafka-recovery quorum reads them and their settings. If a majority is down, bring it back. Otherwise correct this node's controller.quorum.*, DNS or TLS.")
          .warning(Warnings.KEEP_META);

  /** The other nodes may hold the only metadata that is left, so none of them may start either. */
  public static final Cause QUORUM_REPLACED =
      new Cause("quorum-replaced", "the quorum is not the one that it knew")
          .sign("The leader requested truncation to offset")
          .sign("is different from the voter set read from the state file")
          .traits(Trait.HARMFUL_START)
          .advice(
              "The controllers were formatted again or restored from an older copy, or controller.quorum.voters was changed. The running quorum may be new and empty, and this node may have the only copy of the metadata. kafka-recovery quorum compares the nodes and gives the steps.")
          .warning(
              "Do not restart it, and do not remove its metadata log or quorum-state: it would join that quorum, and set its topics aside.");

  public static final Cause KILLED =
      new Cause("killed", "it was ended while it loaded its logs")
          .sign("still starting up, cannot shut down")
          .advice(
              "Give it time and memory: raise the liveness probe's or the service's start timeout, or its memory limit. Each start repeats the recovery. dmesg shows whether the kernel killed it.")
          .warning(Warnings.KEEP_LOGS);

  public static final Cause UNKNOWN =
      new Cause("unknown", "a fatal error of an unknown kind")
          .advice("This tool does not know the error. Read the broker's log around that line.")
          .warning(Warnings.KEEP_LOGS);

  /** In the order in which a line is matched, and in which the faults are repaired. */
  public static final List<Cause> ALL =
      Stream.of(
              PodCauses.ALL,
              LaunchCauses.ALL,
              List.of(FullVolume.CAUSE),
              HostCauses.ALL,
              SettingCauses.ALL,
              List.of(
                  Permissions.CAUSE,
                  LOCK,
                  QUORUM_REPLACED,
                  CorruptQuorumState.CAUSE,
                  DamagedMetadataLog.CAUSE,
                  WrongClusterId.CAUSE,
                  WrongNodeId.CAUSE,
                  MissingMetaProperties.CAUSE,
                  RepeatedDirectoryId.CAUSE,
                  UnexpectedFolder.CAUSE,
                  MisnamedFile.CAUSE,
                  DuplicatePartition.CAUSE,
                  CorruptEpochs.CAUSE,
                  CorruptCheckpoint.CAUSE,
                  MissingTopicId.CAUSE,
                  ID_IN_USE,
                  REGISTRATION,
                  NO_VOTERS),
              ClusterCauses.ALL,
              SettingCauses.VAGUE,
              ClusterCauses.VAGUE,
              List.of(NO_QUORUM),
              HostCauses.VAGUE,
              List.of(KILLED, UNKNOWN))
          .flatMap(List::stream)
          .toList();

  private Causes() {}

  /** The entry of a fault. */
  public static Cause of(StartFault fault) {
    for (Cause cause : ALL) {
      if (cause.code().equals(fault.cause())) {
        return cause;
      }
    }
    throw new IllegalArgumentException("no cause is called " + fault.cause());
  }

  /** Whether the fault may be only an effect of the controllers or ZooKeeper being down. */
  public static boolean needsController(StartFault fault) {
    return of(fault).is(Trait.NEEDS_CONTROLLER);
  }
}
