package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.causes.Cause.Trait;
import java.util.List;

/** Mistakes in a node's listeners, security settings and plugins. */
final class SettingCauses {

  /** In the order in which a line is matched. */
  static final List<Cause> ALL =
      List.of(
          new Cause("address", "it listens on an address that this host does not have")
              .sign("assign requested address", "()[Bb]ind")
              .sign("Unresolved address", "()bind|SocketException")
              .advice(
                  "In listeners, use 0.0.0.0 or an address of this host or container. The name by which clients reach it belongs in advertised.listeners."),
          Causes.PORT,
          new Cause("tls-trust", "its TLS handshake with its own settings or another node fails")
              .signs("A client SSLEngine created with the provided settings")
              .sign("SSLHandshakeException", "()ConfigException")
              .incidentalSigns(
                  "PKIX path",
                  "CertificateExpiredException",
                  "trustAnchors parameter must be non-empty")
              .advice(
                  "The keystore must hold a private key with its certificate, and the truststore the CA of the nodes' certificates. These must be valid now, have their whole chain, name the advertised host, and allow both server and client authentication."),
          new Cause("keystore", "it cannot load a keystore or its login")
              .signs(
                  "Failed to load SSL keystore",
                  "Failed to load PEM SSL keystore",
                  "entry in the JAAS configuration",
                  "Invalid PEM",
                  "UnrecoverableKeyException",
                  "Failed to create KeyManager",
                  "Failed to create TrustManager",
                  "SSL key store is",
                  "SSL trust store is",
                  "keytool error",
                  "No serviceName defined",
                  "JAAS config entry",
                  "in JAAS config")
              .incidentalSigns(
                  "LoginException", "KrbException", "SecurityException: java.io.IOException")
              .advice(
                  "Correct the path, the type, the password or the JAAS entry in its configuration. With Kerberos, check the keytab, the principal, the clock and the way to the KDC."),
          new Cause("authorizer", "its authorizer does not fit")
              .sign(
                  "Authorizer",
                  "()(?:ClassNotFoundException|NoClassDefFoundError|ConfigException).*Authorizer")
              .advice(
                  "Set authorizer.class.name to org.apache.kafka.metadata.authorizer.StandardAuthorizer with KRaft, or to kafka.security.authorizer.AclAuthorizer with ZooKeeper. SimpleAclAuthorizer was removed in Kafka 3.0. Any other class needs its jar in libs.")
              .warning(
                  "Do not remove the setting to get it started: every client could then do everything."),
          new Cause("missing-class", "a class is missing or has another version")
              .sign("be found", "()Class \\S+ (?:cannot|could not) be found")
              .traits(Trait.SIDE_EFFECT)
              .incidentalSigns(
                  "ClassNotFoundException",
                  "NoClassDefFoundError",
                  "NoSuchMethodError",
                  "NoSuchMethodException",
                  "NoSuchFieldError",
                  "AbstractMethodError",
                  "IncompatibleClassChangeError")
              .advice(
                  "If a setting names the class, correct it, or put the plugin's jar in libs, built for this Kafka release. Otherwise libs or CLASSPATH mixes releases: unpack Kafka afresh beside the old one, and unset CLASSPATH."),
          new Cause("needs-kraft", "its release needs KRaft, and it is not set up for that")
              .sign("process.roles", "()Missing required configuration .process\\.roles")
              .advice(
                  "Kafka 4.0 has no ZooKeeper mode. If this broker has data from ZooKeeper mode, go back to its 3.x release or image tag, and migrate before you upgrade. A new node needs process.roles, node.id and the controller settings.")
              .warning(Warnings.KEEP_META));

  /** These name a symptom, so they are matched after all others. */
  static final List<Cause> VAGUE =
      List.of(
          new Cause("configuration", "its configuration is invalid")
              .signs(
                  "ConfigException",
                  "Found unexpected metadata location",
                  "Duplicate log directory found",
                  "No security protocol defined for listener",
                  "Error creating broker listeners",
                  "to a broker endpoint",
                  "Path must start with /",
                  "Malformed \\uxxxx encoding")
              .sign(
                  "requirement failed",
                  "()(?:[Ll]istener|voters|roles|\\.id|(?<!kafka\\.|internals\\.)log\\.|\\.ms|protocol|sasl\\.|replica\\.)")
              .sign(
                  "IllegalArgumentException",
                  "()listener|is not a valid version|No enum constant \\S*SecurityProtocol")
              .traits(Trait.SIDE_EFFECT)
              .advice("Correct the setting that the error names."));

  private SettingCauses() {}
}
