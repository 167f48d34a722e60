#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// An executable or library as one process has loaded it, with the state of its breakpoints; a fork copies both.
struct LoadedCode {
  /// Fewer breakpoints than these are set one by one, since opening the process's memory would cost more.
  private static let fewestInBulk: Int = 4

  let table: FunctionTable
  let addresses: Range<Int>
  /// What is added to an offset in the file to get its address in the process.
  let shift: Int
  /// The instructions of the file at which threads can be delayed; nil if preemption is off.
  var sites: SiteTable?
  /// Whether breakpoints have been set at the entries of the file's functions that have not run yet, so that each gets
  /// its breakpoints for delaying threads when it first runs.
  var isWatched: Bool = false
  /// The number of further hits for which each preemption site keeps its breakpoint, by the site's offset.
  var budgets: [Int: Int] = [:]
  /// The sites and entries, by their offsets, whose breakpoints are removed until a race is possible and sought again.
  var dormant: [Int: CodeFunction] = [:]
  /// Nil unless this is a program with Go's tests, in a run with variations.
  var rivals: GoRivals?

  /// The function entry, or the instruction at which threads can be delayed, that lies at an address and so may have a
  /// breakpoint; nil if there is neither.
  func instruction(at address: Int) -> CodeFunction? {
    let offset: Int = address - shift
    return table.byOffset[offset] ?? sites?.entry(at: offset) ?? sites?.site(at: offset)?.code
  }

  /// Whether a function's code in memory is still that of the file; false if the library was unloaded or the program
  /// has changed it.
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

  /// Sets breakpoints at many functions with one write for each run of pages; their offsets must ascend.
  func plant(at functions: [CodeFunction], in thread: TracedThread) {
    let all: [CodeFunction] = functions.filter { addresses.contains(shift + $0.offset) }
    assert(zip(all, all.dropFirst()).allSatisfy { $0.offset <= $1.offset }, "the offsets ascend")
    let memory: Descriptor? =
      all.count < Self.fewestInBulk
      ? nil : Descriptor.open("/proc/\(thread.identifier)/mem", flags: O_RDWR)
    var start: Int = 0
    for end in all.indices
    where end == all.count - 1 || all[end + 1].offset - all[end].offset > Machine.pageSize {
      plant(at: all[start...end], through: memory, in: thread)
      start = end + 1
    }
  }

  private func plant(
    at all: ArraySlice<CodeFunction>, through memory: Descriptor?, in thread: TracedThread
  ) {
    guard let first = all.first?.offset, let last = all.last?.offset else { return }
    if let memory,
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

  /// Removes all breakpoints from this code, for a process that is handed over to a debugger.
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
