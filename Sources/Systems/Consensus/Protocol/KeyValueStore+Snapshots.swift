public import Determinism
import ProtocolKit
public import Workloads

extension ReplicatedApplication {
  /// The commands that a snapshot holds: the summary, or a write for each key of a key-value store.
  var snapshotCommands: [Command]? {
    guard let store = self as? KeyValueStore else { return summary }
    return store.values.map { KeyValueStore.Command.write(key: $0.key, value: $0.value) }
      as? [Command]
  }
}

extension KeyValueStore.Response: BinaryCodable {
  /// Reads the response that a snapshot keeps for a session.
  public init(from reader: inout ByteReader) throws(DecodingFailure) {
    switch try reader.readByte() {
    case 1: self = .written
    case 2: self = .value(try reader.readOptional(Int64.self))
    case 3: self = .mismatch
    default: throw reader.failure("a key-value response")
    }
  }
}
