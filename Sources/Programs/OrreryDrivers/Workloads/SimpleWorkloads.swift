import Determinism
import Histories

/// `echo`.
struct EchoWorkload: Workload {
  func request(of worker: Int, by draw: Draw) -> Request {
    let text = "Please echo \(draw.below(128))"
    return Request(
      function: "echo", input: .text(text),
      course: .message(.body("echo", with: [("echo", .text(text))])))
  }

  func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    .result(try reply.field("echo", as: "a value") { $0.value })
  }
}

/// `unique-ids`.
struct UniqueIDWorkload: Workload {
  func request(of worker: Int, by draw: Draw) -> Request {
    Request(function: "generate", course: .message(.body("generate")))
  }

  func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    .result(try reply.field("id", as: "a value") { $0.value })
  }
}

/// `broadcast` and `g-set`, which differ in their words alone.
struct SetWorkload: Workload {
  static let broadcast: SetWorkload = SetWorkload(
    function: "broadcast", elementField: "message", readField: "messages")
  static let growOnly: SetWorkload = SetWorkload(
    function: "add", elementField: "element", readField: "value")
  /// A read costs as much as the set is large, so drivers read seldom.
  static let watched: SetWorkload = SetWorkload(
    function: "add", elementField: "element", readField: "value", adds: .percent(90),
    keepsRepeats: true)

  let function: String
  let elementField: String
  let readField: String
  var adds: Ratio = .percent(50)
  /// Whether a read is a sequence, in which an element may come twice.
  var keepsRepeats: Bool = false
  var next: Int64 = 0

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    guard draw.happens(adds) else { return .read }
    defer { next += 1 }
    return Request(
      function: function, input: .integer(next),
      course: .message(.body(function, with: [(elementField, .integer(next))])))
  }

  func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? {
    count == 0 ? (.read, .zero) : nil
  }

  func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    guard request.isReadOnly else { return .result(.none) }
    let elements: [Value] = try reply.field(readField, as: "a list", read: \.elements).map(\.value)
    guard !keepsRepeats else { return .result(.list(elements)) }
    // Maelstrom takes the list as a set, so an element may be in it twice.
    var distinct = Numbering<Value>()
    for element in elements { _ = distinct.number(of: element) }
    return .result(.list(Array(distinct.elements)))
  }
}

/// `g-counter` and `pn-counter`.
struct CounterWorkload: Workload {
  let deltas: Range<Int64>

  func request(of worker: Int, by draw: Draw) -> Request {
    // Maelstrom's g-counter drops the negative half of pn-counter's additions.
    guard draw.below(UInt64(10 + deltas.count)) >= 10 else { return .read }
    let delta = deltas.lowerBound + Int64(draw.purpose(1).below(UInt64(deltas.count)))
    return Request(
      function: "add", input: .integer(delta),
      course: .message(.body("add", with: [("delta", .integer(delta))])))
  }

  func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? {
    count == 0 ? (.finalRead, .zero) : nil
  }

  func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    guard request.isReadOnly else { return .result(.none) }
    return .result(.integer(try reply.field("value", as: "an integer") { $0.integer }))
  }
}

extension Request {
  /// The input by which a judge knows the reads after recovery.
  static let finalMark: Value = .keyword("final")

  static var finalRead: Request {
    var request: Request = .read
    request.input = finalMark
    return request
  }

  static var read: Request {
    Request(function: "read", course: .message(.body("read")), isReadOnly: true)
  }
}
