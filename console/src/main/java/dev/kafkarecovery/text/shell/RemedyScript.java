package dev.kafkarecovery.text.shell;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.host.Mounts;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A remedy as one script for any POSIX shell. It has no comments, which not every interactive shell
 * accepts. It is one subshell, so a part of it does nothing, and a refusal closes no terminal.
 */
public final class RemedyScript {
  private static final String SPARE = "\"$SPARE\"/";
  private static final String AGAIN = "Run the tool again";

  private static final String SAME =
      "same() { [ \"$(%sstat -L -c \"$1\" \"$3\" 2>/dev/null)\" = \"$2\" ] || refuse \"$3 is not as it was read\"; }";
  private static final String CHANGE =
      "change() { \"$@\" || { echo \"Failed halfway. Keep the broker down. %s.\" >&2; exit 1; }; }"
          .formatted(AGAIN);

  /** Refuses a folded script if a blank follows its backslashes, which would cut a path in two. */
  public static final List<String> FOLD_GUARD =
      List.of("true \\", "false || { echo 'Nothing was changed: copy it with y.'; exit 1; }");

  private RemedyScript() {}

  public static List<String> lines(Remedy remedy) {
    List<String> lines = new ArrayList<>(List.of("("));
    lines.addAll(
        remedy.pod().isPresent() ? openingInPod(remedy, remedy.pod().get()) : opening(remedy));
    Commands commands = new Commands(there(remedy));
    for (FileOperation operation : remedy.operations()) {
      operation.accept(commands).forEach(command -> lines.add("change " + command));
    }
    lines.add("change echo Done.");
    lines.add(")");
    return lines;
  }

  /** What precedes a command that works on the node's files. */
  private static String there(Remedy remedy) {
    return remedy.pod().isPresent() ? "there " : "";
  }

  private static List<String> openingInPod(Remedy remedy, NodePod pod) {
    List<String> definitions = new ArrayList<>();
    definitions.add(SAME.formatted("there "));
    definitions.add("absent() { there test ! -e \"$1\" || refuse \"$1 exists\"; }");
    if (remedy.operations().stream().anyMatch(FileOperation.Write.class::isInstance)) {
      definitions.add("put() { f=$1; shift; printf '%s\\n' \"$@\" | feed tee \"$f\" >/dev/null; }");
    }
    if (remedy.operations().stream().anyMatch(FileOperation.Rewrite.class::isInstance)) {
      definitions.add(
          "add() { f=$1; shift; printf '%s\\n' '' \"$@\" | feed tee -a \"$f\" >/dev/null; }");
    }
    definitions.add(CHANGE);
    return new PodCommands(pod).opening(remedy.user().id() == 0, definitions, guards(remedy));
  }

  private static List<String> opening(Remedy remedy) {
    List<String> lines = new ArrayList<>();
    lines.add("refuse() { echo \"Nothing was changed: $1. %s.\" >&2; exit 1; }".formatted(AGAIN));
    lines.add(SAME.formatted(""));
    if (remedy.preconditions().stream().anyMatch(precondition -> precondition.stamp().isEmpty())) {
      lines.add("absent() { if [ -e \"$1\" ]; then refuse \"$1 exists\"; fi; }");
    }
    lines.add(
        "stopped() { if i=$(stat -L -c %i \"$1/.lock\" 2>/dev/null) && grep -qs \":$i \" /proc/locks; then refuse \"a process has locked $1\"; fi; }");
    if (remedy.operations().stream().anyMatch(FileOperation.Write.class::isInstance)) {
      lines.add("put() { f=$1; shift; printf '%s\\n' \"$@\" >\"$f\"; }");
    }
    if (remedy.operations().stream().anyMatch(FileOperation.Rewrite.class::isInstance)) {
      lines.add("add() { f=$1; shift; printf '%s\\n' '' \"$@\" >>\"$f\"; }");
    }
    lines.add(CHANGE);
    lines.addAll(guards(remedy));
    return lines;
  }

  /**
   * The script for a selection with the mouse. Many terminals then add blanks to each line, and a
   * blank after a backslash would cut a path in two.
   */
  public static List<String> forSelection(List<String> script) {
    List<String> lines = new ArrayList<>(script);
    if (script.indexOf("(") == 0) {
      lines.addAll(1, FOLD_GUARD);
    }
    lines.add(0, "sed 's/ *$//' <<'END' | sh");
    lines.add("END");
    return lines;
  }

