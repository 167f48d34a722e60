import Foundation

/// A value with the timestamp that orders it: a counter, and its writer to break ties.
struct Version: Codable, Sendable {
  var counter = 0
  var writer = 0
  var value: Int?

  func isOlder(than other: Version) -> Bool { (counter, writer) < (other.counter, other.writer) }
}

/// A request, which stores its version if it has one, or the answer with the replica's version.
struct Message: Codable, Sendable {
  static let port = 7

  let request: Int
  let version: Version?
}

extension Encodable {
  func encoded() throws -> [UInt8] {
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    return [UInt8](try encoder.encode(self))
  }
}

extension Decodable {
  init(decoding bytes: some Sequence<UInt8>) throws {
    self = try JSONDecoder().decode(Self.self, from: Data(bytes))
  }
}
