package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.causes.Cause.Trait;
import java.util.List;

/** What ends a start before Kafka runs: in a start script, the format step or the JVM. */
final class LaunchCauses {
  /** A complaint of a shell, or of a command that changes files. */
  private static final String SHELL =
      "()(?:^|[\\s/\"])(?:mkdir|cp|mv|rm|ln|touch|sed|chown|chmod|line \\d+): ";

  /** In the order in which a line is matched. */
  static final List<Cause> ALL =
      List.of(
          new Cause("gc-log", "the JVM cannot write its GC log")
              .signs("Error opening log file", "Invalid -Xlog option")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Create the folder for Kafka's own logs and give it to the broker's user, or set LOG_DIR to one that this user can write. That folder is not log.dirs."),
          new Cause("java-missing", "Java is not found")
              .signs(
                  "java: not found",
                  "java: command not found",
                  "java: No such file or directory",
                  "'java' is not recognized",
                  "Unable to locate a Java Runtime")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Install a Java release that this Kafka supports. Set JAVA_HOME, without /bin, where the broker is started: a service does not read your shell's profile."),
          new Cause("architecture", "its image is for another processor")
              .signs("exec format error", "Exec format error")
              .traits(Trait.BEFORE_KAFKA)
              .advice("Use an image or a JVM that is built for this machine, amd64 or arm64."),
          new Cause("jvm-option", "the JVM refuses an option")
              .signs(
                  "Unrecognized VM option",
                  "Unrecognized option:",
                  "Improperly specified VM option",
                  "Invalid maximum heap size",
                  "Invalid initial heap size",
                  "Initial heap size set to a larger",
                  "Too small maximum heap",
                  "Conflicting collector",
                  "Multiple garbage collectors",
                  "is experimental and must be enabled",
                  "missing `server' JVM")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Correct or remove that option in KAFKA_HEAP_OPTS, KAFKA_JVM_PERFORMANCE_OPTS, KAFKA_GC_LOG_OPTS or KAFKA_OPTS. If you did not set it, this Java release does not fit this Kafka."),
          new Cause("cgroup", "its Java cannot read this kernel's control groups")
              .signs("\"anyController\" is null")
              .incidentalSigns("CgroupInfo.getMountPoint")
              .advice(
                  "Use a newer update of the same Java release, or an image that has one. Until then, add -XX:-UseContainerSupport to KAFKA_OPTS and set -Xmx yourself."),
          new Cause("jmx", "its JMX agent cannot start")
              .signs(
                  "Exception thrown by the agent",
                  "AgentConfigurationError",
                  "Password file not found",
                  "Password file read access must be restricted",
                  "JMX connector server communication error")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Correct what the error names in JMX_PORT or KAFKA_JMX_OPTS: a port that is taken, a host name that does not resolve, or a password file that is missing or readable by others. Kafka's tools also take JMX_PORT if it is exported."),
          new Cause("java-agent", "a Java agent cannot start")
              .signs(
                  "JAR manifest missing",
                  "Error opening zip file",
                  "processing of -javaagent failed",
                  "agent library failed",
                  "java.lang.instrument ASSERTION FAILED")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Correct or remove -javaagent in KAFKA_OPTS: its jar, its configuration file and its port. Kafka's tools also start the agent if that variable is exported."),
          new Cause("windows-script", "its Windows start script fails")
              .signs("The input line is too long", "'wmic' is not recognized")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Unpack Kafka in a short path without spaces, such as C:\\kafka. Where wmic is missing, set KAFKA_HEAP_OPTS first."),
          new Cause("installation", "Java does not find Kafka's classes")
              .signs("Could not find or load main class", "Classpath is empty")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Use Kafka's binary download, not its source, in a path without spaces. If the class is not kafka.Kafka, an option in KAFKA_OPTS or CLASSPATH has a stray space or lacks its hyphen."),
          new Cause("service-variable", "a Kubernetes service variable is taken for a setting")
              .signs("port is deprecated. Please use")
              .sign("Invalid value tcp://", "()for configuration \\S*port")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "A service named kafka gives each pod KAFKA_PORT=tcp://..., which the image reads as a setting. Set enableServiceLinks: false in the pod, or rename the service."),
          new Cause("format", "the format step fails")
              .signs(
                  "appear to be a valid UUID",
                  "too long to be decoded as a base64 UUID",
                  "not equal to the expected 16 bytes",
                  "you must specify one of the following",
                  "Formatting is only supported for clusters in KRaft mode",
                  "argument --cluster-id")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Correct the argument or variable that the error names. A node of an existing cluster needs that cluster's ID, 22 characters from the meta.properties of another node.")
              .warning(
                  "Do not empty the directory to let the format succeed. Use --standalone only for the first controller of a new cluster."),
          new Cause("formatted", "its start script formats a directory that is already formatted")
              .incidentalSigns("Use --ignore-formatted")
              .traits(Trait.SIDE_EFFECT, Trait.HARMFUL_START)
              .advice(
                  "A node that has run needs no format: take that step out of its start. The Apache image prints this at every restart and goes on: then look further.")
              .warning(
                  "Do not add --ignore-formatted or empty a directory: a volume that is not mounted would be formatted, and the broker could lead with empty logs."),
          new Cause("script-file", "its start script does not find a program or a file")
              .sign(
                  "exec", "()exec:? \\S+.*(?:no such file or directory|executable file not found)")
              .signs("status=203/EXEC", "Failed to locate executable")
              .sign(
                  "No such file or directory", "()line \\d+: /\\S*(?:\\.sh|/run|/launch): No such")
              .traits(Trait.BEFORE_KAFKA, Trait.SIDE_EFFECT)
              .advice(
                  "Check that the command exists and may be executed, that it fits this image and tag, and that no volume hides the path. If it was there before, create the container again with the same data volume.")
              .warning(Warnings.KEEP_META),
          new Cause("script-permissions", "its start script has no permission to write")
              .signs("file not writable", "writable] FAILED")
              .sign("Permission denied", SHELL)
              .sign("Operation not permitted", SHELL)
              .sign("Read-only file system", SHELL)
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "Give the path that the error names to the container's user: with chown on the host, or fsGroup in Kubernetes. The images run as 1000 (Apache, Confluent) or 1001 (Bitnami, Strimzi). On a read-only root file system, mount a writable volume there.")
              .warning(Warnings.KEEP_META),
          new Cause("image-needs-kraft", "its image needs KRaft, and it is not set up for that")
              .sign("PROCESS_ROLES", "()not set|is required")
              .traits(Trait.BEFORE_KAFKA)
              .advice(
                  "If this broker has data from ZooKeeper mode, go back to its earlier image tag, and migrate before you upgrade. A new node needs the variables for process.roles, node.id and the controllers.")
              .warning(Warnings.KEEP_META),
          new Cause("script-setting", "its image's start script refuses the settings")
              .signs(
                  "environment variable not set",
                  "file does not exist",
                  "\" is not set",
                  "environment variable is not set",
                  "unbound variable",
                  "parameter null or not set",
                  "is not supported on a KRaft controller",
                  "No listener or advertised hostname",
                  "ERROR: missing ",
                  "ERROR: Missing environment variable")
              .sign(" is required.", "()\\b[A-Z]+_[A-Z_]+\\)? is required")
              .sign("==>", "()ERROR +==> ")
              .sign("dub ensure", "()FAILED")
              .sign("dub path", "()FAILED")
              .traits(Trait.BEFORE_KAFKA, Trait.SIDE_EFFECT)
              .advice(
                  "Set or correct the variable or file that the error names. Images differ in their variables, and each new major release needs others: see the image's manual for this tag.")
              .warning(Warnings.KEEP_META));

  private LaunchCauses() {}
}
