package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.node.causes.Cause.Trait;
import java.util.List;

/** Limits and faults of the host, its file system and the JVM. */
public final class HostCauses {
  public static final Cause SIGKILL =
      new Cause("sigkill", "it was killed by SIGKILL")
          .signs(
              "exited with code 137",
              "exited (137)",
              "exit status 137",
              "OOMKilled",
              "status=9/KILL",
              "status=137")
          .sign("Killed", "()line \\d+: +\\d+ Killed")
          .traits(Trait.SIDE_EFFECT)
          .advice(
              "The kernel's OOM killer or a container's memory limit is the usual sender: dmesg or the container's last state shows it. Then raise the limit or lower -Xmx, since the JVM needs memory beside its heap. Otherwise look for a stop timeout or a liveness probe.")
          .warning(Warnings.KEEP_LOGS);

  /** In the order in which a line is matched. */
  static final List<Cause> ALL =
      List.of(
          new Cause("windows", "Windows does not let it rename or delete an open file")
              .signs("being used by another process", "user-mapped section open")
              .sign("FileSystemException", "()Exception: (?:[A-Za-z]:|\\.*)\\\\")
              .sign("AccessDeniedException", "()Exception: (?:[A-Za-z]:|\\.*)\\\\.* -> ")
              .traits(Trait.BREAKS_READING)
              .advice(
                  "Kafka cannot rename or delete mapped segments on Windows (KAFKA-1194), so this comes back with retention, compaction or a deleted topic. Run it on Linux, or in WSL 2 with its data on a Linux file system. Until then, keep virus scanners and other brokers off log.dirs, and delete no topics.")
              .warning(Warnings.KEEP_LOGS),
          new Cause("quota", "its disk quota is exceeded")
              .sign("Disk quota exceeded")
              .traits(Trait.BREAKS_READING, Trait.HARMFUL_START)
              .advice("Raise the quota of the broker's user. The recovery itself needs room.")
              .warning(Warnings.NO_RESTART),
          new Cause("io-error", "the disk fails or is read-only")
              .withPath("%s cannot be read or written")
              .sign("Input/output error")
              .signs(
                  "Read-only file system",
                  "Stale file handle",
                  "Stale NFS file handle",
                  "Structure needs cleaning")
              .traits(Trait.BREAKS_READING, Trait.HARMFUL_START, Trait.OF_DIRECTORY)
              .advice(
                  "Look for the device's error with dmesg, and repair or remount the file system. If the device fails, copy the volume first.")
              .warning(Warnings.NO_RESTART),
          new Cause("open-files", "it cannot open more files")
              .sign("Too many open files")
              .traits(Trait.BREAKS_READING, Trait.HARMFUL_START)
              .advice(
                  "Raise the broker's limit of open files to at least 100,000: LimitNOFILE in its systemd unit, or ulimit -n before it starts.")
              .warning(Warnings.NO_RESTART),
          new Cause("map-count", "it cannot map more segment files")
              .sign("Map failed")
              .sign("failed to map ", "()failed to map \\d{1,6} bytes")
              .sign("os::commit_memory", "()commit_memory\\(\\w+, \\d{1,6},")
              .traits(Trait.BREAKS_READING, Trait.ENDS_SILENTLY, Trait.HARMFUL_START)
              .advice(
                  "Each segment takes two memory maps. Raise the limit on the host, as root: sysctl -w vm.max_map_count=1048576, and the same in /etc/sysctl.d.")
              .warning(Warnings.NO_RESTART),
          new Cause("file-system", "its file system cannot lock, map or rename files")
              .signs("No locks available")
              .sign("/.nfs", "()Exception: ")
              .incidentalSigns("DirectoryNotEmptyException")
              .sign("Invalid argument", "()(?:IO|FileSystem)Exception: .*Invalid argument")
              .sign("Operation not supported", "()(?:IO|FileSystem)Exception: ")
              .sign("Function not implemented", "()(?:IO|FileSystem)Exception: ")
              .sign("Device or resource busy", "()FileSystemException: ")
              .traits(Trait.BREAKS_READING)
              .advice(
                  "NFS, SMB and folders that are shared with a virtual machine often cannot. Stop the broker, and copy log.dirs to a local or block volume with ext4 or XFS. Then run this again on the copy, for its start verdict. On NFS, check the lock service, and that no earlier process still runs.")
              .warning(Warnings.KEEP_LOGS),
          new Cause("native-memory", "the host cannot give the JVM its memory")
              .signs(
                  "insufficient memory for the Java Runtime",
                  "Could not reserve enough space",
                  "Native memory allocation",
                  "os::commit_memory")
              .traits(Trait.SIDE_EFFECT)
              .advice(
                  "Lower -Xms and -Xmx in KAFKA_HEAP_OPTS, or give the host or container more memory. A 32-bit Java cannot have a large heap.")
              .warning("Do not raise the heap: that makes it worse."),
          new Cause("oversized-request", "it takes a TLS or HTTP request for a huge Kafka request")
              .sign(
                  "OutOfMemoryError",
                  "()reserve (?:3692\\d{5}|3525\\d{5}|1195725856|1347375956) bytes")
              .traits(Trait.ENDS_SILENTLY)
              .advice(
                  "A client speaks TLS or HTTP to a plaintext listener, and its first bytes are read as a size. Find that client, and set socket.request.max.bytes back to its default.")
              .warning("Do not raise the heap: the next such request takes it too."),
          new Cause("direct-memory", "it ran out of direct memory")
              .sign("OutOfMemoryError", "()[Dd]irect buffer memory")
              .traits(Trait.BREAKS_READING, Trait.ENDS_SILENTLY)
              .advice(
                  "Network buffers take it. Check socket.request.max.bytes and the fetch sizes, and look for a client that speaks TLS to a plaintext listener. If the load is real, raise -XX:MaxDirectMemorySize and a container's memory limit.")
              .warning(Warnings.KEEP_LOGS),
          new Cause("threads", "it cannot create more threads")
              .signs("pthread_create failed", "Cannot create worker GC thread")
              .sign("OutOfMemoryError", "()unable to create (?:new )?native thread")
              .traits(Trait.BREAKS_READING)
              .advice(
                  "Raise the limit on processes: TasksMax or LimitNPROC in its systemd unit, ulimit -u, or the container's pids limit. An old container runtime can also refuse the threads of a new image.")
              .warning("Do not raise the heap: threads need memory outside it."),
          new Cause("metaspace", "it ran out of memory for classes")
              .sign("OutOfMemoryError", "()OutOfMemoryError: (?:Metaspace|Compressed class space)")
              .traits(Trait.BREAKS_READING, Trait.ENDS_SILENTLY)
              .advice("Raise or remove -XX:MaxMetaspaceSize. A larger heap does not help."),
          new Cause("heap", "it ran out of memory")
              .sign("OutOfMemoryError", "()\\bOutOfMemoryError")
              .traits(Trait.BREAKS_READING, Trait.ENDS_SILENTLY)
              .advice(
                  "Raise -Xmx in KAFKA_HEAP_OPTS, and a container's memory limit with it. Fewer recovery threads need less too, and log.cleaner.dedupe.buffer.size must fit. If the stack trace has NetworkReceive, first look for a client that speaks TLS to a plaintext listener.")
              .warning(Warnings.KEEP_LOGS),
          new Cause("jvm-crash", "the JVM crashed")
              .signs("A fatal error has been detected by the Java Runtime")
              .traits(Trait.SIDE_EFFECT)
              .advice(
                  "Its report is hs_err_pid*.log in the broker's working directory. SIGBUS usually means a full or failing volume: check that first. A single crash needs no repair, so its start verdict decides. After several, update Java or the image, and the native library that the report names.")
              .warning(Warnings.KEEP_LOGS),
          new Cause("native-crash", "its process crashed outside Java")
              .signs(
                  "qemu: uncaught target signal",
                  "Segmentation fault",
                  "Illegal instruction",
                  "exited with code 139",
                  "exited with code 132",
                  "exited (139)",
                  "status=11/SEGV")
              .traits(Trait.SIDE_EFFECT)
              .advice(
                  "This is usual for an image of another processor under emulation, and for an old Java on a new processor or kernel. Use a current image or JVM for this machine's processor.")
              .warning(Warnings.KEEP_LOGS),
          new Cause("native-library", "it cannot load a native library")
              .incidentalSigns(
                  "UnsatisfiedLinkError",
                  "FAILED_TO_LOAD_NATIVE_LIBRARY",
                  "Could not initialize class org.xerial",
                  "Could not initialize class com.github.luben")
              .advice(
                  "The compression libraries are unpacked into java.io.tmpdir, which must be writable and not mounted noexec. They must also fit the processor and the C library."),
          SIGKILL);

