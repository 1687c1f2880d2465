package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The value of {@code --bootstrap-server}. */
record BootstrapServers(String text) {
  private static final Pattern ADDRESS =
      Pattern.compile("(?:[A-Za-z_0-9]+://)?(?:\\[[0-9A-Fa-f:.%]+]|[^\\s:/\\[\\]]+):([0-9]{1,5})");

  /**
   * @throws UsageException unless it is a list of {@code host:port}
   */
  void check() {
    if (text.contains("@")) {
      throw new UsageException(
          "--bootstrap-server must be host:port, without a login: put that in --command-config");
    }
    for (String address : text.split(",", -1)) {
      Matcher matcher = ADDRESS.matcher(address.strip());
      if (!matcher.matches()) {
        throw new UsageException(
            "--bootstrap-server must be host:port, separated by commas, such as b1:9092,b2:9092");
      }
      int port = Integer.parseInt(matcher.group(1));
      if (port < 1 || port > 65_535) {
        throw new UsageException(
            "--bootstrap-server: the port of '%s' is not between 1 and 65535"
                .formatted(address.strip()));
      }
    }
  }

  /** Each {@code host:port}. */
  List<String> addresses() {
    return Stream.of(text.split(",", -1))
        .map(address -> address.strip().replaceFirst("^\\w+://", ""))
        .filter(address -> !address.isEmpty())
        .toList();
  }

  List<Integer> ports() {
    List<Integer> ports = new ArrayList<>();
    for (String address : addresses()) {
      Matcher parts = ADDRESS.matcher(address);
      if (parts.matches()) {
        ports.add(Integer.valueOf(parts.group(1)));
      }
    }
    return ports;
  }

  List<String> hosts() {
    return addresses().stream()
        .map(address -> address.replaceAll(":\\d+$|[\\[\\]]", ""))
        .distinct()
        .toList();
  }
}
