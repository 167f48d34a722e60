import Determinism
import Histories

/// `lin-kv`: groups of twice as many workers as nodes share a key, and half of a full group only reads.
struct RegisterWorkload: Workload {
  private let workerCount: Int
  private var keys: RegisterKeys

  init(nodeCount: Int, workerCount: Int) {
    self.workerCount = workerCount
    keys = RegisterKeys(nodeCount: nodeCount, workerCount: workerCount)
  }

  func request(of worker: Int, by draw: Draw) -> Request {
    let (group, place) = worker.quotientAndRemainder(dividingBy: keys.groupSize)
    let isFull = (group + 1) * keys.groupSize <= workerCount
    let (old, new) = (draw.purpose(1).below(5), draw.purpose(2).below(5))
    return if isFull ? 2 * place < keys.groupSize : draw.happens(.percent(50)) {
      .register("read", of: keys[worker])
    } else if draw.purpose(3).below(3) == 0 {
      .register("write", of: keys[worker], with: [("value", .integer(new))])
    } else {
      .register("cas", of: keys[worker], with: [("from", .integer(old)), ("to", .integer(new))])
    }
  }

  func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    .result(request.isReadOnly ? try reply.field("value", as: "a value") { $0.value } : .none)
  }

  mutating func retire(_ worker: Int) { keys.retire(worker) }
}

/// The key of each group of workers.
struct RegisterKeys: Sendable {
  /// A group moves to a new key after so many unknown outcomes, each of which doubles the checker's work.
  private static let mostUnknown: Int = 10

  let groupSize: Int
  private var groups: [(key: Int64, unknown: Int)]
  private var nextKey: Int64

  init(nodeCount: Int, workerCount: Int) {
    groupSize = 2 * nodeCount
    nextKey = Int64((workerCount + groupSize - 1) / groupSize)
    groups = (0..<nextKey).map { ($0, 0) }
  }

  subscript(worker: Int) -> Value { .integer(groups[worker / groupSize].key) }

  mutating func retire(_ worker: Int) {
    let group: Int = worker / groupSize
    groups[group].unknown += 1
    guard groups[group].unknown == Self.mostUnknown else { return }
    groups[group] = (nextKey, 0)
    nextKey += 1
  }
}

extension Request {
  /// An operation on a register; without fields it is a read.
  static func register(
    _ function: String, of key: Value, with fields: [(key: String, value: JSON)] = []
  ) -> Request {
    let values: [Value] = fields.map(\.value.value)
    return Request(
      function: function, key: key,
      input: values.count == 2 ? .list(values) : values.first ?? .none,
      course: .message(.body(function, with: [("key", .scalar(key))] + fields)),
      isReadOnly: fields.isEmpty)
  }
}