  private static List<String> guards(Remedy remedy) {
    List<String> lines = new ArrayList<>();
    if (!remedy.host().isEmpty()) {
      lines.add(
          "[ \"$(%suname -n)\" = %s ] || refuse 'this is another host'"
              .formatted(there(remedy), Words.shell(remedy.host())));
    }
    long user = remedy.user().id();
    String id = "[ \"$(%sid -u)\" = ".formatted(there(remedy));
    lines.add(
        user == 0
            ? id + "0 ] || refuse 'this needs root'"
            : "%1$s%2$d ] || %1$s0 ] || refuse 'this is another user'".formatted(id, user));
    for (Remedy.Precondition condition : remedy.preconditions()) {
      String path = word(condition.path());
      if (condition.stamp().isEmpty()) {
        lines.add("absent " + path);
        continue;
      }
      Remedy.Stamp stamp = condition.stamp().get();
      lines.add(
          stamp.directory()
              ? "same %%i %d %s".formatted(stamp.inode(), path)
              : "same %%i,%%s,%%Y %d,%d,%d %s"
                  .formatted(stamp.inode(), stamp.size(), stamp.modifiedSecond(), path));
    }
    remedy.container().ifPresent(container -> lines.addAll(containerGuards(remedy, container)));
    if (remedy.pod().isEmpty()) {
      remedy.directories().forEach(directory -> lines.add("stopped " + word(directory)));
    }
    lines.addAll(spareGuards(remedy));
    return lines;
  }

