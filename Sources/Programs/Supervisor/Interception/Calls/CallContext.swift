#if os(Linux)
import OrreryLinux

/// A type that a system call's argument can be converted to from its register.
protocol CallArgument {
  init(register: Int)
}

extension CallArgument where Self: FixedWidthInteger {
  /// Takes the low bits of a register, since the upper half of an argument of the C type `int` is undefined.
  init(register: Int) { self.init(truncatingIfNeeded: register) }
}

extension Int: CallArgument {}
extension Int32: CallArgument {}
extension UInt32: CallArgument {}

/// A trapped system call: its thread, its arguments, and the simulated kernel that it acts on.
///
/// It owns neither the thread nor the kernel, so a closure stored in the thread may keep it without a reference cycle.
struct CallContext {
  /// An argument of the C type `int` together with its index, so that a handler can replace it.
  struct Slot {
    let index: Int
    let value: Int32
  }

  unowned let thread: TracedThread
  unowned let kernel: SimulatedKernel

  var name: String { thread.call?.row.name ?? "" }

  /// The call's argument at an index from zero, as the type that the handler asks for.
  subscript<Value: CallArgument>(index: Int) -> Value { Value(register: thread.registers[index]) }

  func slot(_ index: Int) -> Slot { Slot(index: index, value: self[index]) }

  /// The buffer whose address is the call's argument at an index, and whose length is the next argument.
  func buffer(_ index: Int) -> IOVector { IOVector(base: self[index], length: self[index + 1]) }

  /// Returns the output buffer for a socket address, from the argument at an index and the length pointer that follows
  /// it.
  func addressBuffer(_ index: Int) -> AddressBuffer {
    AddressBuffer(self[index], length: self[index + 1])
  }
}
#endif
