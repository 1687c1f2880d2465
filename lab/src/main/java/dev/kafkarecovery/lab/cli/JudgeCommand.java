package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.busy.Judge;
import dev.kafkarecovery.lab.busy.Judgement;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code recovery-lab judge}: tells what became of the records of the scenario {@code busy}. */
@Command(
    name = "judge",
    description =
        "Stops the clients of the scenario busy, and looks for lost and duplicated records.")
final class JudgeCommand implements Callable<Integer> {

  @Mixin private DirOption where = new DirOption();

  @Override
  public Integer call() {
    try (LabLock lock = LabLock.take(where.existing());
        Lab lab = Lab.attach(lock.dir())) {
      List<Judgement> judgements = Judge.of(lab);
      judgements.forEach(System.out::println);
      return judgements.stream().allMatch(Judgement::isRight) ? 0 : RecoveryLab.FAILED;
    }
  }
}
