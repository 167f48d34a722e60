package orrery.hooks;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;

/** Rewrites the methods of a class file (JVM specification, chapter 4), and throws at what it does not know. */
final class ClassRewriter {
  /** The size of a constant after its tag. */
  private static final int[] SIZES = {0, 2, 0, 4, 4, 8, 8, 2, 2, 4, 4, 4, 4, 0, 0, 3, 2, 4, 4, 2, 2};
  private static final int TEXT = 1, CLASS = 7, METHOD = 10, NAME_AND_TYPE = 12, FINAL = 0x10, ADDED = 6;
  /** Their calls touch nothing that threads share. */
  private static final String[] PURE = {
    "java/lang/String", "java/lang/Math", "java/lang/Integer", "java/lang/Long", "java/lang/Double",
    "java/lang/Boolean", "java/lang/Character", "java/util/Objects", "kotlin/jvm/internal/"
  };

  private final Bytes in, out;
  private final int[] constants;
  private final String[] texts;
  private final Set<String> finalFields = new HashSet<>();
  private String name;

  ClassRewriter(byte[] bytes) {
    in = new Bytes(bytes, 8);
    out = new Bytes(new byte[2 * bytes.length], 0);
    constants = new int[in.read(2)];
    texts = new String[constants.length];
    for (int index = 1; index < constants.length; index++) {
      int tag = in.read(1);
      if (SIZES[tag] == 0) throw new IllegalArgumentException();
      constants[index] = in.skip(SIZES[tag] + (tag == TEXT ? in.get(in.position, 2) : 0));
      if (SIZES[tag] == 8) index++;
    }
  }

  byte[] rewrite(String name) {
    if (constants.length + ADDED > 0xffff) return null;
    this.name = name;
    writeConstants();
    int copied = in.skip(6);
    in.skip(2 * in.read(2));
    for (int left = in.read(2); left > 0; left--) {
      int field = in.skip(6);
      if ((in.get(field, 2) & FINAL) != 0) finalFields.add(text(field + 2));
      findAttribute(in, "");
    }
    String owner = name.substring(name.lastIndexOf('/') + 1), file = sourceFile(owner);
    for (int left = in.read(2); left > 0; left--) {
      String method = text(in.skip(6) + 2);
      int code = findAttribute(in, "Code");
      if (code == 0 || method.equals("<clinit>") || method.startsWith("$jacoco")) continue;
      CodeRewriter rewriter = new CodeRewriter(this, new Bytes(in.data, code), out);
      if (!rewriter.plan(owner + "." + method + "|" + file + "|")) continue;
      out.append(in.data, copied, code - 4);
      rewriter.write(constants.length + ADDED - 1);
      copied = code + in.get(code - 4, 4);
    }
    out.append(in.data, copied, in.data.length);
    return Arrays.copyOf(out.data, out.position);
  }

  /** The last one is the method that sites call. */
  private void writeConstants() {
    int first = constants.length;
    out.append(in.data, 0, in.position);
    out.set(8, 2, first + ADDED);
    for (String text : new String[] {"orrery/hooks/Sites", "at", "(I)V"}) {
      out.write(1, TEXT).write(2, text.length()).append(text.getBytes(StandardCharsets.UTF_8), 0, text.length());
    }
    out.write(1, CLASS).write(2, first);
    out.write(1, NAME_AND_TYPE).write(2, first + 1).write(2, first + 2);
    out.write(1, METHOD).write(2, first + 3).write(2, first + 4);
  }

  private String sourceFile(String owner) {
    Bytes ahead = new Bytes(in.data, in.position);
    for (int left = ahead.read(2); left > 0; left--) {
      ahead.skip(6);
      findAttribute(ahead, "");
    }
    int found = findAttribute(ahead, "SourceFile");
    return found == 0 ? owner + ".class" : text(found);
  }

  /** Skips a list of attributes; returns where the content of one begins, or zero. */
  int findAttribute(Bytes list, String wanted) {
    int found = 0;
    for (int left = list.read(2); left > 0; left--) {
      boolean isWanted = text(list.skip(2)).equals(wanted);
      int content = list.skip(list.read(4));
      if (isWanted) found = content;
    }
    return found;
  }

  /** Whether the field or method whose index stands at some position may have to do with another thread. */
  boolean mayBeShared(int at, boolean isField) {
    int reference = constant(at);
    String owner = text(constant(reference)), member = text(constant(reference + 2));
    if (member.startsWith("$jacoco")) return false;
    if (isField) return !(owner.equals(name) && finalFields.contains(member));
    return !member.equals("<init>") && (owner.equals("java/lang/StringBuffer") || !Agent.startsWithAny(owner, PURE));
  }

  /** The text whose index stands at some position. */
  String text(int at) {
    int index = in.get(at, 2), start = constants[index];
    if (texts[index] == null) texts[index] = new String(in.data, start + 2, in.get(start, 2), StandardCharsets.UTF_8);
    return texts[index];
  }

  private int constant(int at) {
    return constants[in.get(at, 2)];
  }
}
