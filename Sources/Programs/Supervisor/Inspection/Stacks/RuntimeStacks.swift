/// Reads the stacks of a language's runtime out of the memory of a stopped process.
///
/// Nothing runs in the process, so a run with stacks is the same run as one without. Any word of that memory may be
/// wrong: a reader gives up where it is not sure, since a missing frame is better than a false one.
protocol RuntimeStacks {
  /// Nil if the process does not have this runtime, or has a version whose layout is unknown.
  init?(in memory: ProcessMemory)

  /// The frames of a thread that is in a system call, the innermost first; empty if they cannot be read.
  mutating func frames(of thread: StoppedThread) -> [RuntimeFrame]
}

struct RuntimeFrame: Equatable {
  /// Whose code a frame runs; a story shows only the frames that are closest to the user's own.
  enum Owner: Comparable {
    case program
    /// An installed package, which may be the program itself.
    case package
    /// The language's standard library.
    case runtime
  }

  let function: String
  /// The name of the source file, without its folders.
  let file: String
  let line: Int
  let owner: Owner
}

/// What identifies a thread to the runtime of its process.
struct StoppedThread {
  /// What `gettid` returns in it.
  let identifier: Int
  let stackPointer: Int
  /// What `pthread_self` returns in it; nil on arm64, where no register has that.
  let handle: Int?
}

struct ProcessMemory {
  /// Nil unless all bytes are readable.
  let bytes: (_ count: Int, _ address: Int) -> [UInt8]?
  /// The address of a variable or function that the program or one of its libraries exports.
  let symbol: (_ name: String) -> Int?

  func number<Value: FixedWidthInteger & BitwiseCopyable>(_: Value.Type, at address: Int) -> Int? {
    bytes(MemoryLayout<Value>.size, address)?.withUnsafeBytes {
      Int(truncatingIfNeeded: $0.loadUnaligned(as: Value.self))
    }
  }

  /// Nil for a null pointer too.
  func pointer(at address: Int) -> Int? {
    number(Int.self, at: address).flatMap { $0 == 0 ? nil : $0 }
  }
}
