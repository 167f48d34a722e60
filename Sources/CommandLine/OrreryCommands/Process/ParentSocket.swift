import OrreryPlatform

/// The child's end of `ChildProcess.spawnSelfWithSocket`: lines from and to the parent.
struct ParentSocket: ~Copyable {
  private let descriptor: Descriptor

  /// Takes the socket away from stdin, so that work which reads stdin cannot consume requests.
  init() {
    descriptor = Descriptor(owning: dup(0))
    let nothing = Descriptor(owning: open("/dev/null", O_RDONLY))
    dup2(nothing.number, 0)
    // The child's process group is in the background, where `stty tostop` would suspend it for printing.
    signal(SIGTTOU, SIG_IGN)
  }

  /// Waits for a line; nil if the parent has gone or a signal arrives.
  ///
  /// The parent awaits the answer before it sends another, so no read goes beyond a line break.
  func receive() -> String? {
    var line: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 1 << 10)
    while line.last != UInt8(ascii: "\n") {
      let count = read(descriptor.number, &chunk, chunk.count)
      guard count > 0 else { return nil }
      line += chunk[..<count]
    }
    return String(decoding: line.dropLast(), as: UTF8.self)
  }

  /// Sends a line; false if the parent has gone.
  func send(_ line: String) -> Bool {
    RawOutput.write(line + "\n", to: descriptor.number) == .complete
  }
}
