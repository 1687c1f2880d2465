package dev.kafkarecovery.lab;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A real Kubernetes of one node, in namespaces of its own: it can neither change this machine nor
 * reach its network.
 */
final class KubernetesNode {
  /** Its key in lab.properties. */
  static final String NAME = "kubernetes";

  /** Root in there is this user of the machine. */
  static final int FIRST_USER = 200_000;

  private static final String VARIABLE = "KAFKA_LAB_KUBERNETES_PROGRAMS";
  private static final Duration LIMIT = Duration.ofMinutes(3);

  private final Path folder;

  KubernetesNode(Path labDir) {
    folder = labDir.resolve(NAME);
  }

  Path folder() {
    return folder;
  }

  /** The script that runs a command in the cluster's network, with its kubeconfig. */
  Path run() {
    return folder.resolve("run");
  }

  /** Throws unless this machine can run it. */
  static Path programs() {
    Path programs =
        Path.of(System.getenv().getOrDefault(VARIABLE, "/tmp/kafka-recovery-kubernetes"));
    if (!System.getProperty("user.name").equals("root")
        || !Files.isExecutable(programs.resolve("bin/kubelet"))) {
      throw new LabException(
          "Kubernetes needs root, and its programs in "
              + programs
              + ": .ci/install-kubernetes puts them there.");
    }
    return programs;
  }

  /** Returns when the node is ready. */
  void start(Nodes nodes) throws IOException {
    Path programs = programs();
    Path state = Files.createDirectories(folder.resolve("state"));
    copy("node.sh", state);
    copy("enter.sh", state);
    Files.setAttribute(state, "unix:uid", FIRST_USER);
    Path log = folder.resolve("node.log");
    ProcessBuilder builder =
        new ProcessBuilder("bash", state + "/enter.sh", state.toString(), programs.toString());
    builder
        .redirectInput(new File("/dev/null"))
        .redirectErrorStream(true)
        .redirectOutput(log.toFile());
    Process process = Jvm.inOwnSession(builder).start();
    nodes.note(
        Map.of(
            NAME + ".pid",
            "" + process.pid(),
            NAME + ".started",
            LabNode.started(process.toHandle())));
    Path proc = Path.of("/proc", "" + process.pid());
    Await.until("the namespaces", LIMIT, () -> hasOwnUsers(proc));
    for (String map : List.of("uid_map", "gid_map")) {
      Files.writeString(
          proc.resolve(map), "0 " + FIRST_USER + " 65536\n", StandardOpenOption.WRITE);
    }
    Files.writeString(
        run(),
        "#!/bin/sh\nexec nsenter --net=%s/ns/net env KUBECONFIG='%s/kubeconfig' KUBECACHEDIR='%s/cache' PATH='%s/client':\"$PATH\" \"$@\"\n"
            .formatted(proc, state, folder, programs));
    Files.setPosixFilePermissions(run(), PosixFilePermissions.fromString("rwxr-xr-x"));
    Await.until(
        "Kubernetes to be ready",
        LIMIT,
        () -> {
          if (!process.isAlive()) {
            throw new LabException(
                "Kubernetes did not start: " + Folders.tail(Folders.textFrom(log, 0)));
          }
          return Files.exists(state.resolve("ready"));
        });
  }

  private static boolean hasOwnUsers(Path proc) {
    try {
      return !Files.readSymbolicLink(proc.resolve("ns/user"))
          .equals(Files.readSymbolicLink(Path.of("/proc/self/ns/user")));
    } catch (IOException e) {
      throw new LabException("This machine gives no user namespace: " + e + ".", e);
    }
  }

  static void copy(String resource, Path to) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(
            KubernetesNode.class.getResourceAsStream("kubernetes/" + resource))) {
      Files.copy(in, to.resolve(resource));
    }
  }

  /** Runs kubectl in the namespace of the pods. */
  ToolResult kubectl(List<String> arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(run().toString(), "kubectl", "--namespace=" + KubernetesLab.NAMESPACE));
    command.addAll(arguments);
    return Command.run(new ProcessBuilder(command), folder, LIMIT);
  }
}
