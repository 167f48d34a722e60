#if os(Linux)
import OrreryPlatform

/// Answers the prompt of Python's debugger in a server: with what the user types if there is a `TestConsole`, and
/// otherwise with `c`.
///
/// Nothing is loaded into the program, so any Python will do, and a run is the same with a console and without until
/// the user types something else.
struct DebuggerPrompt {
  private static let prompts: [[UInt8]] = [Array("(Pdb) ".utf8), Array("(Pdb)) ".utf8)]
  private static let continuations: [String] = ["c\n", "cont\n", "continue\n"]
  private static let mostShown: Int = 1 << 18

  /// The threads whose last output was a prompt of Python's debugger.
  private var askers: [ObjectIdentifier] = []
  /// The node's output since the last debugger command, which the user has yet to see; kept only with a `TestConsole`.
  private var unshown: [UInt8] = []
  /// Whether the user's last command left the debugger active, in which case any output that ends with a space is a
  /// prompt.
  private var isInSession: Bool = false

  mutating func note(_ bytes: [UInt8], loggedBy thread: TracedThread, hasConsole: Bool) {
    let isPrompt: Bool =
      bytes.last == UInt8(ascii: " ")
      && (isInSession || Self.prompts.contains { bytes.suffix($0.count).elementsEqual($0) })
    askers.removeAll { $0 == ObjectIdentifier(thread) }
    if isPrompt { askers.append(ObjectIdentifier(thread)) }
    guard hasConsole else { return }
    unshown += bytes
    if unshown.count > 2 * Self.mostShown { unshown.removeFirst(Self.mostShown) }
  }

  /// Returns the command for a thread that reads its stdin after a debugger's prompt; nil if the thread has printed
  /// none.
  mutating func answer(to thread: TracedThread, on node: String, hasConsole: Bool) -> [UInt8]? {
    guard let index = askers.firstIndex(of: ObjectIdentifier(thread)) else { return nil }
    askers.remove(at: index)
    guard hasConsole else { return Array(Self.continuations[0].utf8) }
    if !isInSession {
      // A stop begins with its place in the source.
      let start: Int? = unshown.ranges(of: Array("\n> ".utf8)).last?.lowerBound
      unshown = Array("\nbreakpoint on \(node)\n".utf8) + unshown[((start ?? -1) + 1)...]
    }
    _ = OrreryPlatform.write(STDERR_FILENO, unshown, unshown.count)
    let line: String = Self.typedLine() ?? Self.continuations[0]
    (unshown, isInSession) = ([], !Self.continuations.contains(line))
    return Array(line.utf8)
  }

  /// Reads one line from Orrery's stdin, byte by byte so that later lines stay for later prompts; nil at its end.
  private static func typedLine() -> String? {
    var (line, byte): ([UInt8], UInt8) = ([], 0)
    while OrreryPlatform.read(STDIN_FILENO, &byte, 1) == 1 {
      if byte == UInt8(ascii: "\n") { break }
      line.append(byte)
    }
    return byte == 0 ? nil : String(decoding: line, as: UTF8.self) + "\n"
  }
}
#endif
