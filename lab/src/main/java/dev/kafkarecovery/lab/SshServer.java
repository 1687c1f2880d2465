package dev.kafkarecovery.lab;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An OpenSSH server with throw-away keys. The client runs {@code sshd -i} as its proxy command, so
 * nothing listens on a port, and no process is left to end with the lab. An {@link SshLine} takes
 * the place of that command.
 */
final class SshServer {

  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Run by root, sshd confines its unprivileged half here. Its service would create the folder. */
  private static final Path JAIL = Path.of("/run/sshd");

  /**
   * Without strict modes, since the keys lie below a folder that all may write to. Another home
   * keeps the user's start-up files, which can be slow, out of every login.
   */
  private static final String SERVER =
      """
      HostKey "%1$s/host_key"
      AuthorizedKeysFile "%1$s/client_key.pub"
      AuthenticationMethods publickey
      PermitRootLogin prohibit-password
      StrictModes no
      UsePAM no
      PermitUserRC no
      SetEnv "HOME=%1$s"
      DisableForwarding yes
      MaxSessions 200
      LogLevel ERROR
      """;

  private static final String CLIENT =
      """
      Host *
        %2$s
        IdentityFile "%1$s/client_key"
        IdentitiesOnly yes
        IdentityAgent none
        HostKeyAlias lab
        UserKnownHostsFile "%1$s/known_hosts"
        GlobalKnownHostsFile /dev/null
        StrictHostKeyChecking yes
        BatchMode yes
        KexAlgorithms curve25519-sha256
      """;

  private SshServer() {}

  /** Writes keys and settings into the lab's folder unless they are there, and tries a login. */
  static SshAccess lay(Path labDir) {
    writeOnce(labDir);
    SshAccess access = access(labDir);
    run(folder(labDir), "ssh", "-F", access.config().toString(), "bastion", "true");
    return access;
  }

  static SshAccess access(Path labDir) {
    return new SshAccess(folder(labDir).resolve("config"));
  }

  /** The command that serves one connection on its standard input and output. */
  static List<String> command(Path labDir) {
    Path folder = folder(labDir);
    return List.of(
        sshd().toString(),
        "-i",
        "-f",
        folder.resolve("sshd_config").toString(),
        "-E",
        folder.resolve("sshd.log").toString());
  }

  /** Sends all later logins to a port on 127.0.0.1. */
  static void routeTo(Path labDir, int port) {
    Folders.replace(
        access(labDir).config(),
        CLIENT.formatted(folder(labDir), "HostName 127.0.0.1\n  Port " + port));
  }

  /** Writes keys and settings into the lab's folder unless they are there. */
  static void writeOnce(Path labDir) {
    if (!Files.exists(access(labDir).config())) {
      try {
        write(labDir);
      } catch (IOException e) {
        throw new LabException(
            "Cannot set up the SSH server in " + folder(labDir) + ": " + e + ".", e);
      }
    }
  }

  private static Path folder(Path labDir) {
    return labDir.resolve("ssh");
  }

  private static void write(Path labDir) throws IOException {
    Path folder = folder(labDir);
    if (folder.toString().matches("(?s).*[\"\\\\%$\\n].*")) {
      throw new LabException.Usage(
          "--ssh: OpenSSH would misread the folder's name " + folder + ".");
    }
    String proxy =
        command(labDir).stream().map(Folders::shellWord).collect(Collectors.joining(" "));
    if ("root".equals(System.getProperty("user.name")) && Files.isWritable(Path.of("/run"))) {
      Files.createDirectories(JAIL);
    }
    Folders.delete(folder);
    Files.createDirectory(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    for (String key : List.of("host_key", "client_key")) {
      String file = folder.resolve(key).toString();
      run(folder, "ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", "lab", "-f", file);
    }
    Files.writeString(
        folder.resolve("known_hosts"), "lab " + Files.readString(folder.resolve("host_key.pub")));
    Files.writeString(folder.resolve("sshd_config"), SERVER.formatted(folder));
    Files.writeString(access(labDir).config(), CLIENT.formatted(folder, "ProxyCommand " + proxy));
  }

  private static Path sshd() {
    String path = System.getenv().getOrDefault("PATH", "");
    return Stream.concat(Stream.of("/usr/sbin"), Stream.of(path.split(File.pathSeparator, -1)))
        .map(folder -> Path.of(folder, "sshd"))
        .filter(file -> file.isAbsolute() && Files.isExecutable(file))
        .findFirst()
        .orElseThrow(() -> new LabException("No sshd found: install openssh-server."));
  }

  private static void run(Path folder, String... command) {
    Command.succeed(new ProcessBuilder(command), folder, LIMIT);
  }
}
