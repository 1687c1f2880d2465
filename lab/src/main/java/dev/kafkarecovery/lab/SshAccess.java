package dev.kafkarecovery.lab;

import java.nio.file.Path;

/**
 * How to reach a lab through its OpenSSH server. Every host name leads to this machine.
 *
 * @param config the client's configuration, for {@code ssh -F}
 */
public record SshAccess(Path config) {

  /** The value for {@code --broker-shell}. */
  public String brokerShell() {
    return ssh() + " {host}";
  }

  /** The value for {@code --connect-via}. */
  public String connectVia() {
    return ssh() + " bastion";
  }

  private String ssh() {
    return "ssh -F " + Folders.shellWord(config.toString());
  }
}
