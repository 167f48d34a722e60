public import ProtocolKit

/// Names a message under way by the event that sent it and by its recipient, as in `m410-n2`.
///
/// Of several that one event sent there, all but the first to arrive have a number, as in `m410-n2.2`.
public struct MessageID: Hashable, Sendable {
  /// The event that sent it.
  public let sentBy: EventID
  /// Where it goes.
  public let recipient: NodeID
  /// Its place among those of the same event and recipient, from one.
  public let number: Int

  /// Creates the name of a message.
  public init(sentBy event: EventID, to recipient: NodeID, number: Int = 1) {
    (sentBy, self.recipient, self.number) = (event, recipient, number)
  }
}

extension MessageID: LosslessStringConvertible {
  /// The name.
  public var description: String {
    "m\(sentBy.number)-\(recipient)\(number > 1 ? ".\(number)" : "")"
  }

  /// Reads a name; nil if it is none.
  public init?(_ name: String) {
    guard let match = name.wholeMatch(of: /m(\d+)-n(\d+)(?:\.(\d+))?/),
      let event = UInt64(match.1), let node = UInt16(match.2), node > 0
    else { return nil }
    let number = match.3.flatMap { Int($0) } ?? 1
    self.init(sentBy: EventID(event), to: NodeID(Int(node) - 1), number: max(1, number))
  }
}
