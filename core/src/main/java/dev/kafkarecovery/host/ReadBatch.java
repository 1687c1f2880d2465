package dev.kafkarecovery.host;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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
  private final Set<Path> changed = new HashSet<>();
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
  Optional<ByteBuffer> read(Path file, long size, long position, int length) throws IOException {
    if (changed.contains(file)) {
      throw new IOException(file + ": it changed while it was read");
    }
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
        Comparator.comparing((Wanted read) -> read.part().tail())
            .thenComparing(read -> read.part().most()));
    StringBuilder script = new StringBuilder("cd " + ShellHost.quote(root));
    append(
        script, round, part -> "%s -q -c %d".formatted(part.tail() ? "tail" : "head", part.most()));
    // The end of a file that has grown has the expected length, and other bytes.
    append(script, round, part -> "stat -L -c %s");
    String sizes =
        round.stream().map(read -> read.part().size() + "\n").collect(Collectors.joining());
    int expected = round.stream().mapToInt(read -> read.part().length()).sum();
    Shell.Reply reply = host.run(script.toString(), expected + sizes.length());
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

  /** Runs a utility on all files, with as few commands as their length allows. */
  private void append(StringBuilder script, List<Wanted> round, Function<Part, String> utility) {
    String current = "";
    int begun = 0;
    for (Wanted read : round) {
      String next = utility.apply(read.part());
      if (!next.equals(current) || script.length() - begun > LONGEST_COMMAND) {
        current = next;
        begun = script.length();
        script.append(" && ").append(next);
      }
      script.append(' ').append(ShellHost.quote(root.relativize(read.part().file())));
    }
  }
}
