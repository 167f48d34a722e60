import Determinism
import OrreryTCP
import ProtocolKit
import Simulation
import Supervisor

/// A segment on its way between two nodes.
struct Frame: WireMessage, CustomReflectable {
  let segment: Segment
  /// The session's digest when it was sent.
  let context: UInt64
  /// A segment may have any part of a secret, which could not be recognised.
  let hidesPayload: Bool

  /// With the headers of Ethernet, IP and TCP for each packet of 1,500 bytes.
  var wireSize: Int { segment.payload.count + 66 * (1 + segment.payload.count / 1_448) }

  func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(case: segment.kind.rawValue)
    visitor.visit(UInt64(segment.source.port) << 16 | UInt64(segment.destination.port))
    visitor.visit(segment.sequence)
    visitor.visit(segment.acknowledged)
    visitor.visit(segment.window)
    visitor.visit(Digest(of: segment.payload).value)
    visitor.visit(context)
  }

  /// The other fields of a segment follow from these, and from its link.
  var customMirror: Mirror { Mirror(self, children: ["context": context]) }

  var description: String {
    switch segment.kind {
    case .raw: return "IP protocol \(segment.source.port), \(segment.payload.count) bytes"
    case .announcement: return "ARP: has \(Endpoint.text(of: segment.source.address))"
    case .fileCall: return String(decoding: segment.payload, as: UTF8.self)
    default: break
    }
    let names: [String] = [
      "SYN", "SYN-ACK", "ACK", "FIN", "RST", "probe", "UDP", "port unreachable",
    ]
    let ports: String = "\(segment.source.port) > \(segment.destination.port)"
    guard !segment.payload.isEmpty else { return "\(names[Int(segment.kind.rawValue)]) \(ports)" }
    let start: [UInt8] = segment.payload.prefix(hidesPayload ? 0 : 48).map {
      (32..<127).contains($0) ? $0 : 46
    }
    return "\(segment.kind == .datagram ? "UDP" : "TCP") \(ports), \(segment.payload.count) bytes: "
      + (hidesPayload ? "(not shown)" : String(decoding: start, as: UTF8.self))
  }
}

extension Frame: ShapedMessage {
  /// The payload is opaque, so its size has to stand for its type; bare acknowledgements have none.
  var shape: UInt64? {
    let size: Int = (Int.bitWidth - segment.payload.count.leadingZeroBitCount + 1) / 2
    guard size > 0 || segment.kind == .syn else { return nil }
    return UInt64(min(segment.source.port, segment.destination.port)) << 8 | UInt64(size)
  }
}

extension Segment {
  var recipient: NodeID {
    guard let place = destination.node else { preconditionFailure("only nodes have a route") }
    return NodeID(place)
  }
}
