package dev.kafkarecovery.addon;

import java.io.Closeable;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import org.jspecify.annotations.Nullable;

/**
 * Where a broker's JVM enters the add-on: at its start ({@code -javaagent}) or while it runs. All
 * other classes come from a class loader that sees the JDK and nothing of the broker. Nothing that
 * goes wrong here reaches the broker. Compiled for Java 8, or a broker on it would not start.
 */
public final class Agent {
  /** System property: why the last attach or detach failed. */
  static final String PROBLEM = "kafka.recovery.addon.problem";

  private static final String DETACH = "detach";

  private static @Nullable AutoCloseable addOn;

  private Agent() {}

  /**
   * Called by the JVM before the broker's main class.
   *
   * @param settings the settings file, if any
   */
  public static void premain(@Nullable String settings) {
    guarded(() -> {
      URL jar = Agent.class.getProtectionDomain().getCodeSource().getLocation();
      attach(jar, settings == null ? "" : settings, /* running= */ false);
    });
  }

  /**
   * Called by the JVM when somebody attaches.
   *
   * @param argument {@code detach}, or {@code JAR=SETTINGS}: the JVM keeps the class of the first
   *     jar that it loaded, so that a newer one has to be named
   */
  public static void agentmain(String argument) {
    guarded(() -> {
      if (argument.equals(DETACH)) {
        detach();
      } else {
        String[] parts = argument.split("=", 2);
        attach(new File(parts[0]).toURI().toURL(), parts[1], /* running= */ true);
      }
    });
  }

  /** Outside a broker it only tells its version. */
  public static void main(String[] arguments) {
    System.out.println(
        "Kafka Recovery Console, broker add-on "
            + Agent.class.getPackage().getImplementationVersion());
  }

  private interface Action {
    void run() throws Throwable;
  }

  private static synchronized void guarded(Action action) {
    System.clearProperty(PROBLEM);
    try {
      action.run();
    } catch (IllegalStateException e) {
      fail(String.valueOf(e.getMessage()));
    } catch (UnsupportedClassVersionError e) {
      fail("it needs Java 17 or newer");
    } catch (Throwable e) {
      // Thrown on, it would end a broker that starts.
      fail("an unexpected fault: " + e);
    }
  }

  private static void fail(String why) {
    System.setProperty(PROBLEM, why);
    System.err.println("Kafka recovery add-on: " + why);
  }

  private static void attach(URL jar, String settings, boolean running) throws Throwable {
    if (addOn != null) {
      throw new IllegalStateException("the add-on is in this process already; detach it first");
    }
    // The libraries are in a folder, where the broker's own class loader does not find them.
    URL[] urls = {jar, new URL("jar:" + jar + "!/inner/")};
    URLClassLoader loader =
        new URLClassLoader(urls, ClassLoader.getSystemClassLoader().getParent());
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      Class<?> type = loader.loadClass("dev.kafkarecovery.addon.AddOn");
      addOn =
          (AutoCloseable)
              type.getMethod("start", String.class, boolean.class).invoke(null, settings, running);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    } finally {
      thread.setContextClassLoader(before);
      if (addOn == null) {
        loader.close();
      }
    }
  }

  private static void detach() throws Exception {
    AutoCloseable old = addOn;
    if (old == null) {
      throw new IllegalStateException("there is no add-on in this process");
    }
    addOn = null;
    old.close();
    ((Closeable) old.getClass().getClassLoader()).close();
  }
}
