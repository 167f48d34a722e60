package import Determinism
package import Histories

/// An operation as a client is about to perform it.
package struct Request: Sendable {
  /// What becomes of it.
  package enum Course: Sendable {
    /// A message with this body asks the client's node.
    case message(JSON)
    /// It ends at once, without a message.
    case local(Completion)
  }

  package let function: String
  package var key: Value = .none
  package var input: Value = .none
  package var course: Course
  /// Whether it changes nothing, so that any error is a definite failure.
  package var isReadOnly: Bool = false
  /// What it returns once a second message has been answered too.
  package var pendingResult: Value?
}

/// What a client makes of a reply that is no error.
package enum Interpretation {
  case result(Value)
  /// The operation goes on as this request.
  case next(Request)
}

/// A reply lacks a field, has it in another form, or says what the history has no room to show wrong.
package struct MalformedReply: Error {
  /// What the reply should have had, such as `an integer in value`.
  package let expectation: String
  /// The name and the reason, if it is well-formed and breaks the property `log`.
  package var anomaly: (name: String, reason: String)?
}

/// What the clients of one of Maelstrom's workloads ask, and how they read the replies.
///
/// Workers are counted from zero; each is bound to one node, and has one operation open at most.
package protocol Workload: Sendable {
  mutating func request(of worker: Int, by draw: Draw) -> Request

  /// The next of the operations after recovery, and how long to wait before it; nil after the last.
  mutating func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)?

  mutating func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation

  /// Learns that the outcome of a worker's operation is unknown; the worker goes on as a new process.
  mutating func retire(_ worker: Int)
}

extension Workload {
  func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? { nil }

  func retire(_ worker: Int) {}
}

extension JSON {
  /// A member of a reply, read in some way.
  package func field<Result>(
    _ key: String, as form: String, read: (JSON) -> Result?
  ) throws(MalformedReply) -> Result {
    guard let result = self[key].flatMap(read) else {
      throw MalformedReply(expectation: "\(form) in \(key)")
    }
    return result
  }

  /// The elements of a list; Go writes an empty one as `null`.
  package var elements: [JSON]? {
    switch self {
    case .list(let elements): elements
    case .scalar(.none): []
    case .scalar, .object: nil
    }
  }
}

/// The keys that transactions and logs work on: few are hot, and each is retired after some writes.
struct KeyPool: Sendable {
  private(set) var active: [Int64]
  private var writes: [Int64]
  private var nextKey: Int64
  private let mostWrites: Int64
  private let weights: [UInt64]

  init(_ options: WorkloadOptions) {
    active = (0..<Int64(options.keyCount)).map(\.self)
    writes = active.map { _ in 0 }
    (nextKey, mostWrites) = (Int64(options.keyCount), Int64(options.maxWritesPerKey))
    // Each key is twice as likely as the one before it.
    weights = active.indices.map { 1 << max(0, $0 - max(0, options.keyCount - 32)) }
  }

  func keyToRead(by draw: Draw) -> Int64 { active[draw.weighted(weights) ?? 0] }

  /// A key, and a value that it has not had.
  mutating func write(by draw: Draw) -> (key: Int64, value: Int64) {
    let place = draw.weighted(weights) ?? 0
    if writes[place] == mostWrites {
      (active[place], writes[place]) = (nextKey, 0)
      nextKey += 1
    }
    writes[place] += 1
    return (active[place], writes[place])
  }
}
