package dev.kafkarecovery.host;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the starts and ends of many files in few round trips. Work that needs bytes which are not
 * here yet is abandoned; then all that was missed is fetched at once, and the work is repeated.
 */
final class ReadBatch {
  /** Starts and ends are fetched in these sizes, so that one command serves many files. */
  private static final int[] SIZES = {16 << 10, 128 << 10, 1 << 20, 4 << 20};

  /** In bytes: what is held for unfinished work, and what one command prints. */
  private static final int BUDGET = 32 << 20;

  /** In characters. Linux allows 128 KiB of arguments at least. */
  private static final int LONGEST_COMMAND = 100_000;

  /** The start or the end of a file. */
  private record Part(Path file, long size, boolean tail, int most) {
    int length() {
      return (int) Math.min(size, most);
    }

    long start() {
      return tail ? size - length() : 0;
    }
  }

  private static final class Missed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Missed() {
      super(null, null, /* enableSuppression= */ false, /* writableStackTrace= */ false);
    }
  }

  /** One item's work, with what was fetched for it. An empty value is a part that failed. */
  private static final class Job {
    private final Runnable work;
    private final Map<Part, Optional<ByteBuffer>> parts = new HashMap<>();
    private Optional<Part> missed = Optional.empty();

    Job(Runnable work) {
      this.work = work;
    }
  }

  private record Wanted(Job job, Part part) {}

  private final ShellHost host;
  private final Path root;
  private Job running = new Job(() -> {});

  ReadBatch(ShellHost host, Path root) {
    this.host = host;
    this.root = root;
  }

  <T> void run(List<T> items, Consumer<T> work) {
    List<Job> jobs =
        items.stream()
            .map(item -> new Job(() -> work.accept(item)))
            .filter(this::unfinished)
            .collect(Collectors.toList());
    while (!jobs.isEmpty()) {
      // The first jobs go on until they are done, so that what is held stays within the budget.
      List<Wanted> round = new ArrayList<>();
      long bytes = 0;
      for (int i = 0; i < jobs.size() && bytes < BUDGET; i++) {
        Job job = jobs.get(i);
        Part part = job.missed.orElseThrow();
        round.add(new Wanted(job, part));
        bytes += part.length() + job.parts.keySet().stream().mapToLong(Part::length).sum();
      }
      fetch(round);
      jobs =
          Stream.concat(
                  round.stream().map(Wanted::job).filter(this::unfinished),
                  jobs.stream().skip(round.size()))
              .collect(Collectors.toList());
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
  Optional<ByteBuffer> read(Path file, long size, long position, int length) {
    for (Map.Entry<Part, Optional<ByteBuffer>> held : running.parts.entrySet()) {
      Part part = held.getKey();
      if (part.file().equals(file)
          && position >= part.start()
          && position + length <= part.start() + part.length()) {
        return held.getValue().map(bytes -> bytes.slice((int) (position - part.start()), length));
      }
    }
    for (int most : SIZES) {
      boolean head = position + length <= most;
      if (head || size - position <= most) {
        running.missed = Optional.of(new Part(file, size, !head, most));
        throw new Missed();
      }
    }
    return Optional.empty();
  }

  private void fetch(List<Wanted> round) {
    round.sort(
        Comparator.comparing((Wanted one) -> one.part().tail())
            .thenComparing(one -> one.part().most()));
    StringBuilder script = new StringBuilder("cd " + ShellHost.quote(root));
    String utility = "";
    int begun = 0;
    int expected = 0;
    for (Wanted one : round) {
      String next =
          " && %s -q -c %d".formatted(one.part().tail() ? "tail" : "head", one.part().most());
      if (!next.equals(utility) || script.length() - begun > LONGEST_COMMAND) {
        utility = next;
        begun = script.length();
        script.append(utility);
      }
      script.append(' ').append(ShellHost.quote(root.relativize(one.part().file())));
      expected += one.part().length();
    }
    Shell.Reply reply = host.run(script.toString(), expected);
    if (reply.status() == 0 && reply.output().remaining() == expected) {
      for (Wanted one : round) {
        byte[] bytes = new byte[one.part().length()];
        reply.output().get(bytes);
        one.job().parts.put(one.part(), Optional.of(ByteBuffer.wrap(bytes)));
      }
    } else if (round.size() == 1) {
      round.get(0).job().parts.put(round.get(0).part(), Optional.empty());
    } else {
      // A file is unreadable or has changed, and the output does not say where.
      fetch(new ArrayList<>(round.subList(0, round.size() / 2)));
      fetch(new ArrayList<>(round.subList(round.size() / 2, round.size())));
    }
  }
}
