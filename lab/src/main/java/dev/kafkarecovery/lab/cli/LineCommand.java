package dev.kafkarecovery.lab.cli;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.SshLine;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code recovery-lab line}: the speed and the counters of a running lab's SSH. */
@Command(
    name = "line",
    description = "Changes the speed of a lab's SSH, and prints the bytes that crossed it.")
final class LineCommand implements Callable<Integer> {

  @Mixin private LineOptions options = new LineOptions();
  @Mixin private DirOption where = new DirOption();

  @Override
  public Integer call() {
    options.check();
    try (LabLock lock = LabLock.take(where.existing());
        Lab lab = Lab.attach(lock.dir())) {
      options.applyTo(lab);
      SshLine line = lab.line();
      System.out.println("broker.shell=" + line.access().brokerShell());
      System.out.println("bytes.received=" + line.bytesReceived());
      System.out.println("bytes.sent=" + line.bytesSent());
      System.out.println("connections=" + line.connections());
      return 0;
    }
  }
}
