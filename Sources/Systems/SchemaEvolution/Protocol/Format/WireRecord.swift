import Determinism

/// The registry's number for a schema, which is the same in every subject.
struct SchemaID: MemberwiseNumber, CustomStringConvertible {
  let number: UInt64

  var description: String { "\(number)" }
}

/// A record's bytes, parsed without a schema.
///
/// They are a zero byte, the schema ID in four bytes, big-endian, and then each field as a varint key of tag and
/// wire type followed by its payload.
struct WireRecord: Sendable {
  /// A value whose type is not known yet.
  enum Payload: Hashable, Sendable {
    case varint(UInt64)
    case lengthDelimited(String)
  }

  let schema: SchemaID
  var payloads: SortedMap<UInt64, Payload> = SortedMap()
}

extension WireRecord {
  private static let magic: UInt8 = 0
  private static let varintType: UInt64 = 0
  private static let lengthDelimitedType: UInt64 = 2

  init(bytes: [UInt8]) throws(DecodingFailure) {
    var reader = ByteReader(bytes)
    guard try reader.readByte() == Self.magic else { throw reader.failure("the magic byte") }
    var id: UInt64 = 0
    for _ in 0..<4 { id = id << 8 | UInt64(try reader.readByte()) }
    self.init(schema: SchemaID(id))
    while !reader.isAtEnd {
      let key = try reader.readNumber()
      switch key & 7 {
      case Self.varintType: payloads[key >> 3] = .varint(try reader.readNumber())
      case Self.lengthDelimitedType: payloads[key >> 3] = .lengthDelimited(try reader.readText())
      default: throw reader.failure("wire type 0 or 2")
      }
    }
  }

  var bytes: [UInt8] {
    var writer = ByteWriter()
    writer.write(byte: Self.magic)
    for shift in stride(from: 24, through: 0, by: -8) {
      writer.write(byte: UInt8(truncatingIfNeeded: schema.number >> shift))
    }
    for (tag, payload) in payloads {
      switch payload {
      case .varint(let number):
        writer.write(tag << 3 | Self.varintType)
        writer.write(number)
      case .lengthDelimited(let text):
        writer.write(tag << 3 | Self.lengthDelimitedType)
        writer.write(text)
      }
    }
    return writer.bytes
  }
}
