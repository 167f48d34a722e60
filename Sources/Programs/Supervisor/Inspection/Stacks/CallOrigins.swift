#if os(Linux)
import OrreryCapture
import OrreryLinux
import OrreryPlatform

/// Reads where in its own code a process sends, writes and syncs, for the story of a run.
struct CallOrigins {
  private enum Reader {
    case native(StackReader)
    case go(GoStacks)
    case runtime(any RuntimeStacks)
  }

  /// The thread through which memory is read; the one that a reader began with may have ended.
  private final class Caller {
    weak var thread: TracedThread?
  }

  private static let outputs: [String] = [
    "write", "writev", "pwrite64", "pwritev", "pwritev2", "sendto", "sendmsg", "sendmmsg", "fsync",
    "fdatasync", "ftruncate", "rename", "renameat", "renameat2", "unlink", "unlinkat",
  ]
  /// Unwinding is dear, so it ends for native code whose first stacks have no source line.
  private static let mostVainTries: Int = 8
  private static let mostFrames: Int = 8

  private var reader: Reader?
  private let caller: Caller = Caller()
  /// Nil once a stack has had a line.
  private var vainTries: Int? = 0

  /// Tells a capture of the call that a thread is about to make.
  mutating func note(_ name: String, of thread: TracedThread, on node: Int, in capture: RunCapture)
  {
    if name.hasPrefix("execve") { self = CallOrigins() }
    guard capture.hasBooted, vainTries ?? 0 < Self.mostVainTries, Self.outputs.contains(name) else {
      return capture.note(origin: [], at: node)
    }
    capture.note(origin: Array(frames(of: thread).prefix(Self.mostFrames)), at: node)
  }

  private mutating func frames(of thread: TracedThread) -> [String] {
    caller.thread = thread
    // Taking the reader out keeps its caches from being copied.
    switch reader.take() ?? newReader(for: thread) {
    case .native(let stacks):
      let frames: [String] = stacks.frames(of: thread).compactMap { frame in
        frame.source.map { "\(frame.function) (\($0))" }
      }
      (reader, vainTries) = (.native(stacks), frames.isEmpty ? vainTries.map { $0 + 1 } : nil)
      return frames
    case .go(var stacks):
      defer { reader = .go(stacks) }
      return Self.closest(among: stacks.frames(of: thread))
    case .runtime(var stacks):
      defer { reader = .runtime(stacks) }
      let stopped: StoppedThread = StoppedThread(
        identifier: Int(thread.virtualIdentifier), stackPointer: thread.registers.stack,
        handle: thread.registers.threadHandle)
      return Self.closest(among: stacks.frames(of: stopped))
    }
  }

  private func newReader(for thread: TracedThread) -> Reader {
    let code: MappedCode = MappedCode(of: thread)
    let memory = { [caller] (files: [String]) in
      ProcessMemory(
        bytes: { caller.thread?.read($0, at: Pointer<UInt8>($1)) },
        symbol: { code.address(of: $0, inFiles: files) })
    }
    if let java = JavaStacks(in: memory(["libjvm.so"])) { return .runtime(java) }
    if let python = PythonStacks(in: memory(["libpython", "python"])) { return .runtime(python) }
    return GoStacks(of: thread, in: code).map(Reader.go) ?? .native(StackReader(of: thread))
  }

  /// The frames of the program; if it has none, those of installed packages, of which it may be one.
  private static func closest(among all: [RuntimeFrame]) -> [String] {
    // A launcher such as `/usr/bin/pytest` is not the program.
    let frames: [RuntimeFrame] =
      all.last?.file.contains(".") == false && all.contains { $0.owner == .package }
      ? all.dropLast() : all
    guard let owner = frames.map(\.owner).min(), owner != .runtime else { return [] }
    return frames.filter { $0.owner == owner }.map { "\($0.function) (\($0.file):\($0.line))" }
  }
}
#endif
