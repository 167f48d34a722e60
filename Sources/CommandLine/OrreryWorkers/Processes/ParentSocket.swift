import OrreryPlatform

/// The socket over which a child that `ChildProcess.spawnSelfWithSocket` started exchanges lines with its parent.
package struct ParentSocket: ~Copyable {
  /// The most bytes that one read from the socket takes.
  ///
  /// The parent's lines are short, and a longer one merely takes several reads.
  private static let chunkBytes: Int = 1 << 10

  private let descriptor: Descriptor

  /// Moves the socket from stdin to another descriptor, so that code which reads stdin cannot consume requests.
  package init() {
    descriptor = Descriptor(owning: dup(0))
    let nothing = Descriptor(owning: open("/dev/null", O_RDONLY))
    dup2(nothing.number, 0)
    // The child's process group is in the background, where `stty tostop` would suspend it for printing.
    signal(SIGTTOU, SIG_IGN)
  }

  /// Waits for a line from the parent, and returns nil if the parent has exited or a signal arrives.
  ///
  /// The parent awaits the answer before it sends another line, so no read goes beyond a line break.
  package func receive() -> String? {
    var line: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: Self.chunkBytes)
    while line.last != UInt8(ascii: "\n") {
      let count = read(descriptor.number, &chunk, chunk.count)
      guard count > 0 else { return nil }
      line += chunk[..<count]
    }
    return String(decoding: line.dropLast(), as: UTF8.self)
  }

  /// Sends a line to the parent, and returns false if the parent has exited.
  package func send(_ line: String) -> Bool {
    RawOutput.write(line + "\n", to: descriptor.number) == .complete
  }
}
