import Determinism
import Histories

/// `lin-kv`: groups of twice as many workers as nodes share a key, and half of a full group only reads.
struct RegisterWorkload: Workload {
  /// A group moves to a new key after so many unknown outcomes, each of which doubles the checker's work.
  private static let mostUnknown: Int = 10

  private let nodeCount: Int
  private let workerCount: Int
  private var groups: [(key: Int64, unknown: Int)]
  private var nextKey: Int64

  init(nodeCount: Int, workerCount: Int) {
    (self.nodeCount, self.workerCount) = (nodeCount, workerCount)
    nextKey = Int64((workerCount + 2 * nodeCount - 1) / (2 * nodeCount))
    groups = (0..<nextKey).map { ($0, 0) }
  }

  func request(of worker: Int, by draw: Draw) -> Request {
    let (group, place) = worker.quotientAndRemainder(dividingBy: 2 * nodeCount)
    let isFull = (group + 1) * 2 * nodeCount <= workerCount
    let key = Value.integer(groups[group].key)
    let (old, new) = (draw.purpose(1).below(5), draw.purpose(2).below(5))
    let (function, fields): (String, [(key: String, value: JSON)]) =
      if isFull ? place < nodeCount : draw.happens(.percent(50)) {
        ("read", [])
      } else if draw.purpose(3).below(3) == 0 {
        ("write", [("value", .integer(new))])
      } else {
        ("cas", [("from", .integer(old)), ("to", .integer(new))])
      }
    let values = fields.map(\.value.value)
    return Request(
      function: function, key: key,
      input: values.count == 2 ? .list(values) : values.first ?? .none,
      course: .message(.body(function, with: [("key", .scalar(key))] + fields)),
      isReadOnly: fields.isEmpty)
  }

  func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    .result(request.isReadOnly ? try reply.field("value", as: "a value") { $0.value } : .none)
  }

  mutating func retire(_ worker: Int) {
    let group = worker / (2 * nodeCount)
    groups[group].unknown += 1
    guard groups[group].unknown == Self.mostUnknown else { return }
    groups[group] = (nextKey, 0)
    nextKey += 1
  }
}
