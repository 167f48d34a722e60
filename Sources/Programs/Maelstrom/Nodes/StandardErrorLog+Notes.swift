import Determinism
import OrreryDrivers
import OrreryServers
import ProtocolKit
import Text

extension StandardErrorLog {
  /// What stands between the name of a node and a line in the notes of its events.
  static let label: String = " stderr at "

  /// The note by which a line appears beside its event.
  static func note(_ line: String, of node: NodeID, at time: Int64) -> Sentence {
    let numbers = Mentions.numbers(in: line.clipped(to: Packet.mostShown)).prefix(32)
    return Sentence(
      "\(node)\(label)\(Instant.start + Nanoseconds(time)): \(line)",
      about: [node.subject] + numbers.map { Subject("value", name: $0) })
  }
}
