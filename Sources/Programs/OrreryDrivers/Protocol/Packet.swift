package import Determinism
package import Histories
import ProtocolKit
import Simulation
import Text

/// A message of Maelstrom's protocol.
package struct Packet: WireMessage {
  /// The most characters of a body or a line that a log shows.
  package static let mostShown: Int = 1_000

  /// The names that the message bears; a node may forward one under the name of its first sender.
  package let source: String
  package let destination: String
  /// A JSON object.
  package let text: String

  package init(from source: String, to destination: String, body: JSON) {
    (self.source, self.destination, text) = (source, destination, body.line)
  }

  package var body: JSON {
    guard let body = try? JSON(parsing: text) else { preconditionFailure("a body is JSON") }
    return body
  }

  package var wireSize: Int { text.utf8.count + 32 }

  /// The line that a node reads; `number` tells the messages of a run apart.
  package func line(numbered number: Int) -> String {
    #"{"id":\#(number),"src":"\#(source)","dest":"\#(destination)","body":\#(text)}"#
  }

  package func visitFields(_ visitor: inout some FieldVisitor) {
    visitor.visit(source)
    visitor.visit(destination)
    visitor.visit(text)
  }

  /// The type, the client or service that takes part, and the other fields.
  package var description: String {
    let body = body
    var text: String = body["type"]?.string ?? "message"
    if !source.hasPrefix("n") { text += " (from \(source))" }
    if !destination.hasPrefix("n") { text += " (to \(destination))" }
    var separator: String = " "
    for (key, value) in body.members ?? [] where key != "type" {
      let bytes: [UInt8] = value.line.utf8.map { $0 == UInt8(ascii: "\"") ? UInt8(ascii: "'") : $0 }
      text += "\(separator)\(key) \(String(decoding: bytes, as: UTF8.self))"
      separator = ", "
    }
    return text.clipped(to: Self.mostShown)
  }
}

extension Packet: ShapedMessage {
  package var shape: UInt64? { Digest(of: Array((body["type"]?.string ?? "").utf8)).value }
}

extension JSON {
  /// The body of a message.
  package static func body(_ type: String, with fields: [(key: String, value: JSON)] = []) -> JSON {
    .object([("type", .text(type))] + fields)
  }

  /// The same object with one more member.
  package func adding(_ key: String, value: JSON) -> JSON {
    .object((members ?? []) + [(key, value)])
  }
}
