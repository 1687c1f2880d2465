package dev.kafkarecovery.host;

import dev.kafkarecovery.common.Chunks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads parts of many files in few round trips. Work that needs bytes which are not here yet is
 * abandoned; then all that was missed is fetched at once, and the work is repeated.
 */
final class ReadBatch {
  /** In bytes: what is held for unfinished work, and what one script prints. */
  private static final int BUDGET = 16 << 20;

  /** A shell is silent while it takes in a script, so a script has at most so many parts. */
  private static final int JOBS_AT_ONCE = 1_000;

  /** Work that reads more would be repeated too often, and runs by itself. */
  private static final int MOST_BYTES_OF_JOB = 6 << 20;

  private static final int MOST_PARTS_OF_JOB = 64;

  /** One command's files. Their output is buffered, and a cold disk takes a seek for each. */
  private static final int FILES_OF_COMMAND = 200;

  private static final class Missed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Missed() {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
  }

  /** One item's work, with what was fetched for it. An empty value is a part that failed. */
  private static final class Job {
    private final Runnable work;
    private final Map<FilePart, Optional<ByteBuffer>> parts = new HashMap<>();
    private Optional<FilePart> missed = Optional.empty();
    private long bytes;

    Job(Runnable work) {
      this.work = work;
    }

    boolean large() {
      return bytes > MOST_BYTES_OF_JOB || parts.size() > MOST_PARTS_OF_JOB;
    }
  }

  private record Wanted(Job job, FilePart part) {}

  private final ShellHost host;
  private final Path root;
  private final Set<Path> changed = new HashSet<>();
  private Job running = new Job(() -> {});

  ReadBatch(ShellHost host, Path root) {
    this.host = host;
    this.root = root;
  }

  <T> void run(List<T> items, Consumer<T> work) {
    for (List<T> some : Chunks.of(items, JOBS_AT_ONCE)) {
      if (Thread.currentThread().isInterrupted()) {
        throw new HostException("reading was interrupted");
      }
      host.batchTurns().take();
      try {
        run(
            some.stream()
                .map(item -> new Job(() -> work.accept(item)))
                .filter(this::unfinished)
                .toList());
      } finally {
        host.batchTurns().release();
      }
    }
  }

  private void run(List<Job> unfinished) {
    List<Job> jobs = unfinished;
    while (!jobs.isEmpty()) {
      // The first jobs go on until they are done, so that what is held stays within the budget.
      List<Wanted> round = new ArrayList<>();
      long bytes = 0;
      for (int i = 0; i < jobs.size() && bytes < BUDGET; i++) {
        Job job = jobs.get(i);
        round.add(new Wanted(job, job.missed.orElseThrow()));
        bytes += job.bytes;
      }
      fetch(round);
      jobs =
          Stream.concat(
                  round.stream().map(Wanted::job).filter(this::unfinished),
                  jobs.stream().skip(round.size()))
              .toList();
    }
  }

  private boolean unfinished(Job job) {
    running = job;
    try {
      job.work.run();
      job.parts.clear();
      return false;
    } catch (Missed e) {
      return true;
    }
  }

  /** Empty if the bytes have to be read by themselves. Abandons the work if they can be batched. */
  Optional<ByteBuffer> read(Path file, long size, long position, int length) throws IOException {
    if (changed.contains(file)) {
      throw new FileSystemException(file.toString(), null, "it changed while it was read");
    }
    for (Map.Entry<FilePart, Optional<ByteBuffer>> held : running.parts.entrySet()) {
      FilePart part = held.getKey();
      if (part.contains(file, position, length)) {
        return held.getValue().map(bytes -> bytes.slice((int) (position - part.start()), length));
      }
    }
    FilePart part = FilePart.batched(file, size, position, length);
    running.bytes += part.length();
    if (running.large()) {
      return Optional.empty();
    }
    running.missed = Optional.of(part);
    throw new Missed();
  }

  private void fetch(List<Wanted> round) {
    round.sort(Comparator.comparing((Wanted read) -> read.part().utility()));
    // A part that fails is read again by itself, for its error.
    StringBuilder script = new StringBuilder("exec 2>/dev/null; cd " + ShellHost.quote(root));
    append(script, round, FilePart::utility, FilePart::sharesCommand);
    // The end of a file that has grown has the expected length, and other bytes.
    append(script, round, part -> "stat -L -c %s", part -> true);
    String sizes =
        round.stream().map(read -> read.part().size() + "\n").collect(Collectors.joining());
    int expected = round.stream().mapToInt(read -> read.part().length()).sum();
    Shell.Reply reply = host.run(script.append(" || exit 1").toString(), expected + sizes.length());
    ByteBuffer output = reply.output();
    if (reply.status() == 0
        && output.remaining() == expected + sizes.length()
        && output.slice(expected, sizes.length()).equals(StandardCharsets.US_ASCII.encode(sizes))) {
      for (Wanted read : round) {
        byte[] bytes = new byte[read.part().length()];
        output.get(bytes);
        read.job().parts.put(read.part(), Optional.of(ByteBuffer.wrap(bytes)));
      }
    } else if (round.size() == 1) {
      round.get(0).job().parts.put(round.get(0).part(), Optional.empty());
      if (reply.status() == 0) {
        changed.add(round.get(0).part().file());
      }
    } else {
      // A file is unreadable or has changed, and the output does not say where.
      fetch(new ArrayList<>(round.subList(0, round.size() / 2)));
      fetch(new ArrayList<>(round.subList(round.size() / 2, round.size())));
    }
  }

  /** Runs a utility on all files, with few commands where it takes several files. */
  private void append(
      StringBuilder script,
      List<Wanted> round,
      Function<FilePart, String> utility,
      Predicate<FilePart> takesSeveral) {
    String current = "";
    int files = 0;
    for (Wanted read : round) {
      String next = utility.apply(read.part());
      boolean several = takesSeveral.test(read.part());
      if (!several || !next.equals(current) || files == FILES_OF_COMMAND) {
        current = next;
        files = 0;
        script.append(" || exit 1\n").append(next);
      }
      files++;
      script
          .append(several ? " " : " if=")
          .append(ShellHost.quote(root.relativize(read.part().file())));
    }
  }
}
