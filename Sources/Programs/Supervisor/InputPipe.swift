import OrreryPlatform

/// The pipe to a program's stdin, with the queued input that has not been written to it yet.
struct InputPipe {
  /// The program's end of the pipe, which the supervisor keeps open too so that writing to a dead program raises no
  /// SIGPIPE.
  let reading: Descriptor
  private let writing: Descriptor
  private var backlog: ArraySlice<UInt8> = []

  init() throws(ProgramFailure) {
    (reading, writing) = try Descriptor.programPipe()
    _ = fcntl(writing.number, F_SETFL, O_NONBLOCK)
  }

  mutating func feed(_ line: String) {
    backlog += line.utf8
    backlog.append(UInt8(ascii: "\n"))
  }

  /// Writes as much queued input to the pipe as fits, and returns whether any was written.
  mutating func flush() -> Bool {
    guard !backlog.isEmpty else { return false }
    let count: Int = backlog.withUnsafeBytes { write(writing.number, $0.baseAddress, $0.count) }
    guard count > 0 else { return false }
    backlog = count == backlog.count ? [] : backlog.dropFirst(count)
    return true
  }
}
