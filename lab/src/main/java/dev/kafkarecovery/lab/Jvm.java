package dev.kafkarecovery.lab;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/** The command lines of the JVMs that the lab forks. */
final class Jvm {

  /** With a large young generation a node starts without collections, in a quarter less time. */
  private static final List<String> SMALL =
      List.of("-Xmx800m", "-Xmn150m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

  /**
   * Huge pages save page faults, which are costly in virtual machines. Only Linux has the option.
   */
  private static final List<String> HUGE_PAGES =
      List.of("-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages", "-Xlog:disable");

  /** The compression libraries load native code, and Java 24 and newer warn without this. */
  private static final String NATIVE_ACCESS = "--enable-native-access=ALL-UNNAMED";

  private Jvm() {}

  /** A JVM that runs a class of a Kafka release and logs to a file, with nothing on its stdin. */
  static ProcessBuilder kafka(
      Path jars, Path logFile, String level, List<String> options, String main, String... args) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(SMALL);
    command.addAll(HUGE_PAGES);
    command.add(NATIVE_ACCESS);
    if (KafkaDistribution.usesLog4j2(jars)) {
      command.add("-Dlog4j2.configurationFile=" + Jvm.class.getResource("log4j2-node.properties"));
    } else {
      command.add("-Dlog4j.configuration=" + Jvm.class.getResource("log4j-node.properties"));
    }
    command.add("-Dlog.other=" + logFile.resolveSibling("other.log"));
    command.add("-Dlog.file=" + logFile);
    command.add("-Dlog.level=" + level);
    if (Files.exists(ClassArchive.of(jars))) {
      // With its log Java would say on standard output that an archive does not fit.
      command.addAll(List.of("-XX:SharedArchiveFile=" + ClassArchive.of(jars), "-Xlog:disable"));
    }
    command.addAll(options);
    command.add("-cp");
    command.add(KafkaDistribution.logging(jars) + "/*" + File.pathSeparator + jars + "/*");
    command.add(main);
    command.addAll(Arrays.asList(args));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.redirectInput(new File("/dev/null"));
    List<String> others = List.of("JMX_PORT", "CLASSPATH", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS");
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.startsWith("KAFKA_") || others.contains(name));
    return builder;
  }

  /** A JVM that runs a class of the lab on this JVM's class path, with nothing on its stdin. */
  static ProcessBuilder lab(Class<?> main) {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx400m",
            "-Xmn32m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            NATIVE_ACCESS,
            "-Dlogback.configurationFile=dev/kafkarecovery/lab/logback-lab.xml",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName())
        .redirectInput(new File("/dev/null"));
  }

  /** Makes the disks of a node with these settings those of a new cluster. */
  static ProcessBuilder format(Path jars, Path logFile, String clusterId, Path settings) {
    return kafka(
        jars,
        logFile,
        "OFF",
        List.of(),
        "kafka.tools.StorageTool",
        "format",
        "--cluster-id",
        clusterId,
        "--config",
        settings.toString());
  }

  /**
   * Packs one class of the lab, which uses nothing but the JDK, for a JVM without the others.
   *
   * @param attributes of the jar's manifest
   */
  static Path jar(Class<?> type, Map<String, String> attributes, Path folder) {
    return jar(type.getName(), attributes, folder);
  }

  /** The same by name, for a class that this JVM cannot load. */
  static Path jar(String type, Map<String, String> attributes, Path folder) {
    Path jar = folder.resolve(type.substring(type.lastIndexOf('.') + 1) + ".jar");
    String entry = type.replace('.', '/') + ".class";
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    attributes.forEach(manifest.getMainAttributes()::putValue);
    try (InputStream code = Objects.requireNonNull(Jvm.class.getResourceAsStream("/" + entry));
        OutputStream file = Files.newOutputStream(jar);
        JarOutputStream out = new JarOutputStream(file, manifest)) {
      out.putNextEntry(new JarEntry(entry));
      code.transferTo(out);
      return jar;
    } catch (IOException e) {
      throw new LabException("Cannot write " + jar + ": " + e + ".", e);
    }
  }

  /**
   * The same command in a session of its own, out of reach of the terminal's signals. The command
   * setsid executes in place, so the pid stays the child's.
   */
  static ProcessBuilder inOwnSession(ProcessBuilder builder) {
    boolean available =
        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "setsid")));
    if (available) {
      List<String> command = new ArrayList<>(List.of("setsid"));
      command.addAll(builder.command());
      builder.command(command);
    }
    return builder;
  }
}
