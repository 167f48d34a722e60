#if os(Linux)
import OrreryCapture

/// Reads where in its own code a process sends, writes and syncs, for the story of a run.
struct CallOrigins {
  private static let outputs: [String] = [
    "write", "writev", "pwrite64", "pwritev", "pwritev2", "sendto", "sendmsg", "sendmmsg", "fsync",
    "fdatasync", "ftruncate", "rename", "renameat", "renameat2", "unlink", "unlinkat",
  ]
  /// Unwinding is dear, so it ends for a process whose first stacks have no source line, such as an interpreter.
  private static let mostVainTries: Int = 8
  private static let mostFrames: Int = 8

  private var reader: StackReader?
  /// Nil once a stack has had a line.
  private var vainTries: Int? = 0

  /// Tells a capture of the call that a thread is about to make.
  mutating func note(_ name: String, of thread: TracedThread, on node: Int, in capture: RunCapture)
  {
    if name.hasPrefix("execve") { self = CallOrigins() }
    guard capture.hasBooted, vainTries ?? 0 < Self.mostVainTries, Self.outputs.contains(name) else {
      return capture.note(origin: [], at: node)
    }
    let reader: StackReader = self.reader ?? StackReader(of: thread)
    let frames: [String] = reader.frames(of: thread).compactMap { frame in
      frame.source.map { "\(frame.function) (\($0))" }
    }
    (self.reader, vainTries) = (reader, frames.isEmpty ? vainTries.map { $0 + 1 } : nil)
    capture.note(origin: Array(frames.prefix(Self.mostFrames)), at: node)
  }
}
#endif
