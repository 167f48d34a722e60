import OrreryCapture
import ProtocolKit

/// Tells from its exchanges whether a test that has met a fault and has failed was told of an error, or was misled.
extension TestTraffic {
  /// How the classes end by which the runners' hooks report a failed assertion.
  private static let assertionClasses: [String] = [
    "AssertionError", "Minitest::Assertion", "AssertionFailedError", "ExpectationNotMetError",
    "outcomes.Failed",
  ]

  func isMisled(_ test: FailedTest) -> Bool {
    guard test.fixturePhase == nil, test.status != .unfinished else { return false }
    let open: [Int] = unmended
    guard let last = open.last else {
      return !isShortOfTime || !hasOutage && hasRepeatedBlindly || repeatedWrite != nil
    }
    // The test has had an error, unless something shows that the error has not reached it.
    guard Self.isAboutAnswer(test), !isConcurrent,
      open.allSatisfy({ exchanges[$0].request?.isHTTP == false })
    else {
      return false
    }
    let hasTimedOut: Bool = open.allSatisfy { exchanges[$0].end?.how == .abandoned }
    // An error that travels up to the test may release locks on its way, but the work does not go on.
    let hasGoneOn: Bool =
      !hasOutage && !isShortOfTime && exchanges[last].isWork
      && successes(after: last).contains { !$0.isWrite }
    return hasTimedOut || hasGoneOn
  }

  /// Whether a failure is an assertion that quotes neither an exception nor an HTTP status of a server's error.
  ///
  /// Only a runner's hook knows that it is an assertion. An application may run inside the test's process, where its
  /// replies cross no network.
  static func isAboutAnswer(_ test: FailedTest) -> Bool {
    guard let kind = test.errorClass, assertionClasses.contains(where: kind.hasSuffix) else {
      return false
    }
    // The message may begin with that class, and ends with its line.
    let message: Substring = (test.message ?? "").trimmingPrefix(kind)
    let words: [Substring] = message.replacing(/:\d+\)$/, with: "").split {
      !$0.isLetter && !$0.isNumber
    }
    return !words.contains { word in
      Int(word).map { $0 < 600 && ReplyError(httpStatus: $0)?.kind == .failure }
        ?? ["Error", "Exception"].contains(where: word.hasSuffix)
    }
  }
}
