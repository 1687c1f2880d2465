package dev.kafkarecovery.host;

import java.io.IOException;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A directory behind a shell, listed in one round trip with all its folders. */
final class ShellTree implements Host {
  private static final Pattern NAME_IN_ERROR = Pattern.compile("\\./([^/':]+)");
  private static final int BLOCKS_KEPT = 32;

  private record Block(Path file, long number) {}

  private final ShellHost host;
  private final Path root;

  /** Only those that were listed without an error. */
  private final Map<Path, Map<String, Stat>> folders = new HashMap<>();

  /** Entries of the root that lead nowhere, or to a closed place. */
  private final Set<Path> brokenLinks = new TreeSet<>();

  private final Map<Block, ByteBuffer> blocks =
      new LinkedHashMap<>(BLOCKS_KEPT, 0.75f, /* accessOrder= */ true);
  private final Map<Thread, ReadBatch> batches = new ConcurrentHashMap<>();

  ShellTree(ShellHost host, Path root) throws IOException {
    this.host = host;
    this.root = root;
    Shell.Reply reply = host.find(root, 2);
    Map<String, Map<String, Stat>> byName = new HashMap<>();
    Map<String, Stat> top = new TreeMap<>();
    ShellHost.records(reply)
        .forEach(
            (name, stat) -> {
              int slash = name.indexOf('/', 2);
              if (slash >= 0) {
                byName
                    .computeIfAbsent(name.substring(2, slash), any -> new TreeMap<>())
                    .put(name.substring(slash + 1), stat);
              } else {
                top.put(name.substring(2), stat);
                if (stat.directory()) {
                  byName.putIfAbsent(name.substring(2), new TreeMap<>());
                }
              }
            });
    for (String error : reply.failed() ? reply.errors().split("\n", -1) : new String[0]) {
      Matcher name = NAME_IN_ERROR.matcher(error);
      if (!name.find()) {
        throw ShellHost.failure(root, error);
      }
      byName.remove(name.group(1));
      if (!top.containsKey(name.group(1))) {
        brokenLinks.add(root.resolve(name.group(1)));
      }
    }
    // Other names are no partitions, and may not be paths in this locale.
    byName.keySet().removeIf(name -> !name.chars().allMatch(letter -> letter <= '~'));
    byName.forEach((name, entries) -> folders.put(root.resolve(name), entries));
    folders.put(root, top);
  }

  @Override
  public Optional<Stat> stat(Path path) throws IOException {
    Map<String, Stat> siblings = folders.get(path.getParent());
    return siblings == null || brokenLinks.contains(path)
        ? host.stat(path)
        : Optional.ofNullable(siblings.get(String.valueOf(path.getFileName())));
  }

  @Override
  public Map<String, Stat> list(Path directory) throws IOException {
    Map<String, Stat> entries = folders.get(directory);
    return entries == null ? host.list(directory) : Collections.unmodifiableMap(entries);
  }

  @Override
  public List<String> names(Path directory) throws IOException {
    List<String> names = new ArrayList<>(list(directory).keySet());
    if (directory.equals(root)) {
      brokenLinks.forEach(link -> names.add(String.valueOf(link.getFileName())));
    }
    return List.copyOf(names);
  }

  @Override
  public Reader open(Path file) throws IOException {
    return new ShellFile(
        file,
        stat(file),
        (size, position, length) -> {
          ReadBatch current = batches.get(Thread.currentThread());
          Optional<ByteBuffer> fetched =
              current == null || !file.startsWith(root)
                  ? Optional.empty()
                  : current.read(file, size, position, length);
          return fetched.isPresent() ? fetched.get() : read(file, size, position, length);
        });
  }

  /** Fetches whole blocks, and keeps the last: the next read tends to begin in it. */
  private ByteBuffer read(Path file, long size, long position, int length) throws IOException {
    long first = position / ShellHost.BLOCK;
    long last = (position + length - 1) / ShellHost.BLOCK;
    long start = first * ShellHost.BLOCK;
    ByteBuffer bytes = first == last ? kept(new Block(file, first)) : null;
    if (bytes == null) {
      bytes =
          host.read(
              file, size, start, (int) (Math.min(size, (last + 1) * ShellHost.BLOCK) - start));
      int from = (int) (last - first) * ShellHost.BLOCK;
      keep(
          new Block(file, last),
          first == last
              ? bytes
              : ByteBuffer.allocate(bytes.limit() - from)
                  .put(bytes.slice(from, bytes.limit() - from))
                  .flip());
    }
    return bytes.slice((int) (position - start), length);
  }

  private synchronized @Nullable ByteBuffer kept(Block block) {
    return blocks.get(block);
  }

  private synchronized void keep(Block block, ByteBuffer bytes) {
    blocks.put(block, bytes);
    if (blocks.size() > BLOCKS_KEPT) {
      blocks.remove(blocks.keySet().iterator().next());
    }
  }

  @Override
  public <T> void batch(List<T> items, Consumer<T> work) {
    ReadBatch current = new ReadBatch(host, root);
    batches.put(Thread.currentThread(), current);
    try {
      current.run(items, work);
    } finally {
      batches.remove(Thread.currentThread());
    }
  }

  @Override
  public Space space(Path directory) throws IOException {
    return host.space(directory);
  }

  @Override
  public boolean locked(Path file) throws IOException {
    return host.locked(file);
  }

  @Override
  public Optional<Location> locate(Path directory) throws IOException {
    return host.locate(directory);
  }

  @Override
  public String name() {
    return host.name();
  }

  @Override
  public String owner(Path file) throws IOException {
    return host.owner(file);
  }

  @Override
  public Instant now() throws IOException {
    return host.now();
  }

  @Override
  public Host tree(Path directory) throws IOException {
    return host.tree(directory);
  }

  @Override
  public boolean remote() {
    return true;
  }
}
