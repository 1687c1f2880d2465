package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.causes.Cause.Trait;
import java.util.List;

/** What a node meets in ZooKeeper or the quorum, and in their metadata. */
final class ClusterCauses {

  /** In the order in which a line is matched. */
  static final List<Cause> ALL =
      List.of(
          new Cause("release", "its Kafka release does not fit")
              .signs(
                  "UnsupportedClassVersionError",
                  "Unsupported major.minor version",
                  "controller returned error UNSUPPORTED_VERSION",
                  "No MetadataVersion with",
                  "UnsupportedVersionException: Can't read version",
                  "but this controller only supports",
                  "Unknown metadata.version",
                  "nsupported metadata.version",
                  "KeeperErrorCode = Unimplemented",
                  "Unknown metadata id",
                  "feature incompatibilities",
                  "Feature incompatibilities")
              .traits(Trait.BREAKS_READING)
              .advice(
                  "Use the Kafka and Java releases that it last ran with, or newer ones. Kafka 4 needs Java 17. A release cannot be rolled back below the cluster's metadata.version.")
              .warning(Warnings.KEEP_META),
          new Cause("mode", "its mode does not fit its disk")
              .signs("Found unexpected version in")
              .advice(
                  "The disk is from KRaft and the configuration is for ZooKeeper, or the reverse. Start it with the configuration that it last ran with. A change of mode needs a migration.")
              .warning(Warnings.KEEP_META),
          new Cause("voters", "its list of voters is out of date")
              .signs("is not one of the voters")
              .traits(Trait.HARMFUL_START)
              .advice(
                  "The quorum's leader is not in this node's controller.quorum.voters. Give it the list that the running controllers have. If voters were added to a static quorum, run kafka-recovery quorum first: they may have formed a new, empty one.")
              .warning(Warnings.KEEP_META),
          new Cause("metadata-histories", "its metadata log joins two histories")
              .signs("Found duplicate TopicRecord")
              .traits(Trait.HARMFUL_START)
              .advice(
                  "Two quorums have written this metadata, as after voters were added to a static quorum or formatted again. Keep it down, and copy every node's metadata log. kafka-recovery quorum shows which history holds the topics.")
              .warning(Warnings.KEEP_META),
          new Cause(
                  "ahead-of-leader", "it has more records than the leader, and refuses to truncate")
              .signs("because log truncation is not allowed")
              .advice(
                  "Its disk may hold the only copy of those records. Keep it down, and copy that partition's folder, or save the records with kafka-recovery save.")
              .warning(
                  "Do not enable unclean.leader.election.enable to get it started before they are saved: it then truncates them."),
          new Cause("migration", "its settings do not fit the migration from ZooKeeper")
              .signs(
                  "Should not have ZK migrations enabled",
                  "Cannot load ZkMigrationState",
                  "ZK migration is no longer supported")
              .advice(
                  "Compare zookeeper.metadata.migration.enable, zookeeper.connect and the release on all nodes with the phase that the migration has reached. Finish it on Kafka 3.9 before you upgrade.")
              .warning(Warnings.KEEP_META),
          new Cause("refused-registration", "the controller refuses its registration")
              .retriedSign("because the controller returned error INVALID_REGISTRATION")
              .retriedSign("because the controller returned error BROKER_ID_NOT_REGISTERED")
              .advice(
                  "The controller's log says why. INVALID_REGISTRATION usually means that a directory.id in its meta.properties is another broker's, as on a cloned disk. If so, mount the broker's own volume.")
              .warning(Warnings.KEEP_META),
          new Cause("same-address", "it gets the controller's requests for another broker")
              .incidentalSigns("larger than current broker epoch")
              .advice(
                  "Two brokers probably advertise one address: kafka-recovery check shows whether they do. Give each its own in advertised.listeners."),
          new Cause("plugin-topic", "a plugin cannot create or read its topic")
              .incidentalSigns("Failed to start license store", "InvalidReplicationFactorException")
              .advice(
                  "Confluent Server's licence and metrics topics ask for three replicas. Start enough brokers, or lower their replication factor in the settings. Check the connection between the brokers too."),
          new Cause("not-authorized", "the controllers do not authorize it")
              .signs("Received cluster authorization error")
              .incidentalSigns("ClusterAuthorizationException")
              .retriedSign("CLUSTER_AUTHORIZATION_FAILED")
              .advice(
                  "Let the controller listener authenticate, and put the principal of every node in super.users on all nodes, separated by semicolons. On a plaintext listener that principal is User:ANONYMOUS, which anybody can claim.")
              .warning(Warnings.KEEP_META),
          new Cause("node-login", "another node refuses its login or its TLS handshake")
              .retriedSign("failed authentication due to")
              .advice(
                  "Compare both nodes' settings for the controller and inter-broker listeners: the protocol, the SASL mechanism and credentials, the certificates and their host names.")
              .warning(Warnings.KEEP_META),
          new Cause("zookeeper-login", "ZooKeeper refuses its identity")
              .signs("NoAuthException", "InvalidACLException", "ZooKeeperClientAuthFailedException")
              .retriedSign("SASL authentication failed using login context")
              .retriedSign("SASL authentication with Zookeeper Quorum member failed")
              .incidentalSigns("AuthFailedException", "zookeeper.set.acl is true")
              .advice(
                  "Restore the Client section of its JAAS file, or the certificate, with which the znodes were created, and compare zookeeper.set.acl with the other brokers.")
              .warning(Warnings.KEEP_ZNODES),
          new Cause("zookeeper-reply", "ZooKeeper's reply is too large, or is not ZooKeeper's")
              .sign("Packet len", "()is out of range")
              .advice(
                  "Check that zookeeper.connect names ZooKeeper's client port, with TLS on both sides or neither. If a znode has very many children, raise -Djute.maxbuffer on the brokers and ZooKeeper.")
              .warning(Warnings.KEEP_ZNODES),
          new Cause("no-zookeeper", "it cannot reach ZooKeeper")
              .signs(
                  "ZooKeeperClientTimeoutException",
                  "Timed out waiting for connection to Zookeeper",
                  "Unable to connect to zookeeper server")
              .incidentalSigns(
                  "ConnectionLossException",
                  "SessionExpiredException",
                  "ZooKeeperClientExpiredException",
                  "Unable to canonicalize address")
              .retriedSign("Unable to resolve address")
              .retriedSign("Client session timed out, have not heard from server")
              .retriedSign("Unable to reconnect to ZooKeeper")
              .retriedSign("Session 0x0 for se")
              .retriedSign("Socket error occurred", "()ClientCnxn")
              .traits(Trait.NEEDS_CONTROLLER)
              .advice(
                  "Its log does not show whether ZooKeeper is down or this broker cannot find it: zkServer.sh status on ZooKeeper's hosts does. If it is down, bring it back with its data. Otherwise correct this broker's zookeeper.connect, DNS or TLS.")
              .warning(Warnings.KEEP_META));

  /** These name a symptom, so they are matched after all others. */
  static final List<Cause> VAGUE =
      List.of(
          new Cause("metadata-replay", "it cannot apply a record of the metadata log")
              .sign("Unable to apply", "()Unable to apply \\w+ record")
              .traits(Trait.SIDE_EFFECT)
              .advice(
                  "Copy the metadata log of every controller first. If all nodes fail on this record, it is a fault of this Kafka release: look for the error in its issue tracker, and upgrade. If only this one does, kafka-recovery quorum gives the steps.")
              .warning(Warnings.KEEP_META));

  private ClusterCauses() {}
}
