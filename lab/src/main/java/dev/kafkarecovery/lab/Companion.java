package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A JVM that runs the lab's own code beside the nodes, and outlives the command that started it.
 *
 * @param folder holds the process ID, the output and the files of that JVM
 */
public record Companion(Path folder) {

  private static final Duration END_LIMIT = Duration.ofSeconds(60);
  private static final String PROCESS = "process";
  private static final String OUTPUT = "output.log";

  /** The relay of a lab's slow line. */
  static Companion relay(Path labDir) {
    return new Companion(labDir.resolve("line"));
  }

  /** The producers and consumers of a busy lab. */
  public static Companion traffic(Path labDir) {
    return new Companion(labDir.resolve("traffic"));
  }

  /** Starts a main class, whose first argument is the folder. */
  public void start(Class<?> main, List<String> arguments) {
    ProcessBuilder builder = Jvm.lab(main);
    builder.command().add(folder.toString());
    builder.command().addAll(arguments);
    builder.redirectErrorStream(true).redirectOutput(folder.resolve(OUTPUT).toFile());
    try {
      Folders.delete(folder);
      Files.createDirectory(folder);
      ProcessHandle process = Jvm.inOwnSession(builder).start().toHandle();
      Folders.replace(folder.resolve(PROCESS), process.pid() + " " + LabNode.started(process));
    } catch (IOException e) {
      throw new LabException("Cannot start a process in " + folder + ": " + e + ".", e);
    }
  }

  /** Waits until the process has written a file into its folder, and gives the text. */
  public String awaitFile(String name, Duration limit) {
    Path file = folder.resolve(name);
    Await.until(file.toString(), limit, () -> Files.exists(file) || !isRunning());
    if (!Files.exists(file)) {
      String why = Folders.tail(Folders.textFrom(folder.resolve(OUTPUT), 0));
      throw new LabException("The process in " + folder + " has ended: " + why + ".");
    }
    return Folders.textFrom(file, 0);
  }

  public boolean isRunning() {
    return find().isPresent();
  }

  /** Ends the process with SIGTERM, if it runs, and waits until it is gone. */
  public void stop() {
    find().ifPresent(ProcessHandle::destroy);
    Await.until("the end of the process in " + folder, END_LIMIT, () -> !isRunning());
  }

  /** Sends SIGKILL to the process, if it runs. */
  void kill() {
    find().ifPresent(ProcessHandle::destroyForcibly);
  }

  private Optional<ProcessHandle> find() {
    String[] noted = Folders.textFrom(folder.resolve(PROCESS), 0).split(" ", -1);
    return noted.length == 2
        ? LabNode.find(Long.parseLong(noted[0]), Long.parseLong(noted[1]))
        : Optional.empty();
  }

  /** Makes the calling JVM end once a folder is deleted. */
  public static void endWith(Path folder) {
    Thread watch =
        new Thread(
            () -> {
              while (Files.exists(folder)) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
              }
              Runtime.getRuntime().halt(0);
            },
            "folder-watch");
    watch.setDaemon(true);
    watch.start();
  }
}