  /** These name a symptom, so they are matched after all others. */
  static final List<Cause> VAGUE =
      List.of(
          new Cause("damaged-log", "it cannot load a damaged log")
              .incidentalSigns(
                  "CorruptRecordException",
                  "CorruptIndexException",
                  "InvalidOffsetException",
                  "OffsetOverflowException",
                  "CorruptSnapshotException")
              .traits(Trait.SIDE_EFFECT, Trait.BLAMES_FILE)
              .advice(
                  "Copy the partition's folder that the error names, and save its records with kafka-recovery save. If another broker leads that partition, you can then move the folder out of the log directory, so that it is fetched again. Run this again before you start it: a broker without a log can make other replicas truncate.")
              .warning(Warnings.KEEP_LOGS),
          new Cause("missing-file", "a file that it needs is missing")
              .incidentalSigns(
                  "NoSuchFileException",
                  "(No such file or directory)",
                  "(The system cannot find the")
              .traits(Trait.SIDE_EFFECT, Trait.BLAMES_FILE)
              .advice(
                  "If the file is a configuration, correct its path: a relative one depends on the working directory. If it is in log.dirs, something else removed it, such as a cleaner of /tmp, a second broker or a lost mount. Stop that, and keep log.dirs out of /tmp.")
              .warning(Warnings.KEEP_META),
          new Cause("log-directory", "it cannot use a log directory")
              .withPath("it cannot use the log directory %s")
              .signs(
                  "Disk error while locking directory",
                  "Failed to create data directory",
                  "Error while writing meta.properties",
                  "Failed to change the log file suffix",
                  "can be created or validated",
                  "Encountered I/O error in metadata log directory")
              .sign("Failed to create or validate data directory", "directory (/[^\\s\"]*|)")
              .traits(Trait.SIDE_EFFECT, Trait.BLAMES_FILE)
              .advice(
                  "Check that the path in log.dirs is right and its volume is mounted, that the broker's user is its owner, and that meta.properties in it can be read. An earlier error in the log may say more.")
              .warning(Warnings.KEEP_META),
          new Cause("script-command", "a command in its start script fails")
              .incidentalSign("sed: ", "()\\bsed: ")
              .incidentalSign("syntax error", "()line \\d+: ")
              .incidentalSigns("bad substitution")
              .incidentalSign("not found", "()(?:line )?\\d+: \\S+: (?:command )?not found")
              .traits(Trait.SIDE_EFFECT)
              .advice(
                  "If the command is missing, install it, or use another release of the image. Otherwise look for a special character in a variable that the script copies into the configuration."),
          new Cause("host-name", "a host name does not resolve")
              .incidentalSigns("UnknownHostException", "UnresolvedAddressException")
              .traits(Trait.SIDE_EFFECT)
              .advice(
                  "Correct the name that the error gives, or add it to DNS or /etc/hosts. The machine's own name must resolve too."));

  private HostCauses() {}
}
