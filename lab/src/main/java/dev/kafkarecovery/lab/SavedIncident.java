package dev.kafkarecovery.lab;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.apache.kafka.common.Uuid;

/**
 * The disks that an incident left, packed in {@code lab/target/incidents}. A lab that starts on
 * them stands in seconds. What other code made is deleted.
 */
public final class SavedIncident {

  /** In the package: the node ids of the brokers that run, as {@code 1,2}. */
  private static final String RUNNING = "running";

  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final LabSpec wanted;
  private final LabSpec spec;
  private final Incident incident;
  private final String name;

  public SavedIncident(LabSpec spec, Incident incident) {
    wanted = incident.fit(spec);
    // These leave nothing on the disks.
    this.spec =
        wanted.withDir(null).withAddOn(false).withSecured(false).withOneJvm(!incident.large());
    this.incident = incident;
    name = "%s-%s-%08x-".formatted(incident.label(), spec.kafkaVersion(), this.spec.hashCode());
  }

  /** How the files of this incident begin, whatever code made them. */
  String name() {
    return name;
  }

  private Path file() {
    return KafkaDistribution.home()
        .resolve("lab/target/incidents")
        .resolve(name + "%08x.tar.gz".formatted(codeChecksum(incident.getClass())));
  }

  private static long codeChecksum(Class<?> type) {
    CRC32 checksum = new CRC32();
    String ownFile = type.getName().substring(type.getPackageName().length() + 1) + ".class";
    try (InputStream own = Objects.requireNonNull(type.getResourceAsStream(ownFile))) {
      checksum.update(own.readAllBytes());
      Path lab = Path.of(Lab.class.getProtectionDomain().getCodeSource().getLocation().toURI());
      try (Stream<Path> files = Files.walk(lab)) {
        for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
          checksum.update(Files.readAllBytes(file));
        }
      }
      // Kafka compacts and deletes by age: disks are made anew each week.
      checksum.update((int) (System.currentTimeMillis() / Duration.ofDays(7).toMillis()));
      return checksum.getValue();
    } catch (IOException | URISyntaxException e) {
      throw new LabException("Cannot read the lab's own code: " + e + ".", e);
    }
  }

  /**
   * Starts a lab in which the incident stands. The first time that takes as long as the incident.
   *
   * @param fresh bring it about also when it is kept
   * @param owner is given each lab before its first process starts, to end it whatever happens
   */
  public Lab start(boolean fresh, Consumer<Lab> owner, Progress progress) {
    if (CombinedNodes.wanted(wanted) || !incident.savable()) {
      return startUnsaved(owner, progress);
    }
    Path file = file();
    Path ports = file.resolveSibling(file.getFileName() + ".ports");
    MadeOnce.ensure(
        file,
        fresh,
        beside -> {
          deleteOlder(file);
          write(ports, bringAboutInTwoTries(beside, owner, progress));
        });
    // The disks name the ports of dead brokers, where no other lab may listen.
    Ports.keep(numbers(ports), file);
    Lab lab = Lab.prepare(wanted, progress);
    owner.accept(lab);
    progress.say("Starting Kafka " + wanted.kafkaVersion() + " on the disks of the incident ...");
    tar(lab.dir(), List.of("-xzf", file.toString()));
    if (!wanted.zooKeeper()) {
      renewClusterId(lab.dir());
    }
    lab.resume(numbers(lab.dir().resolve(RUNNING)));
    incident.goOn(lab, progress);
    return lab;
  }

  /**
   * Gives the unpacked disks a cluster ID of their own, so that the journals of an earlier lab do
   * not apply. KRaft keeps the ID only in meta.properties.
   */
  private static void renewClusterId(Path dir) {
    String line = "cluster.id=" + Uuid.randomUuid();
    try (Stream<Path> files = Files.find(dir, 3, (file, any) -> file.endsWith("meta.properties"))) {
      for (Path file : files.toList()) {
        FileTime written = Files.getLastModifiedTime(file);
        Files.writeString(file, Files.readString(file).replaceAll("(?m)^cluster\\.id=.*", line));
        Files.setLastModifiedTime(file, written);
      }
    } catch (IOException e) {
      throw new LabException("Cannot change the cluster ID in " + dir + ": " + e + ".", e);
    }
  }

  /**
   * Disks preserve neither running clients nor the loss of a quorum, without which no broker
   * starts.
   */
  private Lab startUnsaved(Consumer<Lab> owner, Progress progress) {
    Lab lab = Lab.prepare(wanted.withOneJvm(false), progress);
    owner.accept(lab);
    lab.boot(progress);
    try {
      incident.bringAbout(lab, progress);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new LabException("Cannot bring about " + incident.label() + ": " + e + ".", e);
    }
    incident.goOn(lab, progress);
    return lab;
  }

  /**
   * A cluster that restarts over and over on a busy machine sometimes leaves a producer without an
   * answer.
   */
  private List<Integer> bringAboutInTwoTries(Path file, Consumer<Lab> owner, Progress progress)
      throws IOException {
    try {
      return bringAbout(file, owner, progress);
    } catch (LabException e) {
      if (e instanceof LabException.Usage || Command.isEnding()) {
        throw e;
      }
      progress.say(e.getMessage() + " Trying once more ...");
      Folders.delete(file);
      return bringAbout(file, owner, progress);
    }
  }

  /** Leaves the packed disks in a file; returns the ports that the lab had. */
  private List<Integer> bringAbout(Path file, Consumer<Lab> owner, Progress progress)
      throws IOException {
    Lab lab = Lab.prepare(spec, progress);
    owner.accept(lab);
    try {
      lab.separate(incident.ownJvms());
      lab.boot(progress);
      incident.bringAbout(lab, progress);
      pack(lab, file);
      return lab.ports();
    } catch (RuntimeException | IOException e) {
      throw e;
    } catch (Exception e) {
      throw new LabException("Cannot bring about " + incident.label() + ": " + e + ".", e);
    } finally {
      lab.destroy();
    }
  }

  private void deleteOlder(Path file) throws IOException {
    String current = file.getFileName().toString();
    try (Stream<Path> all = Files.list(Objects.requireNonNull(file.getParent()))) {
      all.filter(other -> other.getFileName().toString().startsWith(name))
          .filter(other -> !other.getFileName().toString().startsWith(current))
          .forEach(Folders::delete);
    }
  }

  private static void pack(Lab lab, Path file) throws IOException {
    Path dir = lab.dir();
    write(dir.resolve(RUNNING), lab.brokerIds().stream().filter(lab::isRunning).toList());
    lab.stopAll();
    List<String> command = new ArrayList<>(List.of("-cSzf", file.toString(), RUNNING));
    Stream.of(Expected.NAME, AcknowledgedRecord.FILE)
        .filter(truth -> Files.exists(dir.resolve(truth)))
        .forEach(command::add);
    try (Stream<Path> all = Files.walk(dir, 2)) {
      all.filter(Files::isDirectory)
          .map(dir::relativize)
          // The folders in a node's folder are its disks; those in remote/ hold offloaded segments.
          .filter(folder -> folder.getNameCount() == 2)
          .forEach(disk -> command.add(disk.toString()));
    }
    tar(dir, command);
  }

  private static void write(Path file, Collection<Integer> numbers) throws IOException {
    Files.writeString(file, numbers.stream().map(String::valueOf).collect(Collectors.joining(",")));
  }

  private static List<Integer> numbers(Path file) {
    return Arrays.stream(Folders.textFrom(file, 0).split(",", -1))
        .filter(text -> !text.isEmpty())
        .map(Integer::valueOf)
        .toList();
  }

  private static void tar(Path dir, List<String> arguments) {
    List<String> command = new ArrayList<>(List.of("tar"));
    command.addAll(arguments);
    Command.succeed(new ProcessBuilder(command).directory(dir.toFile()), dir, LIMIT);
  }
}
