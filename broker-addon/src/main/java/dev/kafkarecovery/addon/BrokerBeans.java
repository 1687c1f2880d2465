package dev.kafkarecovery.addon;

import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;
import javax.management.RuntimeMBeanException;

/** The gauges of this JVM's broker, as Kafka 3.3 and later have them. */
final class BrokerBeans {
  private static final String MANAGER = "kafka.log:type=LogManager,name=";
  private static final String LOG_END = "kafka.log:type=Log,name=LogEndOffset,";
  private static final int RUNNING = 3;

  private final MBeanServer server;

  BrokerBeans(MBeanServer server) {
    this.server = server;
  }

  /** Whether the broker's log manager is there; early in a start it is not yet. */
  boolean hasLogManager() {
    return !logDirs().isEmpty();
  }

  /** Log directories by path, and whether each is offline. */
  Map<String, Boolean> logDirs() {
    Map<String, Boolean> dirs = new TreeMap<>();
    for (ObjectName name : names(MANAGER + "LogDirectoryOffline,*")) {
      dirs.put(key(name, "logDirectory"), value(name).orElse(0) == 1);
    }
    return dirs;
  }

  /** Logs still to load by directory; empty while the broker loads none. */
  Map<String, Integer> remainingLogs() {
    Map<String, Integer> remaining = new TreeMap<>();
    // A broker that serves may have left a gauge behind.
    if (!serves()) {
      for (ObjectName name : names(MANAGER + "remainingLogsToRecover,*")) {
        value(name).ifPresent(count -> remaining.put(key(name, "dir"), (int) count));
      }
      logDirs()
          .forEach((dir, offline) -> {
            if (offline) {
              remaining.remove(dir);
            }
          });
    }
    return remaining;
  }

  /** Segments still to recover in the log that each thread of a directory is at; -1 if idle. */
  Map<Integer, Integer> remainingSegments(String dir) {
    Map<Integer, Integer> remaining = new TreeMap<>();
    for (ObjectName name : names(MANAGER + "remainingSegmentsToRecover,*")) {
      if (key(name, "dir").equals(dir)) {
        remaining.put(Integer.valueOf(key(name, "threadNum")), (int) value(name).orElse(-1));
      }
    }
    return remaining;
  }

  /** Kafka's number of the broker's state; empty before it has one. */
  OptionalInt brokerState() {
    return names("kafka.server:type=KafkaServer,name=BrokerState").stream()
        .flatMapToLong(name -> value(name).stream())
        .mapToInt(state -> (int) state)
        .findFirst();
  }

  boolean serves() {
    return brokerState().orElse(0) >= RUNNING;
  }

  /** The log end offset of a replica; empty while its log is not loaded. */
  OptionalLong logEndOffset(String topic, int partition) {
    return names(LOG_END + "topic=" + topic + ",partition=" + partition).stream()
        .flatMapToLong(name -> value(name).stream())
        .findFirst();
  }

  /** The logs that are loaded, as their folders are called: {@code topic-partition}. */
  Set<String> loadedLogs() {
    Set<String> loaded = new HashSet<>();
    names(LOG_END + "*")
        .forEach(name -> loaded.add(key(name, "topic") + "-" + key(name, "partition")));
    return loaded;
  }

  private Collection<ObjectName> names(String pattern) {
    try {
      return server.queryNames(new ObjectName(pattern), null);
    } catch (MalformedObjectNameException e) {
      throw new IllegalArgumentException(pattern, e);
    }
  }

  /** Empty for a gauge that is gone since it was listed, or has no number now. */
  private OptionalLong value(ObjectName name) {
    try {
      return server.getAttribute(name, "Value") instanceof Number number
          ? OptionalLong.of(number.longValue())
          : OptionalLong.empty();
    } catch (JMException | RuntimeMBeanException e) {
      return OptionalLong.empty();
    }
  }

  private static String key(ObjectName name, String key) {
    String text = String.valueOf(name.getKeyProperty(key));
    return text.startsWith("\"") ? ObjectName.unquote(text) : text;
  }
}
