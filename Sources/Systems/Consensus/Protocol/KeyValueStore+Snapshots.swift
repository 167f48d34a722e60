public import Determinism
public import Workloads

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
