import Determinism

/// Tells which statement of a program has written a log line.
enum LogShape {
  /// A hash of the words without digits, which leaves out times, counters, addresses and identifiers.
  static func of(_ line: String) -> UInt64 {
    let isDigit = { (byte: UInt8) -> Bool in (48...57).contains(byte) }
    let words = line.utf8.split { !isDigit($0) && !(97...122).contains($0 | 32) }
    return Digest(of: Array(words.filter { !$0.contains(where: isDigit) }.joined())).value
  }
}
