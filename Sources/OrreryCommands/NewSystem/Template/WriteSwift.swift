// Written by scripts/embed-example.

extension SystemTemplate {
  /// `Sources/own-system/Write.swift` of the example.
  static let writeSwift = File(
    path: "Sources/own-system/Write.swift",
    text: #"""
      import OrreryKit

      /// A change of one key, as it is replicated and as it lies in the journal.
      struct Write: Hashable, BinaryCodable, Visitable {
        let user: UserID, sequence: UInt64
        let key: UInt64, value: Int64?

        /// The change that a user asks for; nil for a read.
        init?(_ request: DatabaseRequest<NoToken>) {
          (user, sequence) = (request.user, request.sequence)
          switch request.action {
          case .write(let key, let value): (self.key, self.value) = (key, value)
          case .delete(let key): (self.key, value) = (key, nil)
          default: return nil
          }
        }

        init(from reader: inout ByteReader) throws(DecodingFailure) {
          user = UserID(try reader.readNumber())
          sequence = try reader.readNumber()
          key = try reader.readNumber()
          value = try reader.readOptional(Int64.self)
        }

        func visitFields(_ visitor: inout some FieldVisitor) {
          visitor.visit(user)
          visitor.visit(sequence)
          visitor.visit(key)
          visitor.visit(value)
        }
      }

      /// What servers tell each other: how much the backup has on disk, and from the primary what comes next.
      struct Progress: WireMessage {
        var durable: Int
        var next: [Write] = []

        var description: String {
          "\(durable) writes on disk" + (next.isEmpty ? "" : ", here are \(next.count) more")
        }

        func visitFields(_ visitor: inout some FieldVisitor) {
          visitor.visit(durable)
          visitor.visit(next)
        }
      }

      """#)
}
