package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code recovery-lab broker}: does something to one broker of a running lab. */
@Command(
    name = "broker",
    description = "Starts, stops, kills, suspends, resumes or releases one broker of a lab.")
final class BrokerCommand implements Callable<Integer> {

  /** What can be done to a broker, with what is true of it afterwards. */
  private enum Action {
    START("serves"),
    STOP("is stopped"),
    KILL("is killed"),
    SUSPEND("is suspended: it is silent, its connections stay open"),
    RESUME("is resumed"),
    RELEASE("runs at full speed");

    private final String done;

    Action(String done) {
      this.done = done;
    }
  }

  @Parameters(
      index = "0",
      paramLabel = "ACTION",
      description =
          "start, stop (SIGTERM), kill (SIGKILL), suspend (SIGSTOP), resume (SIGCONT), release (no"
              + " longer slowed).")
  private Action action = Action.START;

  @Parameters(index = "1", paramLabel = "ID", description = "The broker's node id.")
  private int id;

  @Mixin private DirOption where = new DirOption();

  @Override
  public Integer call() {
    Path dir = where.existing();
    if (!Lab.existsIn(dir)) {
      throw new LabException.Usage("--dir: there is no lab in " + dir + ".");
    }
    try (LabLock lock = LabLock.take(dir);
        Lab lab = Lab.attach(lock.dir())) {
      if (!lab.brokerIds().contains(id)) {
        throw new LabException.Usage(
            "ID: this lab has no broker " + id + "; its brokers are " + lab.brokerIds() + ".");
      }
      switch (action) {
        case START -> {
          lab.startBroker(id);
          if (lab.isControllerOnly(id)) {
            RecoveryLab.say("Node " + id + " is starting as a controller only.");
            return 0;
          }
          lab.awaitServing(id);
        }
        case STOP -> lab.stopBroker(id);
        case KILL -> lab.killBroker(id);
        case SUSPEND -> lab.suspendBroker(id);
        case RESUME -> lab.resumeBroker(id);
        case RELEASE -> lab.releaseBroker(id);
      }
      RecoveryLab.say("Broker " + id + " " + action.done + ".");
      return 0;
    }
  }
}
