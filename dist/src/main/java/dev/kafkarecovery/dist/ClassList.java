package dev.kafkarecovery.dist;

import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Handle;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Writes the list from which an installation builds its class-data archive.
 *
 * <p>The build records what a run without a cluster loads. An operator may elect only once, so the
 * archive must also cover code that has not run yet: this adds the product's classes and lambdas,
 * the classes that they call, and the library packages that every connection and journal needs.
 */
public final class ClassList {
  private static final String PRODUCT = "dev/kafkarecovery/";
  private static final Pattern REPEATED_TYPE = Pattern.compile("([LIJFD])\\1{2,}");
  private static final Pattern LIBRARIES =
      Pattern.compile(
          "org/apache/kafka/(clients|common/(acl|errors|feature|resource|utils/internals|network|protocol|record(/internal)?|metrics(/stats)?|compress))/[^/]+"
              + "|com/fasterxml/jackson/(annotation|datatype|core/(json|io|util)|databind/(ser|deser|node|jsontype|util))/.+"
              + "|org/apache/kafka/common/(requests|message)/(Abstract|Fetch|Metadata|Request|Response).+"
              + "|picocli/CommandLine.*|java/time/(format|temporal)/.+|sun/nio/(fs/|ch/(File|IO|Native)).+"
              + "|java/lang/invoke/MethodHandleImpl.*|java/util/(stream|concurrent/locks)/.+"
              + "|java/util/(Comparator|AbstractList|ArrayList|EnumMap|HashMap|TreeMap|Immutable).*");

  /** Directives that every Java from 17 on can read, whichever of them recorded the list. */
  private static final Pattern PORTABLE =
      Pattern.compile(
          "@lambda-proxy .+|@lambda-form-invoker .+Holder"
              + " (newInvokeSpecial|invoke(Static|Special|Virtual|Interface)|linkToTargetMethod) .+");

  /** Method handle kinds by their number in a class file, as HotSpot spells them. */
  private static final Map<Integer, String> HANDLE_KINDS =
      Map.of(
          Opcodes.H_INVOKEVIRTUAL,
          "REF_invokeVirtual",
          Opcodes.H_INVOKESTATIC,
          "REF_invokeStatic",
          Opcodes.H_INVOKESPECIAL,
          "REF_invokeSpecial",
          Opcodes.H_NEWINVOKESPECIAL,
          "REF_newInvokeSpecial",
          Opcodes.H_INVOKEINTERFACE,
          "REF_invokeInterface");

  private final Set<String> classes = new TreeSet<>();
  private final Set<String> directives = new TreeSet<>();

  private ClassList() {}

  /** Arguments: the folder with the jars and the recorded list, and the file to write. */
  public static void main(String[] arguments) throws IOException {
    Path lib = Path.of(arguments[0]);
    List<String> recorded = Files.readAllLines(lib.resolve("classes.list"));
    ClassList list = new ClassList();
    recorded.forEach(list::addRecorded);
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(lib, "*.jar")) {
      for (Path jar : jars) {
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
          list.addTree(content.getPath("/"));
        }
      }
    }
    list.addTree(Path.of(URI.create("jrt:/java.base")));
    // The first line identifies the build.
    List<String> lines = new ArrayList<>(recorded.subList(0, 1));
    lines.addAll(list.classes);
    lines.addAll(list.directives);
    Files.write(Path.of(arguments[1]), lines);
  }

  private void addRecorded(String line) {
    if (PORTABLE.matcher(line).matches()) {
      directives.add(line);
    } else if (!line.startsWith("@") && !line.startsWith("#")) {
      classes.add(line.split(" ", 2)[0]);
    }
  }

  private void addTree(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.toList()) {
        String name = root.relativize(file).toString();
        if (name.endsWith(".class")
            && (name.startsWith(PRODUCT) || LIBRARIES.matcher(name).matches())) {
          addClass(new ClassReader(Files.readAllBytes(file)));
        }
      }
    }
  }

  private void addClass(ClassReader type) {
    classes.add(type.getClassName());
    MethodVisitor calls =
        new MethodVisitor(Opcodes.ASM9) {
          @Override
          public void visitMethodInsn(
              int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (type.getClassName().startsWith(PRODUCT) && !owner.startsWith("[")) {
              classes.add(owner);
            }
          }

          @Override
          public void visitInvokeDynamicInsn(
              String name, String descriptor, Handle bootstrap, Object... arguments) {
            if (bootstrap.getName().equals("metafactory") && arguments[1] instanceof Handle body) {
              addInvokers(descriptor, body);
              directives.add(
                  String.join(
                      " ",
                      "@lambda-proxy",
                      type.getClassName(),
                      name,
                      descriptor,
                      arguments[0].toString(),
                      Objects.requireNonNull(HANDLE_KINDS.get(body.getTag())),
                      body.getOwner(),
                      body.getName(),
                      body.getDesc(),
                      arguments[2].toString()));
            }
          }
        };
    type.accept(
        new ClassVisitor(Opcodes.ASM9) {
          @Override
          public MethodVisitor visitMethod(
              int access, String name, String descriptor, String signature, String[] exceptions) {
            return calls;
          }
        },
        ClassReader.SKIP_DEBUG);
  }

  /** Adds the adapters that Java would otherwise generate when it links this lambda. */
  private void addInvokers(String factory, Handle body) {
    String captured = basicTypes(Type.getArgumentTypes(factory));
    String called =
        basicTypes(Type.getArgumentTypes(body.getDesc()))
            + "_"
            + basicTypes(Type.getReturnType(body.getDesc()));
    String direct = "DirectMethodHandle$Holder ";
    addInvoker(
        direct
            + (body.getTag() == Opcodes.H_INVOKESTATIC ? "invokeStatic L" : "invokeSpecial LL")
            + called);
    addInvoker(direct + "newInvokeSpecial L" + captured + "_L");
    addInvoker(direct + "invokeSpecial LL" + captured + "_L");
    addInvoker("Invokers$Holder linkToTargetMethod " + captured + "L_L");
  }

  /** Java writes LLL as L3, and builds no archive if one adapter comes in two spellings. */
  private void addInvoker(String invoker) {
    String shortened =
        REPEATED_TYPE.matcher(invoker).replaceAll(run -> run.group(1) + run.group().length());
    directives.add("@lambda-form-invoker [LF_RESOLVE] java.lang.invoke." + shortened);
  }

  private static String basicTypes(Type... types) {
    StringBuilder letters = new StringBuilder();
    for (Type type : types) {
      letters.append(
          switch (type.getSort()) {
            case Type.OBJECT, Type.ARRAY -> "L";
            case Type.BOOLEAN, Type.BYTE, Type.CHAR, Type.SHORT -> "I";
            default -> type.getDescriptor();
          });
    }
    return letters.toString();
  }
}
