#if os(Linux) && !arch(arm64)
package import OrreryPlatform

/// The registers as gdb's remote protocol has them, up to those of SSE.
package enum DebuggerRegisters {
  /// A register, and where it lies in `user_regs_struct` or in `user_fpregs_struct` behind that.
  private typealias Entry = (name: String, type: String, size: Int, bytes: Range<Int>)

  private static let words: [Substring] = """
    r15 r14 r13 r12 rbp rbx r11 r10 r9 r8 rax rcx rdx rsi rdi orig_rax rip cs eflags rsp ss fs_base gs_base ds es fs gs
    """.split(separator: " ")
  private static let floating: Int = MemoryLayout<Registers>.size

  private static func general(_ names: String, _ type: String, size: Int = 8) -> [Entry] {
    names.split(separator: " ").map { name in
      let start: Int = 8 * (words.firstIndex(of: name) ?? 0)
      return (String(name), type, size, start..<start + size)
    }
  }

  private static func bank(_ name: String, _ type: String, count: Int, size: Int, at offset: Int)
    -> [Entry]
  {
    (0..<count).map { number -> Entry in
      let start: Int = floating + offset + 16 * number
      return ("\(name)\(number)", type, size, start..<start + size)
    }
  }

  private static func control(_ name: String, at offset: Int, size: Int) -> Entry {
    (name, "int", 4, floating + offset..<floating + offset + size)
  }

  private static let features: [(name: String, entries: [Entry])] = {
    var core: [Entry] = general("rax rbx rcx rdx rsi rdi", "int64")
    core += general("rbp rsp", "data_ptr")
    core += general("r8 r9 r10 r11 r12 r13 r14 r15", "int64")
    core += general("rip", "code_ptr")
    core += general("eflags cs ss ds es fs gs", "int32", size: 4)
    core += bank("st", "i387_ext", count: 8, size: 10, at: 32)
    core += [
      control("fctrl", at: 0, size: 2), control("fstat", at: 2, size: 2),
      control("ftag", at: 4, size: 1), control("fiseg", at: 12, size: 4),
      control("fioff", at: 8, size: 4), control("foseg", at: 20, size: 4),
      control("fooff", at: 16, size: 4), control("fop", at: 6, size: 2),
    ]
    let vectors: [Entry] = bank("xmm", "lanes", count: 16, size: 16, at: 160)
    return [
      ("core", core), ("sse", vectors + [control("mxcsr", at: 24, size: 4)]),
      ("linux", general("orig_rax", "int")), ("segments", general("fs_base gs_base", "int")),
    ]
  }()

  private static let vectorType: String = """
    <vector id="f" type="ieee_single" count="4"/><vector id="d" type="ieee_double" count="2"/>\
    <vector id="i" type="int64" count="2"/><union id="lanes"><field name="v4_float" type="f"/>\
    <field name="v2_double" type="d"/><field name="v2_int64" type="i"/></union>
    """

  /// gdb's `target.xml`.
  package static var targetDescription: String {
    var text: String = "<target><architecture>i386:x86-64</architecture><osabi>GNU/Linux</osabi>"
    for (name, entries) in features {
      text += "<feature name=\"org.gnu.gdb.i386.\(name)\">" + (name == "sse" ? vectorType : "")
      for entry in entries {
        text += "<reg name=\"\(entry.name)\" bitsize=\"\(8 * entry.size)\" type=\"\(entry.type)\"/>"
      }
      text += "</feature>"
    }
    return text + "</target>"
  }

  /// All registers of a stopped thread, in the order of the description.
  package static func bytes(of thread: pid_t) -> [UInt8] {
    var state: [UInt8] = Array(repeating: 0, count: floating + Registers.floatingSet.size)
    state.withUnsafeMutableBytes {
      let start: Int = Int(bitPattern: $0.baseAddress)
      RealCall.ptrace(TraceRequest.getRegisters.rawValue, Int(thread), 0, start)
      RealCall.ptrace(TraceRequest.getFloatingRegisters.rawValue, Int(thread), 0, start + floating)
    }
    return features.flatMap(\.entries).flatMap { Array(state[$0.bytes]).padded(to: $0.size) }
  }
}

/// One of the processor's debug registers, which traps after an access to some bytes.
package struct Watchpoint: Equatable {
  package static let most: Int = 4
  /// `PTRACE_PEEKUSER` and `PTRACE_POKEUSER`.
  private static let (peek, poke): (Int, Int) = (3, 6)
  /// The offsets in `struct user` of the debug registers for addresses, for the status and for control.
  private static let (addresses, status, control): (Int, Int, Int) = (848, 896, 904)

  package let address: Int
  private let size: Int
  private let seesReads: Bool

  /// Splits a range of addresses into watchpoints, each of which must be aligned to its size.
  package static func covering(_ range: Range<Int>, seesReads: Bool) -> [Watchpoint] {
    var (all, next): ([Watchpoint], Int) = ([], range.lowerBound)
    while let size = [8, 4, 2, 1].first(where: { next % $0 == 0 && next + $0 <= range.upperBound })
    {
      all.append(Watchpoint(address: next, size: size, seesReads: seesReads))
      next += size
    }
    return all
  }

  /// Sets watchpoints in a stopped thread that has none; returns false if the machine refuses.
  @discardableResult
  package static func arm(_ all: [Watchpoint], in thread: pid_t) -> Bool {
    var bits: Int = 0
    for (slot, point) in all.enumerated() {
      guard RealCall.ptrace(poke, Int(thread), addresses + 8 * slot, point.address) == 0 else {
        return false
      }
      let length: Int = point.size == 8 ? 2 : point.size - 1
      let condition: Int = length << 2 | (point.seesReads ? 3 : 1)
      bits |= 1 << (2 * slot) | condition << (16 + 4 * slot)
    }
    RealCall.ptrace(poke, Int(thread), status, 0)
    return RealCall.ptrace(poke, Int(thread), control, bits) == 0
  }

  /// Removes the watchpoints from a stopped thread, and returns one that has trapped, if any.
  @discardableResult
  package static func disarm(_ all: [Watchpoint], in thread: pid_t) -> Watchpoint? {
    var bits: Int = 0
    withUnsafeMutablePointer(to: &bits) {
      _ = RealCall.ptrace(peek, Int(thread), status, Int(bitPattern: $0))
    }
    RealCall.ptrace(poke, Int(thread), control, 0)
    return all.indices.first { bits >> $0 & 1 == 1 }.map { all[$0] }
  }
}
#endif
