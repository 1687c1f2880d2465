package dev.kafkarecovery.lab;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * An OpenSSH server with throw-away keys. The client runs {@code sshd -i} as its proxy command, so
 * nothing listens on a port, and no process is left to end with the lab.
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
        ProxyCommand %2$s -i -f %3$s -E %4$s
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
    Path folder = labDir.resolve("ssh");
    SshAccess access = new SshAccess(folder.resolve("config"));
    if (!Files.exists(access.config())) {
      try {
        write(folder, access.config());
      } catch (IOException e) {
        throw new LabException("Cannot set up the SSH server in " + folder + ": " + e + ".", e);
      }
    }
    run(folder, "ssh", "-F", access.config().toString(), "bastion", "true");
    return access;
  }

  private static void write(Path folder, Path config) throws IOException {
    if (folder.toString().matches("(?s).*[\"\\\\%$\\n].*")) {
      throw new LabException.Usage(
          "--ssh: OpenSSH would misread the folder's name " + folder + ".");
    }
    Path sshd = sshd();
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
    Path settings = Files.writeString(folder.resolve("sshd_config"), SERVER.formatted(folder));
    Files.writeString(
        config,
        CLIENT.formatted(folder, word(sshd), word(settings), word(folder.resolve("sshd.log"))));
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

  /** One word for a shell; quoted only where that is needed. */
  static String word(Path file) {
    String text = file.toString();
    return text.matches("[\\w/.+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
  }
}
