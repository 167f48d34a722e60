import OrreryUserFiles
import Text

/// One entry of Kafka's `listeners` or `advertised.listeners`, such as `PLAINTEXT://kafka:9092`.
struct KafkaListener: CustomStringConvertible {
  let name: String
  /// Empty for all interfaces, or in an advertised listener for the machine's own name.
  var host: String
  var port: UInt16

  var description: String { "\(name)://\(host):\(port)" }
  var isOnLoopback: Bool { ["localhost", "127.0.0.1"].contains(host) }

  /// Reads a list with commas; nil if an entry is malformed.
  static func all(in list: String) -> [KafkaListener]? {
    var all: [KafkaListener] = []
    for entry in list.split(separator: ",").map(\.withoutBlanks) where !entry.isEmpty {
      guard let match = entry.wholeMatch(of: #/([\w-]+)://(.*):(\d+)/#), let port = UInt16(match.3)
      else { return nil }
      all.append(KafkaListener(name: match.1.uppercased(), host: String(match.2), port: port))
    }
    return all
  }
}

extension [KafkaListener] {
  /// The list as Kafka's settings spell it.
  var text: String { map(\.description).joined(separator: ",") }
}
