import OrreryTCP
import Supervisor

/// The lines that a node has logged in all of its lives, for programs to read.
struct NodeLog {
  /// At least so many of the last bytes are kept, and at most twice as many.
  private static let keptBytes: Int = 8 << 20

  private var lines: [String] = []
  /// How many earlier lines are gone.
  private var dropped: Int = 0
  private var size: Int = 0

  mutating func add(_ line: String) {
    lines.append(line)
    size += line.utf8.count + 1
    guard size > 2 * Self.keptBytes else { return }
    var count: Int = 0
    while size - lines[count].utf8.count - 1 >= Self.keptBytes {
      size -= lines[count].utf8.count + 1
      count += 1
    }
    lines.removeFirst(count)
    dropped += count
  }

  /// All but so many first lines, with headers that say where to go on and how many are missing.
  func response(from first: Int) -> HTTPResponse {
    let text: String = lines.dropFirst(max(0, first - dropped)).map { $0 + "\n" }.joined()
    var response: HTTPResponse = HTTPResponse(.ok, text: text)
    response.fields = [
      "Orrery-Lines: \(dropped + lines.count)", "Orrery-Lines-Missing: \(max(0, dropped - first))",
    ]
    return response
  }
}
