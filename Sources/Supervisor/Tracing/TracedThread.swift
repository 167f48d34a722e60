#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// A thread of a supervised program; unless it is the one that runs, it is in a ptrace stop.
final class TracedThread {
  /// What ends a wait, besides its deadline and a signal.
  enum Wait: Equatable {
    case nothing
    /// A descriptor may have become ready, or a process has ended.
    case change
    /// Waiters on one word are woken in the order of their tickets.
    case futex(address: Int, mask: UInt32, ticket: Int)
    /// The child of `vfork` calls exec or ends.
    case vfork(child: pid_t)
  }

  /// What the supervisor remembers about a call while the thread is held in it.
  struct Call {
    let kind: SystemCall
    /// Whether it has been held before.
    var hasWaited: Bool = false
    var deadline: Int64?
    /// Its result, if another thread has decided it.
    var result: Int?
    /// How many bytes a write has moved.
    var progress: Int = 0
  }

  let identifier: pid_t
  let process: TracedProcess
  var registers: Registers = Registers()
  /// The call that it is about to make; nil at any other stop.
  var call: Call?
  /// Why it was held last; a thread that is runnable again may still be in a futex's queue.
  var wait: Wait = .nothing
  var isRunnable: Bool = true
  /// Whether a signal was sent to it or its process since it last ran.
  var mayHaveSignal: Bool = false

  init(_ identifier: pid_t, of process: TracedProcess) {
    (self.identifier, self.process) = (identifier, process)
  }

  func trace(_ request: TraceRequest, data: Int = 0) {
    Kernel.ptrace(request.rawValue, Int(identifier), 0, data)
  }

  /// Copies the registers from the thread, or to it.
  func transferRegisters(_ request: TraceRequest) {
    withUnsafeMutablePointer(to: &registers) { trace(request, data: Int(bitPattern: $0)) }
  }

  /// The number that comes with an event, such as the ID of a new thread.
  var eventMessage: pid_t {
    var message = 0
    withUnsafeMutablePointer(to: &message) { trace(.getEventMessage, data: Int(bitPattern: $0)) }
    return pid_t(message)
  }

  /// Some values at an address; nil if that is not readable.
  func read<Value: BitwiseCopyable>(
    _ count: Int, of type: Value.Type, at address: Int
  ) -> [Value]? {
    let values = [Value](unsafeUninitializedCapacity: count) { buffer, filled in
      let bytes = UnsafeRawBufferPointer(start: buffer.baseAddress, count: count * stride(of: type))
      filled = transfer(bytes, at: address, by: .readMemory) ? count : 0
    }
    return values.count == count ? values : nil
  }

  /// Writes some values to an address; false if that is not writable.
  @discardableResult
  func write<Value: BitwiseCopyable>(_ values: [Value], at address: Int) -> Bool {
    values.withUnsafeBytes { transfer($0, at: address, by: .writeMemory) }
  }

  /// Writes to memory that the process may only execute, in words of eight bytes padded with traps.
  func overwriteCode(_ code: [UInt8], at address: Int) -> Bool {
    Swift.stride(from: 0, to: code.count, by: 8).allSatisfy { offset in
      let bytes = (code[offset...] + repeatElement(0xcc, count: 7)).prefix(8)
      let word = bytes.reversed().reduce(0) { $0 &<< 8 | Int($1) }
      return Kernel.ptrace(TraceRequest.pokeText.rawValue, Int(identifier), address + offset, word)
        == 0
    }
  }

  private func stride<Value>(of type: Value.Type) -> Int { MemoryLayout<Value>.stride }

  private func transfer(_ bytes: UnsafeRawBufferPointer, at address: Int, by call: Kernel) -> Bool {
    guard !bytes.isEmpty else { return true }
    let vectors = (Int(bitPattern: bytes.baseAddress), bytes.count, address, bytes.count)
    return withUnsafePointer(to: vectors) {
      let local = Int(bitPattern: $0)
      return call(Int(identifier), local, 1, local + 16, 1) == bytes.count
    }
  }
}
#endif
