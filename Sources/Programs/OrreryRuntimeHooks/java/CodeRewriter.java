package orrery.hooks;

/**
 * Puts calls of `Sites.at` into one Code attribute.
 *
 * <p>A call leaves the stack and the variables as they were, so the verifier's frames only move.
 */
final class CodeRewriter {
  /** The length of each instruction, by its opcode. */
  private static final String LENGTHS =
      "11111111111111112323322222111111111111111111111111111122222111111111111111111111111111111111111111111"
          + "11111111111111111111111111111113111111111111111111113333333333333333211111111333333355323113311143355";
  private static final int SIPUSH = 17, IASTORE = 79, AASTORE = 83, IINC = 132, IFEQ = 153, JSR = 168;
  private static final int TABLESWITCH = 170, LOOKUPSWITCH = 171, GETSTATIC = 178, PUTFIELD = 181;
  private static final int INVOKESTATIC = 184, INVOKEINTERFACE = 185, MONITORENTER = 194, WIDE = 196;
  private static final int IFNULL = 198, IFNONNULL = 199, GOTO_W = 200;
  private static final int ONE_ITEM = 64, ONE_ITEM_EXTENDED = 247, SAME_EXTENDED = 251, FULL = 255;
  private static final int OBJECT = 7, UNINITIALIZED = 8;
  /** Two `nop` make it a multiple of four, which keeps the padding of switches. */
  private static final int CALL_SIZE = 8;
  /** HotSpot compiles no longer method; within it every jump also fits its 16 bits. */
  private static final int MOST_BYTES = 8000;

  private final ClassRewriter owner;
  private final Bytes in, out;
  private final int stack, variables, size, start;
  /** For each old offset the new one, which is that of the call if there is one; and the site, or -1. */
  private final int[] moved, sites;

  CodeRewriter(ClassRewriter owner, Bytes in, Bytes out) {
    this.owner = owner;
    this.in = in;
    this.out = out;
    stack = in.read(2);
    variables = in.read(2);
    size = in.read(4);
    start = in.skip(size);
    moved = new int[size + 1];
    sites = new int[size];
  }

  /** Chooses sites for as long as they fit; returns whether there is any. */
  boolean plan(String method) {
    char[] lines = lines();
    char line = 0;
    int added = 0;
    for (int offset = 0; offset < size; offset += length(offset)) {
      if (lines[offset] != 0) line = lines[offset];
      moved[offset] = offset + added;
      sites[offset] = size + added + CALL_SIZE <= MOST_BYTES && isSite(offset) ? Sites.add(method, line) : -1;
      if (sites[offset] >= 0) added += CALL_SIZE;
    }
    moved[size] = size + added;
    return added > 0 && stack < 0xffff;
  }

  private char[] lines() {
    char[] lines = new char[size];
    Bytes ahead = new Bytes(in.data, in.position);
    ahead.skip(8 * ahead.read(2));
    ahead.position = owner.findAttribute(ahead, "LineNumberTable");
    for (int left = ahead.position == 0 ? 0 : ahead.read(2); left > 0; left--) {
      lines[ahead.read(2)] = (char) ahead.read(2);
    }
    return lines;
  }

  /** Arrays of small items are left out: they are buffers, or JaCoCo's probes. */
  private boolean isSite(int offset) {
    int opcode = in.data[start + offset] & 0xff;
    if (opcode == MONITORENTER || opcode >= IASTORE && opcode <= AASTORE) return true;
    return opcode >= GETSTATIC && opcode <= INVOKEINTERFACE
        && owner.mayBeShared(start + offset + 1, opcode <= PUTFIELD);
  }

  private int length(int offset) {
    int at = start + offset, opcode = in.data[at] & 0xff, head = 4 - offset % 4;
    if (opcode == TABLESWITCH) return head + 16 + 4 * (in.get(at + head + 8, 4) - in.get(at + head + 4, 4));
    if (opcode == LOOKUPSWITCH) return head + 8 + 8 * in.get(at + head + 4, 4);
    if (opcode == WIDE) return in.get(at + 1, 1) == IINC ? 6 : 4;
    return LENGTHS.charAt(opcode) - '0';
  }