  private static List<String> containerGuards(Remedy remedy, Remedy.Container container) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "holds() { [ \"$(sha256sum <\"$2\")\" = \"$1  -\" ] || refuse \"$2 is not as it was read\"; }");
    container
        .digests()
        .forEach((file, digest) -> lines.add("holds %s %s".formatted(digest, word(file))));
    for (Path directory : remedy.directories()) {
      lines.add(
          "if grep -qsF %s %s; then refuse 'the volume is mounted read-only'; fi"
              .formatted(Words.shell(" " + directory + " ro,"), Mounts.FILE));
    }
    if (remedy.operations().stream().anyMatch(FileOperation.MoveOffVolume.class::isInstance)) {
      lines.add(
          "cut -d' ' -f5- %s | grep -v -e '^/ ' -e ' - tmpfs ' | cut -d' ' -f1 | grep -qxF -e \"${SPARE:-}\" || refuse 'add a folder of the host with -v DIR:/spare -e SPARE=/spare'"
              .formatted(Mounts.FILE));
    }
    return lines;
  }

  private static List<String> spareGuards(Remedy remedy) {
    List<String> lines = new ArrayList<>();
    long bytes = 0;
    for (FileOperation operation : remedy.operations()) {
      if (operation instanceof FileOperation.MoveOffVolume move) {
        if (lines.isEmpty()) {
          lines.add("[ -d \"${SPARE:-}\" ] || refuse 'set SPARE to a directory on another volume'");
          lines.add(
              "if [ \"$(stat -L -c %%d \"$SPARE\")\" = \"$(stat -c %%d %s)\" ]; then refuse 'SPARE is on the full volume'; fi"
                  .formatted(word(move.path())));
        }
        bytes += move.bytes();
      }
    }
    if (!lines.isEmpty()) {
      lines.add(
          "[ $(($(stat -f -c '%%a * %%S' \"$SPARE\"))) -gt %d ] || refuse 'SPARE has too little room'"
              .formatted(bytes));
    }
    return lines;
  }

  /** The commands that take a remedy back, the last operation first. */
  public static List<String> undo(Remedy remedy) {
    List<String> lines = new ArrayList<>();
    for (FileOperation operation : remedy.operations()) {
      lines.add(0, operation.accept(new Undo()));
    }
    if (remedy.pod().isPresent()) {
      return List.of(
          new PodCommands(remedy.pod().get())
              .once(remedy.user().id() == 0, String.join(" && ", lines)));
    }
    return List.copyOf(lines);
  }

  private static String word(Path path) {
    return Words.shell(path.toString());
  }

  private static String words(List<String> lines) {
    return lines.stream().map(line -> " " + Words.shell(line)).collect(Collectors.joining());
  }

  private static String parent(Path path) {
    return word(Objects.requireNonNull(path.getParent()));
  }

  private static String chown(FileOperation.ChangeOwner change, long user) {
    // Without following links: the broker's user could have made one that leads anywhere.
    return "chown %s %d %s".formatted(change.withFiles() ? "-hR" : "-h", user, word(change.path()));
  }

  private static final class Commands implements FileOperation.Visitor<List<String>> {
    /** Precedes each program. The script's own functions reach the node by themselves. */
    private final String there;

    private final Set<String> folders = new HashSet<>();

    Commands(String there) {
      this.there = there;
    }

    private List<String> withFolder(String folder, String command) {
      return folders.add(folder)
          ? List.of(there + "mkdir -p " + folder, command)
          : List.of(command);
    }

    @Override
    public List<String> move(FileOperation.Move move) {
      String command = there + "mv -n %s %s".formatted(word(move.path()), word(move.to()));
      return Objects.equals(move.path().getParent(), move.to().getParent())
          ? List.of(command)
          : withFolder(parent(move.to()), command);
    }

    @Override
    public List<String> moveOffVolume(FileOperation.MoveOffVolume move) {
      return withFolder(
          SPARE + parent(move.to()),
          there + "mv -n %s %s".formatted(word(move.path()), SPARE + word(move.to())));
    }

    @Override
    public List<String> write(FileOperation.Write write) {
      String file = word(write.path());
      String put = "put " + file + words(write.lines());
      return write.backup().isPresent()
          ? List.of(there + "cp -p %s %s".formatted(file, word(write.backup().get())), put)
          : List.of(put, there + "chown %d %s".formatted(write.owner(), file));
    }

    @Override
    public List<String> rewrite(FileOperation.Rewrite rewrite) {
      String file = word(rewrite.path());
      List<String> commands =
          new ArrayList<>(List.of(there + "cp -p %s %s".formatted(file, word(rewrite.backup()))));
      if (!rewrite.from().equals(rewrite.backup())) {
        commands.add(there + "cp %s %s".formatted(word(rewrite.from()), file));
      }
      if (!rewrite.added().isEmpty()) {
        commands.add("add " + file + words(rewrite.added()));
      }
      return commands;
    }

    @Override
    public List<String> makeDirectory(FileOperation.MakeDirectory make) {
      return withFolder(
          word(make.path()), there + "chown %d %s".formatted(make.owner(), word(make.path())));
    }

    @Override
    public List<String> changeOwner(FileOperation.ChangeOwner change) {
      return List.of(there + chown(change, change.to()));
    }

    @Override
    public List<String> changeMode(FileOperation.ChangeMode change) {
      return List.of(there + "chmod %o %s".formatted(change.to(), word(change.path())));
    }
  }

  private static final class Undo implements FileOperation.Visitor<String> {
    @Override
    public String move(FileOperation.Move move) {
      return "mv -n %s %s".formatted(word(move.to()), word(move.path()));
    }

    @Override
    public String moveOffVolume(FileOperation.MoveOffVolume move) {
      return "mv -n %s %s".formatted(SPARE + word(move.to()), word(move.path()));
    }

    @Override
    public String write(FileOperation.Write write) {
      String file = word(write.path());
      return write.backup().isPresent()
          ? "cp -p %s %s".formatted(word(write.backup().get()), file)
          : "mv -n %s %s.undone".formatted(file, file);
    }

    @Override
    public String rewrite(FileOperation.Rewrite rewrite) {
      return "cp %1$s %2$s && mv -n %1$s %1$s.undone"
          .formatted(word(rewrite.backup()), word(rewrite.path()));
    }

    @Override
    public String makeDirectory(FileOperation.MakeDirectory make) {
      return "rmdir " + word(make.path());
    }

    @Override
    public String changeOwner(FileOperation.ChangeOwner change) {
      return chown(change, change.from());
    }

    @Override
    public String changeMode(FileOperation.ChangeMode change) {
      return "chmod %o %s".formatted(change.from(), word(change.path()));
    }
  }
}
