import Checking
import Determinism
import Histories

extension EditingWorkload {
  /// The word of a letter.
  static func word(of letter: Int64) -> Int64 { letter / 16 }

  /// Decides whether no two words were ever seen mixed letter by letter.
  ///
  /// A word may be parted by another one that somebody put into it, and by few more where three people
  /// type at one place. O(n) for texts in order.
  static func checkWords(_ history: History) -> Assessment {
    for (position, operation) in history.operations.enumerated() {
      guard case .ok(.list(let letters)) = operation.completion else { continue }
      let words = letters.compactMap {
        if case .integer(let letter) = $0 { word(of: letter) } else { nil }
      }
      guard let (one, other) = mixture(in: parts(words)) else { continue }
      let mixed = zip(letters, words).filter { $1 == one || $1 == other }.map { "\($0.0)" }
      let anomaly = Anomaly(
        "mixed-words", operations: [OperationID(position)],
        text: """
          a read shows two words interleaved letter by letter: \(mixed.joined(separator: " ")). \
          One user typed the letters from \(one * 16) on, another those from \(other * 16) on
          """,
        about: [one, other].map { Subject("word", name: $0) })
      return Assessment(.invalid, anomalies: [anomaly])
    }
    return Assessment(.valid)
  }

  /// Words as they follow each other, each as often as it begins anew.
  private static func parts(_ words: [Int64]) -> [Int64] {
    zip(words.indices, words).filter { $0 == 0 || words[$0 - 1] != $1 }.map { $0.1 }
  }

  /// Two words that change places five times or more.
  private static func mixture(in parts: [Int64]) -> (Int64, Int64)? {
    var counts = SortedMap<Int64, Int>()
    for part in parts { counts[part, default: 0] += 1 }
    let torn = counts.filter { $0.value >= 3 }.map { $0.key }
    for (place, one) in torn.enumerated() {
      for other in torn[(place + 1)...]
      where Self.parts(parts.filter { $0 == one || $0 == other }).count >= 6 {
        return (one, other)
      }
    }
    return nil
  }

  /// Decides whether each room was given to one person only.
  static func checkRooms(_ history: History) -> Assessment {
    var bookings = SortedMap<Int64, OperationID>()
    for (position, operation) in history.operations.enumerated() {
      let call = operation.invocation
      guard call.function == "book", case .ok = operation.completion,
        case .integer(let room) = call.key
      else { continue }
      if let first = bookings[room] {
        let anomaly = Anomaly(
          "double-booking", operations: [first, OperationID(position)],
          text: "room \(room) was booked twice, and both bookings were acknowledged")
        return Assessment(.invalid, anomalies: [anomaly])
      }
      bookings[room] = OperationID(position)
    }
    return Assessment(.valid)
  }
}
