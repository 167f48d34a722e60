#if os(Linux)
import OrreryLinux

/// What a register can stand for.
protocol CallArgument {
  init(register: Int)
}

extension CallArgument where Self: FixedWidthInteger {
  /// The upper half of a C `int` is undefined.
  init(register: Int) { self.init(truncatingIfNeeded: register) }
}

extension Int: CallArgument {}
extension Int32: CallArgument {}
extension UInt32: CallArgument {}

/// A trapped call: its thread, its arguments, and the kernel that it acts on.
///
/// It owns nothing, so the end of a call that is left with its thread may keep it.
struct CallContext {
  /// An argument of the C type `int` that a handler may replace.
  struct Slot {
    let index: Int
    let value: Int32
  }

  unowned let thread: TracedThread
  unowned let kernel: SimulatedKernel

  var name: String { thread.call?.row.name ?? "" }

  /// An argument, from zero, as the type that the handler asks for.
  subscript<Value: CallArgument>(index: Int) -> Value { Value(register: thread.registers[index]) }

  func slot(_ index: Int) -> Slot { Slot(index: index, value: self[index]) }

  /// The address in an argument, and the length in the next.
  func buffer(_ index: Int) -> IOVector { IOVector(base: self[index], length: self[index + 1]) }

  /// Where a socket's address goes, and in the next argument its length.
  func addressBuffer(_ index: Int) -> AddressBuffer {
    AddressBuffer(self[index], length: self[index + 1])
  }
}
#endif
