import OrreryBase
import ProtocolKit

/// What a hook inside a test runner says about a test or a run, as fields that tabs separate.
struct TestRecord {
  enum Kind: String {
    /// A run begins or ends; `suite` then holds a remark, if any.
    case started, ended
    /// An attempt of a test begins; `place` is where the test is defined.
    case began
    /// A test begins once more, and not because it has failed.
    case repeated
    /// A test that has begun makes a further lap, and its outcome will be that of its last.
    case lap
    /// The fixtures of a test are ready, and its body begins.
    case called
    /// An attempt has failed, and another follows.
    case retried
    /// The test is over without an outcome, and is not to blame for that.
    case withdrawn
    case passed, failed, skipped
  }

  /// The remark at the start of a run in which each test gets an outcome, and several may run at once.
  static let overlapping: String = "overlapping"

  let kind: Kind
  /// Tells namesakes apart; zero if the runner's names are unique.
  let number: Int
  let suite: String
  var name: String
  /// A file and a line.
  let place: String
  /// The first line of a failure's message, or the reason for a skip.
  let message: String
  let errorClass: String
  /// The nanoseconds that the attempt has taken; the field has microseconds.
  let duration: Int64?
  /// The rest of the message.
  let continuation: String

  /// Reads the fields in the order above, of which all but two may be missing; nil if they are no record.
  init?(_ text: String) {
    let all: [String] = text.utf8.split(
      separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false
    )
    .map { String(decoding: $0, as: UTF8.self).trimmed }
    let field = { (index: Int) -> String in index < all.count ? all[index] : "" }
    guard let kind = Kind(rawValue: field(0)), let number = UInt32(field(1)) else { return nil }
    (self.kind, self.number, suite, name) = (kind, Int(number), field(2), field(3))
    (place, message, errorClass, continuation) = (field(4), field(5), field(6), field(8))
    duration = Int64(field(7)).flatMap { (0...Int64.max / 1_000).contains($0) ? $0 * 1_000 : nil }
  }

  var source: SourceLine? {
    guard let colon = place.lastIndex(of: ":"), let line = Int(place[colon...].dropFirst()),
      line > 0
    else { return nil }
    return SourceLine(line, of: String(place[..<colon]))
  }

  var reason: FailureReason? {
    message.isEmpty
      ? nil : FailureReason(message: message, frames: [place], continuation: [continuation])
  }
}
