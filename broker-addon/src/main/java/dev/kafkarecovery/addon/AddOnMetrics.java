package dev.kafkarecovery.addon;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.jspecify.annotations.Nullable;

/** The add-on's metrics, beside the broker's own in JMX. */
final class AddOnMetrics implements AutoCloseable {
  private static final String BYTES = "remainingBytesToRecovery";

  /** Has one attribute, {@code Value}, as Kafka's gauges; null while the number is not known. */
  public interface Gauge {
    @Nullable Long getValue();
  }

  private final MBeanServer server;
  private final List<ObjectName> names = new ArrayList<>();

  private AddOnMetrics(MBeanServer server) {
    this.server = server;
  }

  static AddOnMetrics register(MBeanServer server, LogRecovery recovery, Set<String> dirs) {
    AddOnMetrics gauges = new AddOnMetrics(server);
    gauges.add("remainingLogsToRecovery", recovery::remainingLogs);
    gauges.add(BYTES, () -> recovery.remainingBytes(dirs));
    for (String dir : dirs) {
      gauges.add(
          BYTES + ",dir=" + ObjectName.quote(dir), () -> recovery.remainingBytes(Set.of(dir)));
    }
    return gauges;
  }

  private void add(String name, Gauge gauge) {
    try {
      ObjectName full = new ObjectName("kafka.log:type=LogManager,name=" + name);
      server.registerMBean(new StandardMBean(gauge, Gauge.class, /* isMXBean= */ false), full);
      names.add(full);
    } catch (JMException e) {
      close();
      throw new AddOnException("its metrics cannot be registered: " + e.getMessage());
    }
  }

  @Override
  public void close() {
    for (ObjectName name : names) {
      try {
        server.unregisterMBean(name);
      } catch (JMException e) {
        // Somebody else took it away.
      }
    }
  }
}
