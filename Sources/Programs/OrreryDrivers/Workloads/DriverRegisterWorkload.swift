import Determinism
import Histories

/// `lin-kv` for drivers: Maelstrom's requests, chosen so that a lost write or a stale read shows in the history.
///
/// Every written value is new, so no operation of unknown outcome can explain a wrong read. A key is left behind
/// after a few writes, and read again at the end. Until then it is mostly changed by `cas`, which cannot
/// cover up a wrong value.
struct DriverRegisterWorkload: Workload {
  /// The key to which a group of workers writes.
  private struct Target {
    let key: Int64
    /// The value that was last read or written.
    var value: Int64?
    var writes: Int = 0
    var unknown: Int = 0
  }

  private struct Group {
    var target: Target
    /// The key of the last write that was sent.
    var attempted: Int64
    /// The keys that are known to have had a value, the oldest first.
    var keys: [Int64] = []
  }

  /// Each unknown outcome on a key doubles the checker's work.
  private static let mostUnknown: Int = 8

  private let groupSize: Int
  private var groups: [Group]
  private var nextKey: Int64
  /// The keys of all groups.
  private var written: [Int64] = []
  /// For each worker, whether its last operation succeeded.
  private var isServed: [Bool]
  private var lastValue: Int64 = 0
  /// Whether `cas` is among the requests.
  private let compares: Bool

  init(nodeCount: Int, workerCount: Int, compares: Bool = true) {
    self.compares = compares
    groupSize = 2 * nodeCount
    nextKey = Int64((workerCount + groupSize - 1) / groupSize)
    groups = (0..<nextKey).map { Group(target: Target(key: $0), attempted: $0) }
    isServed = Array(repeating: true, count: workerCount)
  }

  /// It doubles with every 16 keys, so that a long run needs few more final reads than a short one.
  private var mostWrites: Int { 3 << min(written.count / 16, 32) }

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    let group: Group = groups[worker / groupSize]
    let wasServed: Bool = isServed[worker]
    isServed[worker] = false
    guard draw.happens(.percent(wasServed || group.keys.isEmpty ? 60 : 30)) else {
      return .register("read", of: .integer(keyToRead(in: group, by: draw)))
    }
    lastValue += 1
    groups[worker / groupSize].attempted = group.target.key
    let key: Value = .integer(group.target.key)
    guard compares, let old = group.target.value,
      draw.purpose(1).happens(.percent(wasServed ? 70 : 90))
    else { return .register("write", of: key, with: [("value", .integer(lastValue))]) }
    return .register("cas", of: key, with: [("from", .integer(old)), ("to", .integer(lastValue))])
  }

  /// A write under way shows a dirty read, the latest ones a stale read, and any a loss.
  private func keyToRead(in group: Group, by draw: Draw) -> Int64 {
    let depths: [Int] = [0, 0, 1, 1, 1, 1, 3, group.keys.count]
    let depth: Int = draw.purpose(2).element(of: depths) ?? 0
    return draw.purpose(3).element(of: Array(group.keys.suffix(depth))) ?? group.attempted
  }

  func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? {
    guard let key = written.dropLast(count).last else { return nil }
    return (.register("read", of: .integer(key)), .zero)
  }

  mutating func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    isServed[worker] = true
    guard !request.isReadOnly else {
      observe(reply["value"]?.integer, by: request, in: worker / groupSize)
      return .result(try reply.field("value", as: "a value") { $0.value })
    }
    if case .message(let body) = request.course {
      observe((body["to"] ?? body["value"])?.integer, by: request, in: worker / groupSize)
    }
    return .result(.none)
  }

  private mutating func observe(_ value: Int64?, by request: Request, in group: Int) {
    guard let value, case .integer(let key) = request.key else { return }
    if !written.contains(key) {
      written.append(key)
      groups[group].keys.append(key)
    }
    guard key == groups[group].target.key else { return }
    groups[group].target.value = value
    if !request.isReadOnly { groups[group].target.writes += 1 }
    if groups[group].target.writes >= mostWrites { leaveKey(of: group) }
  }

  mutating func retire(_ worker: Int) {
    let group: Int = worker / groupSize
    groups[group].target.unknown += 1
    if groups[group].target.unknown == Self.mostUnknown { leaveKey(of: group) }
  }

  private mutating func leaveKey(of group: Int) {
    groups[group].target = Target(key: nextKey)
    nextKey += 1
  }
}
