import OrreryCapture

/// What the assertion of a failed test names, such as `order 7`, and the requests that name it too.
struct TestClue {
  private static let mostRequests: Int = 12
  /// How many characters may stand between the word and the number, as in `orders SET paid WHERE id = 7`.
  private static let reach: Int = 48

  let name: String
  let requests: [CapturedMessage]
  /// From the first of those to the last reply.
  let span: ClosedRange<Moment>

  init?(of assertion: String, in run: CapturedRun) {
    let words: [Substring] = assertion.split { !$0.isLetter && !$0.isNumber }
    for (word, number) in zip(words, words.dropFirst())
    where word.count > 2 && word.allSatisfy(\.isLetter) && Int(number) != nil {
      let name: String = "\(word.lowercased()) \(number)"
      let all: [CapturedMessage] = run.capture.messages.filter {
        $0.isRequest && $0.sent.event > 0 && Self.names(name, in: $0.text)
      }
      let shown: [CapturedMessage] = Self.telling(among: all)
      guard let first = shown.first?.sent else { continue }
      let ends: [Moment] = shown.map { $0.reply?.received ?? $0.reply?.sent ?? $0.sent }
      (self.name, requests, span) = (name, shown, first...ends.reduce(first, max))
      return
    }
    return nil
  }

  /// Of a request that is retried, the last two attempts that were read; of many requests, the first and the last.
  private static func telling(among all: [CapturedMessage]) -> [CapturedMessage] {
    var counts: [String: Int] = [:]
    let kept: [CapturedMessage] = all.reversed().filter { request in
      guard request.received != nil else { return counts[request.text] == nil }
      counts[request.text, default: 0] += 1
      return counts[request.text, default: 0] <= 2
    }.reversed()
    return Array(
      kept.prefix(mostRequests / 2) + kept.dropFirst(mostRequests / 2).suffix(mostRequests / 2))
  }

  func isIn(_ text: String) -> Bool { Self.names(name, in: text) }

  /// Whether a text has the word of a name, and as the next number that of the name.
  static func names(_ name: String, in text: String) -> Bool {
    let parts: [[UInt8]] = name.utf8.split(separator: 32).suffix(2).map(Array.init)
    let bytes: ArraySlice<UInt8> = ArraySlice(text.lowercased().utf8)
    return bytes.place(of: parts[0]) { start in
      let rest: ArraySlice<UInt8> = bytes[(start + parts[0].count)...]
      let next: Int? = rest.prefix(reach).firstIndex { (48...57).contains($0) }
      return next != nil && rest.prefix(reach + 24).place(ofNumber: parts[1]) == next
    } != nil
  }
}
