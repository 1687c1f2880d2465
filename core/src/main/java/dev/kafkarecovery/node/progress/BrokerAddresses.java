package dev.kafkarecovery.node.progress;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where to ask each broker: one address for all, addresses of single brokers, or both, as in {@code
 * {host}:9999,3=other:9100}. {@code {host}} stands for the broker's host, {@code {id}} for its id,
 * and a port alone for {@code {host}:PORT}.
 *
 * @param <T> the type of an address
 */
public final class BrokerAddresses<T> {
  private static final Pattern OF_ONE_BROKER = Pattern.compile("(\\d{1,9})\\s*=\\s*(.*)");
  private static final Pattern HOST_AND_PORT =
      Pattern.compile("(\\[[0-9A-Fa-f:.%]+]|[^:\\s/@{}]+):(\\d{1,5})");

  private final String option;
  private final Function<String, T> parser;
  private final Map<Integer, String> byBroker = new HashMap<>();
  private String ofOthers = "";

  private BrokerAddresses(String option, String text, Function<String, T> parser) {
    this.option = option;
    this.parser = parser;
    String[] entries = text.split(",", -1);
    for (int i = 0; i < entries.length; i++) {
      try {
        add(entries[i].strip());
      } catch (IllegalArgumentException e) {
        // The entry itself is not repeated: it could hold a password.
        throw new InvalidOptionException(option, "entry %d %s".formatted(i + 1, e.getMessage()));
      }
    }
  }

  /**
   * Addresses of the form {@code HOST:PORT}; they are not resolved.
   *
   * @param option that the text comes from, for messages
   * @throws InvalidOptionException if an entry cannot be understood
   */
  public static BrokerAddresses<InetSocketAddress> hostPorts(String option, String text) {
    return new BrokerAddresses<>(option, text, BrokerAddresses::hostPort);
  }

  static BrokerAddresses<URL> urls(String option, String text) {
    return new BrokerAddresses<>(option, text, BrokerAddresses::url);
  }

  private void add(String entry) {
    Matcher ofOne = OF_ONE_BROKER.matcher(entry);
    boolean single = ofOne.matches();
    String address = single ? ofOne.group(2) : entry;
    if (address.matches("\\d+")) {
      address = "{host}:" + address;
    }
    T unused = parser.apply(fill(address, "host", 1));
    if (single) {
      if (byBroker.put(Integer.parseInt(ofOne.group(1)), address) != null) {
        throw new IllegalArgumentException("repeats a broker ID");
      }
    } else if (ofOthers.isEmpty()) {
      ofOthers = address;
    } else {
      throw new IllegalArgumentException("is a second default address; write ID=ADDRESS");
    }
  }

  /** The address of this broker, or why it has none. */
  public Observed<T> of(Broker broker) {
    String address = byBroker.getOrDefault(broker.id(), ofOthers);
    if (address.isEmpty()) {
      return Observed.unknown(Reason.NOT_REQUESTED, "not listed in " + option);
    }
    if (address.contains("{host}") && broker.host().isEmpty()) {
      // Before Kafka 4.0 the metadata hides the host of a broker that is starting.
      return Observed.unknown(
          broker.state() == Broker.State.NOT_LIVE ? Reason.UNSUPPORTED : Reason.NOT_REQUESTED,
          "its host is not known; add %d=ADDRESS to %s".formatted(broker.id(), option));
    }
    try {
      return Observed.known(parser.apply(fill(address, broker.host(), broker.id())));
    } catch (IllegalArgumentException e) {
      return Observed.unknown(
          Reason.FAILED, "its address in %s %s".formatted(option, e.getMessage()));
    }
  }

  private static String fill(String address, String host, int id) {
    String inAddress = host.contains(":") ? "[" + host + "]" : host;
    return address.replace("{host}", inAddress).replace("{id}", Integer.toString(id));
  }

  private static InetSocketAddress hostPort(String text) {
    Matcher matcher = HOST_AND_PORT.matcher(text);
    if (!matcher.matches()) {
      throw new IllegalArgumentException(
          "is not of the form HOST:PORT, {host}:PORT or ID=HOST:PORT");
    }
    return InetSocketAddress.createUnresolved(
        matcher.group(1).replaceAll("[\\[\\]]", ""), port(Integer.parseInt(matcher.group(2))));
  }

  private static URL url(String text) {
    try {
      URL url = new URL(new URI(text).toString());
      if (url.getUserInfo() != null) {
        throw new IllegalArgumentException("contains a user name; use --progress-user");
      }
      if (url.getProtocol().startsWith("http") && !url.getHost().isEmpty()) {
        port(url.getPort() < 0 ? url.getDefaultPort() : url.getPort());
        return url;
      }
    } catch (URISyntaxException | MalformedURLException e) {
      // Said below, without the text.
    }
    throw new IllegalArgumentException("is not of the form http://HOST:PORT/PATH");
  }

  private static int port(int port) {
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException("has port %d; ports go from 1 to 65535".formatted(port));
    }
    return port;
  }

  /** The brokers that have an address of their own. */
  public Set<Integer> named() {
    return Set.copyOf(byBroker.keySet());
  }
}
