package dev.kafkarecovery.addon;

import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import javax.management.MBeanServer;

/** The add-on in one broker: waits until the broker is there, then serves until it is closed. */
public final class AddOn {
  /**
   * System property that says what is attached and where it listens; {@code recovery-addon} asks.
   */
  private static final String STATE = "kafka.recovery.addon";

  private static final long LOOK_MS = 100;
  private static final long RETRY_MS = 10_000;
  private static final long JOIN_MS = 5_000;

  private final Settings settings;
  private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
  private final BrokerBeans beans = new BrokerBeans(server);
  private final LogRecovery recovery = new LogRecovery(beans);
  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final Thread thread = new Thread(this::run, "kafka-recovery-addon-watch");

  private AddOn(Settings settings) {
    this.settings = settings;
  }

  /**
   * Called by name from {@link Agent}.
   *
   * @param settingsFile empty for the defaults
   * @param running the process runs: whoever attaches is told of problems. Else it only begins, and
   *     whether it is a broker shows later
   */
  public static AutoCloseable start(String settingsFile, boolean running) {
    AddOn addOn = new AddOn(Settings.load(settingsFile));
    if (running) {
      if (!addOn.beans.hasLogManager()) {
        throw new AddOnException(
            "this is no Kafka broker, or one before 3.3, or without its metrics in JMX");
      }
      addOn.serve();
    }
    addOn.thread.setDaemon(true);
    addOn.thread.start();
    return addOn::close;
  }

  private void run() {
    try {
      while (!beans.hasLogManager()) {
        Thread.sleep(LOOK_MS);
      }
      while (recovery.look() || open.isEmpty()) {
        if (open.isEmpty()) {
          serveOrWait();
        }
        Thread.sleep(LOOK_MS);
      }
    } catch (InterruptedException e) {
      // It is closed.
    }
  }

  private void serveOrWait() throws InterruptedException {
    try {
      serve();
    } catch (AddOnException e) {
      BrokerLog.say(e.getMessage() + "; it tries again every 10 s");
      Thread.sleep(RETRY_MS);
    }
  }

  private void serve() {
    try {
      open.push(SaslMechanisms.register());
      Requests requests =
          new Requests(
              settings, new ReplicaLogs(beans), recovery, new Elections(settings, recovery));
      open.push(requests::close);
      List<String> ports = new ArrayList<>();
      for (Listener listener : settings.listeners()) {
        Server port = Server.open(settings, listener, requests);
        open.push(port::close);
        ports.add(port.toString());
      }
      open.push(AddOnMetrics.register(server, recovery, beans.logDirs().keySet()));
      String state =
          AddOn.class.getPackage().getImplementationVersion() + " on " + String.join(",", ports);
      System.setProperty(STATE, state);
      BrokerLog.say(state);
    } catch (RuntimeException e) {
      closeAll();
      throw e;
    }
  }

  private void close() throws InterruptedException {
    thread.interrupt();
    thread.join(JOIN_MS);
    closeAll();
    System.clearProperty(STATE);
    BrokerLog.say("detached");
  }

  private void closeAll() {
    while (!open.isEmpty()) {
      try {
        open.pop().close();
      } catch (Exception e) {
        BrokerLog.say("a part of it cannot be closed: " + e);
      }
    }
  }
}
