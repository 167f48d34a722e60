/// The methods of AMQP 0-9-1 and of RabbitMQ's extensions, under the names that the specification uses.
enum AMQPSchema {
  /// Whether a method expects an answer, is one, or neither.
  enum Kind: Sendable {
    case request, reply, oneWay
  }

  /// How an argument is encoded.
  enum ArgumentType: Sendable {
    /// An unsigned number of 2, 4 or 8 bytes.
    case short, long, longLong
    case shortString
    /// A short string that names a queue, an exchange or a routing key.
    case address
    /// One byte of flags, which have these names from the lowest bit on.
    case flags([String])
  }

  /// One argument of a method, or several flags that share a byte.
  struct Argument: Sendable {
    /// The specification's name for the argument, which serves only the reader of the layout.
    let name: String
    let type: ArgumentType
    let display: FieldDisplay

    init(_ name: String, as type: ArgumentType, shown display: FieldDisplay = .hidden) {
      (self.name, self.type, self.display) = (name, type, display)
    }

    /// Creates a byte of flags, of which those that are set are shown.
    init(flags: [String]) { self.init("flags", as: .flags(flags), shown: .bare) }
  }

  /// A method with its arguments, up to the last one that is shown.
  struct Layout: Sendable {
    let name: String
    let id: ID
    let kind: Kind
    let arguments: [Argument]

    init(_ name: String, id: (Int, Int), is kind: Kind, with arguments: [Argument] = []) {
      (self.name, self.kind, self.arguments) = (name, kind, arguments)
      self.id = ID(classID: id.0, methodID: id.1)
    }
  }

  /// The two numbers by which a frame names its method.
  struct ID: Hashable, Sendable {
    let classID: Int
    let methodID: Int
  }
}