  /** Writes the attribute from its length on; `callee` is the constant of `Sites.at`. */
  void write(int callee) {
    int head = out.position;
    out.write(4, 0).write(2, stack + 1).write(2, variables).write(4, moved[size]);
    for (int offset = 0, length; offset < size; offset += length) {
      if (sites[offset] >= 0) {
        out.write(1, SIPUSH).write(2, sites[offset]).write(1, INVOKESTATIC).write(2, callee).write(2, 0);
      }
      length = length(offset);
      out.append(in.data, start + offset, start + offset + length);
      moveJumps(offset, out.position - length);
    }
    for (int handlers = copy(2); handlers > 0; handlers--) {
      for (int part = 0; part < 3; part++) copyOffset();
      copy(2);
    }
    int count = out.position, kept = 0;
    for (int left = copy(2); left > 0; left--) kept += copyAttribute() ? 1 : 0;
    out.set(count, 2, kept);
    out.setLength(head);
  }

  private void moveJumps(int offset, int at) {
    int opcode = out.data[at] & 0xff;
    if (opcode >= IFEQ && opcode <= JSR || opcode == IFNULL || opcode == IFNONNULL) {
      moveJump(offset, at + 1, 2);
    } else if (opcode >= GOTO_W) {
      moveJump(offset, at + 1, 4);
    } else if (opcode == TABLESWITCH || opcode == LOOKUPSWITCH) {
      int table = at + 4 - offset % 4, step = opcode == TABLESWITCH ? 4 : 8;
      moveJump(offset, table, 4);
      for (int entry = table + 12; entry < out.position; entry += step) moveJump(offset, entry, 4);
    }
  }

  private void moveJump(int offset, int at, int width) {
    out.set(at, width, moved[offset + (short) out.get(at, width)] - moved[offset]);
  }

  /** Drops those that the JVM does not use, since their offsets would be wrong. */
  private boolean copyAttribute() {
    String name = owner.text(in.position);
    int head = out.position;
    copy(2);
    int length = copy(4);
    if (name.equals("StackMapTable")) {
      copyFrames();
    } else if (name.equals("LineNumberTable")) {
      for (int left = copy(2); left > 0; left--) out.write(2, moved[in.read(2)]).write(2, in.read(2));
    } else if (name.equals("LocalVariableTable") || name.equals("LocalVariableTypeTable")) {
      for (int left = copy(2); left > 0; left--) {
        int from = copyOffset();
        out.write(2, moved[from + in.read(2)] - moved[from]).write(4, in.read(4)).write(2, in.read(2));
      }
    } else {
      in.skip(length);
      out.position = head;
      return false;
    }
    out.setLength(head + 2);
    return true;
  }

  /** Each frame gets its extended form, which has room for any distance. */
  private void copyFrames() {
    for (int left = copy(2), offset = -1, last = -1; left > 0; left--) {
      int kind = in.read(1);
      if (kind >= 2 * ONE_ITEM && kind < ONE_ITEM_EXTENDED) throw new IllegalArgumentException();
      offset += 1 + (kind < ONE_ITEM_EXTENDED ? kind % ONE_ITEM : in.read(2));
      if (kind < ONE_ITEM_EXTENDED) kind = kind < ONE_ITEM ? SAME_EXTENDED : ONE_ITEM_EXTENDED;
      out.write(1, kind).write(2, moved[offset] - last - 1);
      last = moved[offset];
      if (kind == FULL) copyTypes(copy(2));
      copyTypes(kind == FULL ? copy(2) : kind == ONE_ITEM_EXTENDED ? 1 : kind - SAME_EXTENDED);
    }
  }

  private void copyTypes(int count) {
    while (count-- > 0) {
      int tag = copy(1);
      if (tag == OBJECT) copy(2);
      if (tag == UNINITIALIZED) copyOffset();
    }
  }

  private int copy(int width) {
    int value = in.read(width);
    out.write(width, value);
    return value;
  }

  /** Returns the old one. */
  private int copyOffset() {
    int offset = in.read(2);
    out.write(2, moved[offset]);
    return offset;
  }
}
