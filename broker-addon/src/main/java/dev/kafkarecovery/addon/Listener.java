package dev.kafkarecovery.addon;

import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** One entry of the setting {@code listeners}. */
record Listener(ListenerName name, SecurityProtocol protocol, InetSocketAddress address) {
  static final String SETTING = "listeners";
  static final String PROTOCOL_MAP = "listener.security.protocol.map";

  private static final Pattern FORM = Pattern.compile("([\\w.-]+)://\\[?(.*?)]?:(\\d{1,5})");

  /** Reads {@code NAME://host:port}. A name that is not a protocol must be in the protocol map. */
  static Listener parse(String text, Map<String, String> protocols) {
    Matcher matcher = FORM.matcher(text);
    if (!matcher.matches()) {
      throw new ConfigException(SETTING, text, "not PROTOCOL://host:port");
    }
    ListenerName name = ListenerName.normalised(matcher.group(1));
    String protocol = protocols.getOrDefault(name.value(), name.value());
    if (!SecurityProtocol.names().contains(protocol)) {
      throw new ConfigException(
          SETTING, text, "%s is not a security protocol: see %s".formatted(protocol, PROTOCOL_MAP));
    }
    String host = matcher.group(2);
    int port = Integer.parseInt(matcher.group(3));
    InetSocketAddress address =
        host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new ConfigException(SETTING, text, "its host is not known");
    }
    return new Listener(name, SecurityProtocol.forName(protocol), address);
  }

  /** Reads the entries {@code NAME:PROTOCOL} of the protocol map. */
  static Map<String, String> protocols(List<String> entries) {
    Map<String, String> protocols = new HashMap<>();
    for (String entry : entries) {
      String[] parts = entry.toUpperCase(Locale.ROOT).split(":", -1);
      if (parts.length != 2) {
        throw new ConfigException(PROTOCOL_MAP, entry, "not NAME:PROTOCOL");
      }
      protocols.put(parts[0].strip(), parts[1].strip());
    }
    return protocols;
  }
}
