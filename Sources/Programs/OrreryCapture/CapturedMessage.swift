/// One request, reply or datagram between two programs, decoded as far as its protocol is known.
package final class CapturedMessage {
  /// The part that a message plays in its protocol.
  package enum Role: Sendable {
    /// A request that expects a reply, or such a reply.
    case ordinary
    /// A message that only opens, maintains or closes a session, such as a login or a ping.
    case handshake
    /// A message that answers nothing and gets no answer, as in a replication stream.
    case oneWay
    /// Bytes that no decoder understands; the text holds their printable parts.
    case opaque
  }

  /// The message as one line for people to read, with secrets masked.
  package let text: String
  /// The command, method or API that the message names, as its sender spells it: `SET`, `UPDATE`, `Produce`,
  /// `getChildren`, `basic.publish`, or the path of a gRPC method.
  ///
  /// It is nil for a reply that has no name of its own. For text in an unknown protocol, it is the first word.
  package let operation: String?
  /// What the operation is about: a Redis key, the path of a URL or a znode, a topic, a queue, or the word after the
  /// verb of an SQL statement.
  ///
  /// If a message names several, this is the first.
  ///
  /// Of ZooKeeper's replies, that to `create` has the new path, and that to `getChildren` has the child with the
  /// lowest sequence number. For text in an unknown protocol, the key is the second word.
  package let key: String?
  /// Whether the message is a read that also sets a watch on its key, as ZooKeeper's reads can.
  package let setsWatch: Bool
  package let role: Role
  /// What the message does; that of a message from the server is unknown.
  package let meaning: RequestMeaning
  /// Nil unless the message comes from the server, and its protocol defines it as an error.
  package let error: ReplyError?
  package let bytes: ArraySlice<UInt8>
  /// The number of the flow that carried the message.
  package let flow: Int
  package let sender: Int
  package let recipient: Int
  /// The port of the end that accepted the connection.
  package let port: UInt16
  /// Whether the sender is the end that opened the connection.
  package let isRequest: Bool
  package let sent: Moment
  /// When the recipient's program read the last byte; nil if it never did.
  package let received: Moment?
  /// When the recipient's program read the first byte, after which a server may already answer.
  var opened: Moment?
  /// The stream ID or correlation ID that pairs a reply with its request; nil if the protocol pairs them by order.
  let call: Int?
  /// The IDs of further calls that this reply answers unless they already have a reply, as a cumulative acknowledgement
  /// does.
  let otherCalls: Range<Int>
  /// Whether the message has or announces content that its decoder cannot read, such as compressed records.
  let hasUnreadContent: Bool
  package internal(set) var reply: CapturedMessage?
  package internal(set) weak var request: CapturedMessage?

  package var isError: Bool { error != nil }

  init(
    _ decoded: Decoded, bytes: ArraySlice<UInt8>, of flow: CapturedFlow, isRequest: Bool,
    times: (sent: Moment, received: Moment?)
  ) {
    (text, role, self.bytes, self.isRequest) = (decoded.text, decoded.role, bytes, isRequest)
    meaning = isRequest ? decoded.meaning : .unknown
    (error, call) = (isRequest ? nil : decoded.error, decoded.call)
    (operation, key, setsWatch) = (decoded.operation, decoded.key, decoded.setsWatch)
    (otherCalls, hasUnreadContent) = (decoded.otherCalls, decoded.hasUnreadContent)
    let ends: CapturedFlow.Key = flow.key
    (sender, recipient) = isRequest ? (ends.client, ends.server) : (ends.server, ends.client)
    (self.flow, port, sent, received) = (flow.number, ends.ports[1], times.sent, times.received)
  }
}
