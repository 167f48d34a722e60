/// What one lane of a client waits for: its next question, an answer, or a pause before it asks again.
public struct LaneTimer: RawRepresentable, Sendable {
  /// The lane in the upper bits, the reason in the lowest two.
  public let rawValue: UInt64

  /// Creates a timer from its raw value.
  public init(rawValue: UInt64) {
    self.rawValue = rawValue
  }

  init(_ reason: Reason, lane: Int) {
    rawValue = UInt64(lane) << 2 | reason.rawValue
  }

  enum Reason: UInt64 {
    case think = 0
    case timeout = 1
    case retry = 2
  }

  var lane: Int { Int(rawValue >> 2) }

  var reason: Reason? { Reason(rawValue: rawValue & 3) }
}

extension LaneTimer: CustomStringConvertible {
  /// The reason in a word.
  public var description: String { reason.map { "\($0)" } ?? "unknown" }
}
