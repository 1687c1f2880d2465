package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.busy.Outage;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code recovery-lab outage}: breaks a running lab of the scenario {@code busy}. */
@Command(name = "outage", description = "Breaks a lab of the scenario busy, under its traffic.")
final class OutageCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NAME", description = "all-killed or leader-lost.")
  private String name = "";

  @Mixin private DirOption where = new DirOption();

  @Override
  public Integer call() {
    Outage outage = LabOptions.argument("NAME", () -> Outage.named(name));
    try (LabLock lock = LabLock.take(where.existing());
        Lab lab = Lab.attach(lock.dir())) {
      outage.strike(lab, RecoveryLab::say);
      return 0;
    }
  }
}
