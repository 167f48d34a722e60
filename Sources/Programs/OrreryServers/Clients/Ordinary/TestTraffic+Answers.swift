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
    return open.allSatisfy { exchanges[$0].end?.how == .abandoned }
      || !hasOutage && hasGoneOn(after: last)
  }

  /// Whether the usual next request has followed one that failed, and the test has then looked at the data.
  ///
  /// An error that travels up to the test may release locks on its way, but the work does not go on.
  private func hasGoneOn(after place: Int) -> Bool {
    guard let calmShapes, exchanges[place].isWork else { return false }
    let later: [Exchange] = successes(after: place).filter { calmShapes.contains($0.shape) }
    return later.contains { !$0.isWrite }
      && zip(calmShapes, calmShapes.dropFirst()).contains {
        ($0, $1) == (exchanges[place].shape, later[0].shape)
      }
  }

  /// Whether a test that never ends may wait for work which an error has ended, or for a lock of an interrupted test.
  func explainsHang(afterInterruption: Bool) -> Bool {
    let waitsForService: Bool = exchanges.contains {
      isOwn($0) && $0.request?.isHTTP == true
        && [nil, .unanswered, .abandoned].contains($0.end?.how)
    }
    return !waitsForService
      && (afterInterruption
        || unmended.contains { [.failed, .cutOff].contains(exchanges[$0].end?.how) })
  }

  /// Whether a failure is an assertion that quotes neither an exception nor an HTTP status of a server's error.
  ///
  /// Only a runner's hook knows that it is an assertion. An application may run inside the test's process, where its
  /// replies cross no network.
  static func isAboutAnswer(_ test: FailedTest) -> Bool {
    guard let type = test.errorClass, assertionClasses.contains(where: type.hasSuffix) else {
      return false
    }
    // The message may begin with that class, and ends with its line.
    let message: Substring = (test.message ?? "").trimmingPrefix(type)
    let words: [Substring] = message.replacing(/:\d+\)$/, with: "").split {
      !$0.isLetter && !$0.isNumber
    }
    return !words.contains { word in
      Int(word).map { $0 < 600 && ReplyError(httpStatus: $0)?.kind == .failure }
        ?? ["Error", "Exception"].contains(where: word.hasSuffix)
    }
  }
}
