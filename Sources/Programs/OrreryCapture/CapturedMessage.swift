/// A request, a reply or a datagram, in the words of its protocol.
package final class CapturedMessage {
  package enum Role: Sendable {
    case ordinary
    /// It opens or closes a session.
    case handshake
    /// It answers nothing and gets no answer, as in a replication stream.
    case oneWay
    /// No decoder knows it, so its text is what is printable of it.
    case opaque
  }

  package let text: String
  package let role: Role
  /// Whether it is a reply that is an error in its protocol.
  package let isError: Bool
  package let bytes: ArraySlice<UInt8>
  /// The number of its flow.
  package let flow: Int
  package let sender: Int
  package let recipient: Int
  /// That of the end which accepted the connection.
  package let port: UInt16
  /// Whether its sender has opened the connection.
  package let isRequest: Bool
  package let sent: Moment
  /// When the recipient's program read its last byte; nil if it never did.
  package let received: Moment?
  /// The same for its first byte, after which a server may answer.
  var opened: Moment?
  /// Its stream or correlation ID, in a protocol that has those.
  let call: Int?
  /// The calls that it answers too unless they have a reply.
  var otherCalls: Range<Int> = 0..<0
  package internal(set) var reply: CapturedMessage?
  package internal(set) weak var request: CapturedMessage?

  init(
    _ decoded: Decoded, bytes: ArraySlice<UInt8>, of flow: CapturedFlow, isRequest: Bool,
    times: (sent: Moment, received: Moment?)
  ) {
    (text, role, self.bytes, self.isRequest) = (decoded.text, decoded.role, bytes, isRequest)
    (isError, call) = (decoded.isError && !isRequest, decoded.call)
    let key: CapturedFlow.Key = flow.key
    (sender, recipient) = isRequest ? (key.client, key.server) : (key.server, key.client)
    (self.flow, port, sent, received) = (flow.number, key.ports[1], times.sent, times.received)
  }
}
