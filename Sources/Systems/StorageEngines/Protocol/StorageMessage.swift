import Determinism
import ProtocolKit

/// What a client asks of the server.
enum StorageCommand: Hashable, Sendable, CustomStringConvertible {
  case write([StorageMutation])
  case get(UInt64)
  case scan(ClosedRange<UInt64>)

  var description: String {
    switch self {
    case .write(let batch):
      batch.map { entry in
        entry.value.map { "put \(entry.key) = \(TaggedValue.words($0))" } ?? "delete \(entry.key)"
      }.joined(separator: ", ")
    case .get(let key): "get \(key)"
    case .scan(let range): "scan \(range.lowerBound) to \(range.upperBound)"
    }
  }
}

/// What the server answers.
enum StorageAnswer: Hashable, Sendable {
  case written
  case rows([StorageRow])
  /// The engine has stopped.
  case unavailable
}

/// What the server tells rules.
enum StorageDeed: Sendable {
  /// Recovery has succeeded, with this result.
  indirect case opened(StorageEngine)
  /// The command of this step's request has taken effect, or has read.
  case executed
  case failed(StorageFailure)
}

/// What clients and the server send each other.
enum StorageMessage: WireMessage {
  typealias Observation = StorageDeed

  case request(RequestID, StorageCommand)
  case reply(RequestID, StorageAnswer)

  func visitFields(_ visitor: inout some FieldVisitor) {
    switch self {
    case .request(let id, let command):
      visitor.visit(case: 1, id)
      switch command {
      case .write(let batch):
        visitor.visit(case: 1, batch.count)
        for entry in batch { Self.visit(entry.key, entry.value, &visitor) }
      case .get(let key): visitor.visit(case: 2, key)
      case .scan(let range): visitor.visit(case: 3, range.lowerBound, range.upperBound)
      }
    case .reply(let id, let answer):
      visitor.visit(case: answer == .written ? 2 : answer == .unavailable ? 3 : 4)
      visitor.visit(id)
      guard case .rows(let rows) = answer else { return }
      visitor.visit(rows.count)
      for row in rows { Self.visit(row.key, row.value, &visitor) }
    }
  }

  private static func visit(_ key: UInt64, _ value: [UInt8]?, _ visitor: inout some FieldVisitor) {
    visitor.visit(key)
    visitor.visit(value.map { $0.count + 1 } ?? 0)
    for byte in value ?? [] { visitor.visit(UInt64(byte)) }
  }

  var description: String {
    switch self {
    case .request(_, let command): command.description
    case .reply(_, .written): "written"
    case .reply(_, .unavailable): "unavailable: the engine has stopped"
    case .reply(_, .rows(let rows)):
      rows.isEmpty
        ? "no rows"
        : rows.map { "\($0.key) = \(TaggedValue.words($0.value))" }.joined(separator: ", ")
    }
  }
}

/// The values that clients write: a number, and filler that follows from it, so that damage shows.
enum TaggedValue {
  static func make(_ tag: UInt32, size: Int) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(size)
    bytes.append(word: tag)
    for place in 4..<max(4, size) { bytes.append(filler(tag, at: place)) }
    return bytes
  }

  /// Nil for bytes that no client wrote.
  static func tag(of bytes: [UInt8]) -> UInt32? {
    guard bytes.count >= 4 else { return nil }
    let tag = bytes.word(at: 0)
    return (4..<bytes.count).allSatisfy { bytes[$0] == filler(tag, at: $0) } ? tag : nil
  }

  static func words(_ bytes: [UInt8]?) -> String {
    guard let bytes else { return "nil" }
    return tag(of: bytes).map { "\($0)" } ?? "\(bytes.count, of: "garbled byte")"
  }

  private static func filler(_ tag: UInt32, at place: Int) -> UInt8 {
    UInt8(truncatingIfNeeded: Int(tag) &+ place) | 0x80
  }
}
