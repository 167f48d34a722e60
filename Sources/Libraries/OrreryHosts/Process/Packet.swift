import Determinism
import ProtocolKit

/// What travels between hosts.
enum Packet: WireMessage {
  typealias Observation = InvariantViolation

  struct Ports: Hashable, Sendable {
    let source: Int
    let destination: Int
  }

  case datagram([UInt8], Ports)
  case segment(Segment)
  case call(RemoteCall)
  case reply(RemoteReply)

  private var payload: [UInt8] {
    switch self {
    case .datagram(let bytes, _): bytes
    case .segment(let segment): segment.bytes
    case .call(let call): Array(call.arguments.joined())
    case .reply(let reply): (try? reply.result.get()) ?? []
    }
  }

  var wireSize: Int { 64 + payload.count }

  var description: String {
    switch self {
    case .datagram(let bytes, _): Self.words(for: bytes)
    case .segment(let segment): segment.words
    case .call(let call): call.words
    case .reply(let reply): reply.words
    }
  }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(Digest(of: payload).value)
    switch self {
    case .datagram(_, let ports): visitor.visit(ports.source << 16 | ports.destination)
    case .segment(let segment): visitor.visit(segment.number << 3 | segment.kind.rawValue)
    case .call(let call): visitor.visit(call.id.number)
    case .reply(let reply): visitor.visit(reply.id.number)
    }
  }

  /// Text as it is, and of other bytes the first few.
  static func words(for bytes: [UInt8]) -> String {
    let (limit, isText): (Int, Bool) = (
      100, bytes.allSatisfy { (32..<127).contains($0) || $0 == 10 }
    )
    guard isText, !bytes.isEmpty else {
      let first: String =
        bytes.prefix(8).map { " \($0)" }.joined() + (bytes.count > 8 ? " ..." : "")
      return
        "\(bytes.count) \(bytes.count == 1 ? "byte" : "bytes")\(first.isEmpty ? "" : ":")\(first)"
    }
    return String(decoding: bytes.prefix(limit).map { $0 == 10 ? 32 : $0 }, as: UTF8.self)
      + (bytes.count > limit ? "..." : "")
  }
}

extension Packet: CustomReflectable {
  /// Nothing: the digest has a fingerprint of the payload in place of each byte.
  var customMirror: Mirror { Mirror(self, children: []) }
}
