#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The code of a file in one process; a fork copies it together with the breakpoints in its memory.
struct LoadedCode {
  let table: FunctionTable
  let addresses: Range<Int>
  /// What is added to an offset to get its address.
  let shift: Int
  /// For how many more hits each drawn function may preempt, by its offset.
  var budgets: [Int: Int] = [:]

  func function(at address: Int) -> CodeFunction? {
    addresses.contains(address) ? table.byOffset[address - shift] : nil
  }

  /// False if the library has been unloaded or the program has changed that code.
  func isIntact(at function: CodeFunction, in thread: TracedThread) -> Bool {
    let address: Int = shift + function.offset
    guard addresses.contains(address), let found: Int = thread.read(Pointer(address)) else {
      return false
    }
    return BreakpointCode.matches(found, original: function.head)
  }

  func plant(at function: CodeFunction, in thread: TracedThread) {
    guard isIntact(at: function, in: thread) else { return }
    thread.overwriteCode(with: BreakpointCode.trap, at: shift + function.offset)
  }

  /// Sets many at once, at the ascending offsets of code that has just been mapped.
  func plant(at offsets: [Int], in thread: TracedThread) {
    let sites: [Int] = offsets.map { $0 + shift }.filter(addresses.contains)
    guard let first = sites.first, let last = sites.last else { return }
    if let memory = Descriptor.open("/proc/\(thread.identifier)/mem", flags: O_RDWR),
      case var bytes = memory.bytes(at: first, count: last + 1 - first), bytes.count > last - first
    {
      for site in sites { bytes[site - first] = BreakpointCode.trap }
      if memory.put(bytes, at: first) { return }
    }
    for site in sites { thread.overwriteCode(with: BreakpointCode.trap, at: site) }
  }

  func remove(from function: CodeFunction, in thread: TracedThread) {
    thread.overwriteCode(with: UInt8(function.head & 0xff), at: shift + function.offset)
  }
}
#endif
