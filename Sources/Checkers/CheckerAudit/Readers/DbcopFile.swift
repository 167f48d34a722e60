/// The binary files of dbcop, for tests of their reader.
package enum DbcopFile {
  /// A read or a write.
  package typealias Event = (isWrite: Bool, variable: UInt64, value: UInt64, hasSucceeded: Bool)
  package typealias Transaction = (events: [Event], isCommitted: Bool)

  /// A write that one session reads, beside an aborted write and a read that failed.
  static let sample: [[Transaction]] = [
    [([(true, 1, 5, true), (false, 2, 0, true)], true), ([(true, 2, 6, false)], false)],
    [([(false, 1, 5, true), (false, 2, 0, false)], true)],
  ]

  /// The file of some sessions.
  package static func bytes(of sessions: [[Transaction]]) -> [UInt8] {
    var file: [UInt8] = [0, UInt64(sessions.count), 2, 2, 2].flatMap(encoded)
    for text in ["sample", "2020-01-01T00:00:00Z", "2020-01-01T00:00:01Z"] {
      file += encoded(UInt64(text.utf8.count)) + Array(text.utf8)
    }
    file += encoded(UInt64(sessions.count))
    for session in sessions {
      file += encoded(UInt64(session.count))
      for transaction in session {
        file += encoded(UInt64(transaction.events.count))
        for event in transaction.events {
          file.append(event.isWrite ? 1 : 0)
          file += encoded(event.variable) + encoded(event.value)
          file.append(event.hasSucceeded ? 1 : 0)
        }
        file.append(transaction.isCommitted ? 1 : 0)
      }
    }
    return file
  }

  private static func encoded(_ number: UInt64) -> [UInt8] {
    (0..<8).map { (place: UInt64) in UInt8(truncatingIfNeeded: number >> (8 * place)) }
  }
}
