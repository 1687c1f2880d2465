package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.Deadline;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.DescribeLogDirsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;

/** Asks one broker what this user may do, and which topics the ACLs hide from the metadata. */
final class PermissionReader {
  private final BrokerConnection broker;
  private final Deadline deadline;

  PermissionReader(BrokerConnection broker, Deadline deadline) {
    this.broker = broker;
    this.deadline = deadline;
  }

  /** Whether this user has a permission on the cluster. */
  boolean permits(AclOperation operation) throws BrokerException, InterruptedException {
    DescribeClusterRequestData request =
        new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true);
    int allowed =
        broker
            .send(
                new DescribeClusterRequest.Builder(request),
                DescribeClusterResponse.class,
                deadline)
            .data()
            .clusterAuthorizedOperations();
    return Utils.from32BitField(allowed).contains(operation.code());
  }

  /** Whether this broker says that it has no authorizer, when asked for a topic's ACLs. */
  boolean lacksAuthorizer(String topic) throws BrokerException, InterruptedException {
    var filter =
        new AclBindingFilter(
            new ResourcePatternFilter(ResourceType.TOPIC, topic, PatternType.LITERAL),
            AccessControlEntryFilter.ANY);
    return broker
        .send(new DescribeAclsRequest.Builder(filter), DescribeAclsResponse.class, deadline)
        .error()
        .is(Errors.SECURITY_DISABLED);
  }

  /** The topics of the replicas in this broker's log directories. */
  Set<String> topicsOnDisk() throws BrokerException, InterruptedException {
    var logs =
        broker
            .send(
                RawRequests.of(new DescribeLogDirsRequestData().setTopics(null)),
                DescribeLogDirsResponse.class,
                deadline)
            .data();
    if (logs.errorCode() == Errors.CLUSTER_AUTHORIZATION_FAILED.code()
        || logs.results().isEmpty()) {
      throw new BrokerException(
          Reason.NOT_AUTHORIZED, "missing DESCRIBE permission on the cluster");
    }
    return logs.results().stream()
        .flatMap(dir -> dir.topics().stream())
        .map(topic -> topic.name())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Those of these topics that the user may not describe. */
  List<String> refused(Set<String> topics) throws BrokerException, InterruptedException {
    MetadataResponseData metadata =
        new MetadataReader(broker, deadline).metadata(Optional.of(topics));
    return metadata.topics().stream()
        .filter(topic -> topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code())
        .map(topic -> String.valueOf(topic.name()))
        .sorted()
        .toList();
  }
}
