#if os(Linux) && arch(arm64)
package import OrreryPlatform

/// The registers as gdb's remote protocol has them.
package enum DebuggerRegisters {
  private static func describe(_ name: String, bits: Int, type: String) -> String {
    "<reg name=\"\(name)\" bitsize=\"\(bits)\" type=\"\(type)\"/>"
  }

  /// gdb's `target.xml`.
  package static var targetDescription: String {
    let core: [String] =
      (0...30).map { describe("x\($0)", bits: 64, type: "int64") } + [
        describe("sp", bits: 64, type: "data_ptr"), describe("pc", bits: 64, type: "code_ptr"),
        describe("cpsr", bits: 32, type: "int32"),
      ]
    let floating: [String] =
      (0...31).map { describe("v\($0)", bits: 128, type: "uint128") }
      + ["fpsr", "fpcr"].map { describe($0, bits: 32, type: "int32") }
    return """
      <target><architecture>aarch64</architecture><osabi>GNU/Linux</osabi>\
      <feature name="org.gnu.gdb.aarch64.core">\(core.joined())</feature>\
      <feature name="org.gnu.gdb.aarch64.fpu">\(floating.joined())</feature></target>
      """
  }

  /// All registers of a stopped thread, in the order of the description.
  package static func bytes(of thread: pid_t) -> [UInt8] {
    var registers: Registers = Registers()
    registers.load(from: thread)
    return withUnsafeBytes(of: registers) { Array($0.prefix(33 * 8 + 4)) }
      + Registers.floatingValues(of: thread)
  }
}

/// A stub for hardware watchpoints, of which gdb gets none on arm64, whose debug registers trap before an access.
package struct Watchpoint: Equatable {
  package static let most: Int = 0

  package let address: Int

  package static func covering(_ range: Range<Int>, seesReads: Bool) -> [Watchpoint] {
    [Watchpoint(address: range.lowerBound)]
  }

  @discardableResult
  package static func arm(_ all: [Watchpoint], in thread: pid_t) -> Bool { all.isEmpty }

  @discardableResult
  package static func disarm(_ all: [Watchpoint], in thread: pid_t) -> Watchpoint? { nil }
}
#endif
