package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.Incident;
import dev.kafkarecovery.lab.KubernetesLab;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.PodModel;
import dev.kafkarecovery.lab.SecuredAccess;
import dev.kafkarecovery.lab.SshAccess;
import dev.kafkarecovery.lab.incident.Scenario;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code recovery-lab up}: a lab that outlives the command. */
@Command(
    name = "up",
    description = "Starts a lab, produces an incident and returns when it stands.")
final class UpCommand implements Callable<Integer> {

  @Mixin private LabOptions options = new LabOptions();
  @Mixin private DirOption where = new DirOption();

  @Option(
      names = "--brokers",
      paramLabel = "N",
      description =
          "How many brokers. Default: 4, which the incidents need at least; lost-quorum and busy have 3.")
  private @Nullable Integer wantedBrokers;

  @Option(
      names = "--kubernetes",
      paramLabel = "strimzi|bitnami|confluent",
      description =
          "Move the incident into pods like that project's, on a real Kubernetes. Needs root."
              + " bitnami-combined has that chart's default: three brokers that vote, and a login.")
  private @Nullable String pods;

  @Override
  public Integer call() {
    Scenario scenario = options.scenario();
    boolean quorum = scenario.equals(Scenario.LOST_QUORUM);
    Incident incident = options.incident();
    boolean busy = scenario.equals(Scenario.BUSY);
    boolean hasThree = quorum || busy;
    if (busy && pods != null) {
      throw new LabException.Usage("--kubernetes: the clients of busy cannot reach the pods.");
    }
    Optional<PodModel> model = model(quorum);
    boolean combinedPods = model.isPresent() && model.get().combined();
    int brokers = Objects.requireNonNullElse(wantedBrokers, hasThree || combinedPods ? 3 : 4);
    if (combinedPods) {
      checkCombinedPods(scenario, brokers);
    }
    if (hasThree && brokers != 3) {
      throw new LabException.Usage("--brokers: the scenario " + scenario.name() + " has 3.");
    }
    if (brokers < 4 && !hasThree && !combinedPods && !scenario.equals(Scenario.NONE)) {
      throw new LabException.Usage(
          "--brokers: the scenario " + scenario.name() + " needs at least 4.");
    }
    LabSpec one = options.spec().withDir(where.dir());
    LabSpec spec = LabOptions.argument("--brokers", () -> one.withBrokers(brokers));
    if (model.isPresent()) {
      KubernetesLab.check(scenario.fit(spec));
    }

    try (LabLock lock = LabLock.take(where.dir());
        LabSession session = new LabSession(RecoveryLab::say, lock::close)) {
      Leftovers.clear(lock.dir());
      try {
        Lab lab = session.start(spec, incident, options.fresh());
        if (model.isPresent()) {
          boolean thirdStarts =
              scenario.name().equals("will-not-start") || scenario.name().equals("slow-recovery");
          KubernetesLab moved =
              KubernetesLab.of(
                  lab, model.get(), thirdStarts ? Set.of(3) : Set.of(), RecoveryLab::say);
          session.keepLab();
          System.out.println("run=" + moved.run());
          System.out.println("namespace=" + KubernetesLab.NAMESPACE);
          moved
              .clientProperties()
              .ifPresent(file -> System.out.println("client.properties=" + file));
          return 0;
        }
        Optional<SshAccess> ssh =
            options.ssh() ? Optional.of(options.sshTo(lab)) : Optional.empty();
        session.keepLab();
        System.out.println("bootstrap.servers=" + lab.bootstrapServers());
        lab.brokerIds()
            .forEach(id -> System.out.println("broker." + id + ".jmx.port=" + lab.jmxPort(id)));
        lab.secured().ifPresent(UpCommand::print);
        ssh.ifPresent(access -> {
          System.out.println("broker.shell=" + access.brokerShell());
          System.out.println("connect.via=" + access.connectVia());
        });
        lab.brokerIds().stream()
            .filter(id -> lab.addOnPort(id) != 0)
            .forEach(id -> System.out.println("broker." + id + ".addon.port=" + lab.addOnPort(id)));
        return 0;
      } catch (RuntimeException e) {
        return session.statusOf(e);
      }
    }
  }

  private void checkCombinedPods(Scenario scenario, int brokers) {
    boolean fitsThree = Set.of("none", "will-not-start").contains(scenario.name());
    if (brokers != 3 || !fitsThree || options.spec().kafkaVersion().startsWith("3.")) {
      throw new LabException.Usage(
          "--kubernetes: bitnami-combined needs 3 brokers, Kafka 4.0 or newer, and the scenario none or will-not-start.");
    }
  }

  private Optional<PodModel> model(boolean combined) {
    if (pods == null) {
      return Optional.empty();
    }
    if (combined) {
      throw new LabException.Usage(
          "--kubernetes: the pods need a dedicated controller, which lost-quorum lacks.");
    }

    for (PodModel model : PodModel.values()) {
      if (model.name().replace('_', '-').equalsIgnoreCase(pods)) {
        return Optional.of(model);
      }
    }
    throw new LabException.Usage(
        "--kubernetes: choose strimzi, bitnami, bitnami-combined or confluent.");
  }

  private static void print(SecuredAccess access) {
    System.out.println("secured.servers=" + access.servers());
    access
        .users()
        .forEach(user ->
            System.out.println(user + ".client.properties=" + access.clientProperties(user)));
  }
}
