package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Quorum;
import dev.kafkarecovery.cluster.Quorum.Contact;
import dev.kafkarecovery.cluster.Quorum.Voter;
import dev.kafkarecovery.cluster.Reassignment.Completion;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.kafka.MetadataReader.ClusterMetadata;
import dev.kafkarecovery.node.disk.BrokerDisks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;

/**
 * Finds and contacts the voters of a quorum without a leader. DescribeQuorum needs a leader, so the
 * voters come from a broker's configuration.
 */
record QuorumReader(BrokerClient brokers, BrokerDisks disks) {
  private static final Duration LIMIT = Duration.ofSeconds(3);

  private static final String VOTERS = "controller.quorum.voters";
  private static final String BOOTSTRAP = "controller.quorum.bootstrap.servers";
  private static final String LISTENERS = "controller.listener.names";
  private static final String PROTOCOLS = "listener.security.protocol.map";
  private static final Pattern ENDPOINT =
      Pattern.compile("(?:(\\d{1,9})@)?(?:\\w+://)?\\[?([^\\s,@\\[\\]]+)]?:(\\d{1,5})");

  /**
   * Empty in ZooKeeper mode.
   *
   * @param serving the brokers that answered
   * @param replaced the voters that were last seen to run with a new directory ID
   */
  Optional<Quorum> read(
      ClusterMetadata metadata, Set<Integer> serving, Set<Integer> replaced, Duration diskLimit)
      throws InterruptedException {
    Deadline deadline = Deadline.after(LIMIT);
    Node source = metadata.source();
    Optional<ApiVersionsResponseData> versions = versions(source, deadline);
    if (versions.isEmpty() || AssignmentRules.completion(versions.get()) == Completion.ZOOKEEPER) {
      return Optional.empty();
    }
    Optional<Node> self =
        metadata.liveNodes().values().stream()
            .filter(node -> BrokerClient.address(node).equals(BrokerClient.address(source)))
            .findFirst();
    Observed<Map<String, String>> settings =
        self.isEmpty()
            ? Observed.unknown(Reason.UNREACHABLE, "only the bootstrap address answers")
            : BrokerClient.await(
                brokers.ask(source, broker -> settings(broker, self.get().id(), deadline)),
                deadline);
    var kraft = versions.get().finalizedFeatures().find("kraft.version");
    boolean dynamic =
        (kraft != null && kraft.maxVersionLevel() > 0)
            || settings.asOptional().filter(all -> nodes(all, VOTERS).isEmpty()).isPresent();
    List<MetadataLog> logs = disks.metadataLogs(diskLimit);
    return Optional.of(
        new Quorum(
            settings
                .flatMap(all -> voters(all, dynamic, serving, replaced))
                .map(all -> withoutObservers(all, logs)),
            dynamic,
            logs));
  }

  /** Controllers stay registered after they have left the voter set, which only the log knows. */
  private static List<Voter> withoutObservers(List<Voter> controllers, List<MetadataLog> ranked) {
    Set<Integer> ids =
        ranked.stream()
            .findFirst()
            .flatMap(log -> log.content().asOptional())
            .map(log -> log.voterDirectories().keySet())
            .orElse(Set.of());
    List<Voter> voters =
        controllers.stream().filter(voter -> ids.contains(voter.id().orElse(-1))).toList();
    return !ids.isEmpty() && voters.size() == ids.size() ? voters : controllers;
  }

  private Optional<ApiVersionsResponseData> versions(Node source, Deadline deadline)
      throws InterruptedException {
    return BrokerClient.await(
            brokers.ask(source, broker -> broker.requestVersions(deadline).data()), deadline)
        .asOptional();
  }

  private static Map<String, String> settings(BrokerConnection broker, int id, Deadline deadline)
      throws BrokerException, InterruptedException {
    DescribeConfigsRequestData request =
        new DescribeConfigsRequestData()
            .setResources(
                List.of(
                    new DescribeConfigsResource()
                        .setResourceType(ConfigResource.Type.BROKER.id())
                        .setResourceName(Integer.toString(id))
                        .setConfigurationKeys(List.of(VOTERS, BOOTSTRAP, LISTENERS, PROTOCOLS))));
    Map<String, String> settings = new HashMap<>();
    for (var result :
        broker
            .send(
                new DescribeConfigsRequest.Builder(request),
                DescribeConfigsResponse.class,
                deadline)
            .data()
            .results()) {
      Errors error = Errors.forCode(result.errorCode());
      if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
        throw new BrokerException(
            Reason.NOT_AUTHORIZED, "missing DESCRIBE_CONFIGS permission on the cluster");
      }
      if (error != Errors.NONE) {
        throw new BrokerException(Reason.FAILED, "DescribeConfigs returned " + error.name());
      }
      for (var resourceResult : result.configs()) {
        settings.put(resourceResult.name(), Objects.requireNonNullElse(resourceResult.value(), ""));
      }
    }
    return settings;
  }

  /** Those without an ID get -1. */
  private static List<Node> nodes(Map<String, String> settings, String key) {
    return ENDPOINT
        .matcher(settings.getOrDefault(key, ""))
        .results()
        .map(match ->
            new Node(
                match.group(1) == null ? -1 : Integer.parseInt(match.group(1)),
                match.group(2),
                Integer.parseInt(match.group(3))))
        .toList();
  }

  private static String protocol(Map<String, String> settings) {
    String listener = settings.getOrDefault(LISTENERS, "").split(",", -1)[0].strip();
    return Stream.of(settings.getOrDefault(PROTOCOLS, "").split(",", -1))
        .map(entry -> entry.split(":", 2))
        .filter(pair -> pair.length == 2 && pair[0].strip().equalsIgnoreCase(listener))
        .map(pair -> pair[1].strip().toUpperCase(Locale.ROOT))
        .findFirst()
        .orElse("PLAINTEXT");
  }

  private Observed<List<Voter>> voters(
      Map<String, String> settings, boolean dynamic, Set<Integer> serving, Set<Integer> replaced) {
    List<Node> nodes = nodes(settings, nodes(settings, VOTERS).isEmpty() ? BOOTSTRAP : VOTERS);
    if (nodes.isEmpty()) {
      return Observed.unknown(Reason.UNSUPPORTED, "the broker's configuration names none");
    }
    Map<String, CompletableFuture<VoterProbe>> started = new HashMap<>();
    Function<Node, CompletableFuture<VoterProbe>> probe =
        node ->
            started.computeIfAbsent(
                BrokerClient.address(node),
                any -> VoterProbe.start(node, protocol(settings), brokers.tunnel()));
    List<CompletableFuture<VoterProbe>> probes = nodes.stream().map(probe).toList();
    if (dynamic) {
      nodes =
          probes.stream()
              .map(future -> future.join().registered())
              .filter(all -> !all.isEmpty())
              .findFirst()
              .orElse(nodes);
      probes = nodes.stream().map(probe).toList();
    }
    List<Voter> voters = new ArrayList<>();
    for (int i = 0; i < nodes.size(); i++) {
      Node node = nodes.get(i);
      Contact contact = probes.get(i).join().contact();
      if (!contact.up() && serving.contains(node.id())) {
        contact = Contact.BROKER_ANSWERS;
      }
      if (contact.up() && replaced.contains(node.id())) {
        contact = Contact.CANNOT_VOTE;
      }
      voters.add(
          new Voter(
              node.id() < 0 ? OptionalInt.empty() : OptionalInt.of(node.id()),
              BrokerClient.address(node),
              contact));
    }
    return Observed.known(List.copyOf(voters));
  }
}
