import OrreryBase
import Text

/// The last line of a Swift program that traps, as in `Shop/Cart.swift:12: Fatal error: gone`.
struct SwiftTrap {
  private static let kinds: [String] = ["Fatal error", "Precondition failed", "Assertion failed"]

  /// The name of the source file, without its folder.
  let file: String
  let line: Int
  private let message: String

  /// Reads a line; nil if it reports no trap.
  init?(_ text: String) {
    guard let rest = text.after(".swift:"), let line = rest.before(": ").flatMap({ Int($0) }),
      let message = rest.after(": "), Self.kinds.contains(where: message.hasPrefix)
    else { return nil }
    file = (text.before(".swift:") ?? "").fileName + ".swift"
    (self.line, self.message) = (line, message)
  }

  /// The event that gives the trap as the reason for a test's failure.
  func explanation(of test: TestID) -> TestEvent {
    .explained(test, FailureReason(message: message, frames: ["\(file):\(line)"]))
  }
}
