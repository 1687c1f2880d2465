package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Quorum.Contact;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.host.Tunnel;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.EndpointType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;

/**
 * Contacts a controller listener. The user's credentials are for the brokers and are not sent.
 *
 * @param registered the controllers that it knows; empty if it does not say
 */
record VoterProbe(Contact contact, List<Node> registered) {
  private static final Duration LIMIT = Duration.ofSeconds(2);

  /** Starts a probe that always completes in time, even if the name service hangs. */
  static CompletableFuture<VoterProbe> start(Node voter, String protocol, Optional<Tunnel> tunnel) {
    return CompletableFuture.supplyAsync(
            () -> run(voter, protocol, tunnel),
            task -> {
              Thread thread = new Thread(task, "voter-probe");
              thread.setDaemon(true);
              thread.start();
            })
        .completeOnTimeout(
            of(Contact.NO_RESPONSE), LIMIT.plusMillis(500).toMillis(), TimeUnit.MILLISECONDS);
  }

  private static VoterProbe of(Contact contact) {
    return new VoterProbe(contact, List.of());
  }

  private static VoterProbe run(Node voter, String protocol, Optional<Tunnel> tunnel) {
    Deadline deadline = Deadline.after(LIMIT);
    Contact contact =
        tunnel.map(way -> connect(voter, way)).orElseGet(() -> connect(voter, deadline));
    if (!contact.up() || !protocol.endsWith("PLAINTEXT")) {
      return of(contact);
    }
    // A frozen process accepts connections too. ApiVersions needs no login.
    Properties plain = new Properties();
    plain.setProperty("bootstrap.servers", BrokerClient.address(voter));
    tunnel.ifPresent(way -> way.attachTo(plain));
    try (BrokerConnection connection =
        BrokerConnection.open(new ClientSettings(plain), voter, new LastHeard())) {
      connection.connect(deadline);
      return new VoterProbe(
          Contact.ANSWERS,
          protocol.equals("PLAINTEXT") ? controllers(connection, deadline) : List.of());
    } catch (BrokerException e) {
      return of(Contact.NO_RESPONSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return of(Contact.NO_RESPONSE);
    }
  }

  private static Contact connect(Node voter, Deadline deadline) {
    Contact contact = Contact.REFUSES_CONNECTIONS;
    try {
      InetAddress[] addresses = InetAddress.getAllByName(voter.host());
      for (InetAddress address : addresses) {
        try (Socket socket = new Socket()) {
          socket.connect(
              new InetSocketAddress(address, voter.port()),
              (int) Math.max(1, deadline.remainingMs() / addresses.length));
          return Contact.ACCEPTS_CONNECTIONS;
        } catch (IOException e) {
          contact = e instanceof ConnectException ? contact : Contact.NO_RESPONSE;
        }
      }
      return contact;
    } catch (UnknownHostException e) {
      return Contact.UNKNOWN_HOST;
    }
  }

  private static List<Node> controllers(BrokerConnection connection, Deadline deadline)
      throws InterruptedException {
    DescribeClusterRequestData request =
        new DescribeClusterRequestData().setEndpointType(EndpointType.CONTROLLER.id());
    try {
      return connection
          .send(
              new DescribeClusterRequest.Builder(request), DescribeClusterResponse.class, deadline)
          .data()
          .brokers()
          .stream()
          .map(broker -> new Node(broker.brokerId(), broker.host(), broker.port()))
          .sorted(Comparator.comparingInt(Node::id))
          .toList();
    } catch (BrokerException e) {
      return List.of();
    }
  }

  private static Contact connect(Node voter, Tunnel tunnel) {
    return switch (tunnel.probe(voter.host(), voter.port())) {
      case ACCEPTED -> Contact.ACCEPTS_CONNECTIONS;
      case REFUSED -> Contact.REFUSES_CONNECTIONS;
      case FAILED -> Contact.NO_RESPONSE;
    };
  }
}
