import Reporting
import OrreryCapture

/// What the assertion of a failed test names, such as `order 7`, and the requests that name it too.
struct TestClue {
  /// The fewest letters that a word in a failed assertion needs to form a name such as `order 7` with the number after
  /// it; `is` or `to` name nothing.
  private static let shortestWord: Int = 3
  /// How many attempts of one request are kept among those that the server read; two show that it was repeated.
  private static let attemptsShown: Int = 2
  /// How many of the requests that mention a failed assertion's subject are kept, half from the beginning and half from
  /// the end; a failure report has room for no more.
  private static let mostRequests: Int = 12

  let name: NumberedName
  /// The requests that mention the item which a failed test's assertion names, such as `order 7`, in order.
  let requests: [CapturedMessage]
  /// The time from the first request that mentions a failed assertion's subject, such as `order 7`, to the last reply
  /// to any such request.
  let span: ClosedRange<Moment>

  /// Takes the first word and number of an assertion that some request mentions too; returns nil if there is none.
  init?(of assertion: String, in run: CapturedRun) {
    let words: [Substring] = assertion.split { !$0.isLetter && !$0.isNumber }
    for (word, number) in zip(words, words.dropFirst())
    where word.count >= Self.shortestWord && word.allSatisfy(\.isLetter) && Int(number) != nil {
      let name: NumberedName = NumberedName(word: word.lowercased(), digits: String(number))
      let all: [CapturedMessage] = run.capture.messages.filter {
        $0.isRequest && $0.sent.event > 0 && name.isIn($0.text)
      }
      let shown: [CapturedMessage] = Self.telling(among: all)
      guard let first = shown.first?.sent else { continue }
      let ends: [Moment] = shown.map { $0.reply?.received ?? $0.reply?.sent ?? $0.sent }
      (self.name, requests, span) = (name, shown, first...ends.reduce(first, max))
      return
    }
    return nil
  }

  /// The requests worth showing: the last attempts of a retried request, and the first and last of many requests.
  private static func telling(among all: [CapturedMessage]) -> [CapturedMessage] {
    var counts: [String: Int] = [:]
    let kept: [CapturedMessage] = all.reversed().filter { request in
      guard request.received != nil else { return counts[request.text] == nil }
      counts[request.text, default: 0] += 1
      return counts[request.text, default: 0] <= Self.attemptsShown
    }.reversed()
    return Array(
      kept.prefix(mostRequests / 2) + kept.dropFirst(mostRequests / 2).suffix(mostRequests / 2))
  }
}
