#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// The code of a file in one process; a fork copies it together with the breakpoints in its memory.
struct LoadedCode {
  let table: FunctionTable
  let addresses: Range<Int>
  /// What is added to an offset to get its address.
  let shift: Int
  /// Nil without preemption.
  var sites: SiteTable?
  /// Whether the functions that have not run have breakpoints for `SiteWatch`.
  var isWatched: Bool = false
  /// For how many more hits each armed site is watched, by its offset.
  var budgets: [Int: Int] = [:]
  /// The armed sites that have no breakpoint until another thread can run.
  var dormant: [CodeFunction] = []

  /// The function or site that may have a breakpoint at an address.
  func instruction(at address: Int) -> CodeFunction? {
    let offset: Int = address - shift
    return table.byOffset[offset] ?? sites?.entry(at: offset) ?? sites?.site(at: offset)?.code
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

  /// Sets many at once, at ascending offsets.
  func plant(at functions: [CodeFunction], in thread: TracedThread) {
    let all: [CodeFunction] = functions.filter { addresses.contains(shift + $0.offset) }
    assert(zip(all, all.dropFirst()).allSatisfy { $0.offset <= $1.offset }, "the offsets ascend")
    guard let first = all.first?.offset, let last = all.last?.offset else { return }
    if let memory = Descriptor.open("/proc/\(thread.identifier)/mem", flags: O_RDWR),
      case var bytes = memory.bytes(at: shift + first, count: last + 8 - first),
      bytes.count == last + 8 - first
    {
      for function in all {
        let found: Int = bytes.withUnsafeBytes {
          $0.loadUnaligned(fromByteOffset: function.offset - first, as: Int.self)
        }
        guard found == function.head || BreakpointCode.matches(found, original: function.head)
        else { continue }
        bytes.withUnsafeMutableBytes {
          $0.storeBytes(
            of: BreakpointCode.trap, toByteOffset: function.offset - first,
            as: BreakpointCode.Unit.self)
        }
      }
      if memory.put(bytes, at: shift + first) { return }
    }
    for function in all { plant(at: function, in: thread) }
  }

  /// For a process that leaves the supervisor.
  func removeAll(in thread: TracedThread) {
    for function in table.functions + (sites?.instructions ?? [])
    where thread.read(Pointer(shift + function.offset)) == BreakpointCode.trap
      && isIntact(at: function, in: thread)
    {
      remove(from: function, in: thread)
    }
  }

  func remove(from function: CodeFunction, in thread: TracedThread) {
    thread.overwriteCode(
      with: BreakpointCode.Unit(truncatingIfNeeded: function.head), at: shift + function.offset)
  }
}
#endif
