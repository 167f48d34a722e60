import Determinism
import Histories
import OrreryDrivers

/// Values by the canonical text of their keys.
typealias KeyValueState = SortedMap<String, JSON>

/// A request to one of the key-value services; keys and values are any JSON.
struct KeyValueRequest {
  private let body: JSON
  private let type: String
  let key: String

  /// Nil for anything but `read`, `write` and `cas`.
  init?(_ body: JSON) {
    guard let type = body["type"]?.string, ["read", "write", "cas"].contains(type) else {
      return nil
    }
    (self.body, self.type, key) = (body, type, (body["key"] ?? .null).canonical)
  }

  /// The reply, and the value to store, when the key has some value.
  func outcome(on current: JSON?, mayCreate: Bool = true) -> (reply: JSON, written: JSON?) {
    guard type != "write" else { return (.body("write_ok"), body["value"] ?? .null) }
    let swap = (JSON.body("cas_ok"), body["to"] ?? .null)
    guard let current else {
      let creates = type == "cas" && body["create_if_not_exists"]?.value == .boolean(true)
      return creates && mayCreate
        ? swap : (ErrorCode.keyDoesNotExist.body("key does not exist"), nil)
    }
    guard type == "cas" else { return (.body("read_ok", with: [("value", current)]), nil) }
    let expected = body["from"] ?? .null
    let text = "current value \(current.line) is not \(expected.line)"
    return current.canonical == expected.canonical
      ? swap : (ErrorCode.preconditionFailed.body(text), nil)
  }

  func apply(to state: inout KeyValueState) -> JSON {
    let (reply, written) = outcome(on: state[key])
    if let written { state[key] = written }
    return reply
  }
}

/// `seq-kv`: a request that changes nothing may see any state since the last that its client saw.
struct SequentialStore: Sendable {
  private static let keptStates: Int = 32

  /// The latest states, oldest first.
  private var states: [KeyValueState] = [KeyValueState()]
  private var latest: Int = 0
  private var seen: SortedMap<String, Int> = SortedMap()
  /// By how many writes the last answer was behind, and what it missed; nil if that made no difference.
  private(set) var staleness: (writes: Int, current: JSON?)?

  mutating func answer(_ request: KeyValueRequest, of client: String, by draw: Draw) -> JSON {
    staleness = nil
    let mostBehind = min(latest - (seen[client] ?? 0), states.count - 1)
    let behind = Int(draw.below(UInt64(mostBehind + 1)))
    let old = states[states.count - 1 - behind][request.key]
    let (reply, written) = request.outcome(on: old)
    if written == nil || written?.canonical == old?.canonical {
      let current: JSON? = states[states.count - 1][request.key]
      if current?.canonical != old?.canonical { staleness = (behind, current) }
      seen[client] = latest - behind
      return reply
    }
    var state = states[states.count - 1]
    defer {
      states = states.suffix(Self.keptStates - 1) + [state]
      latest += 1
      seen[client] = latest
    }
    return request.apply(to: &state)
  }
}

/// `lww-kv`: two replicas with Lamport clocks; each request reaches either, and they sync now and then.
struct LastWriteWinsStore: Sendable {
  private struct Version {
    /// The Lamport time, with the replica to break ties.
    let stamp: Int
    let value: JSON
  }

  private struct Replica {
    var clock: Int = 0
    var versions: SortedMap<String, Version> = SortedMap()
    /// The writes that the other replica has not got yet.
    var unsent: [(key: String, version: Version)] = []
  }

  private var replicas: [Replica] = [Replica(), Replica()]

  mutating func answer(_ request: KeyValueRequest, by draw: Draw) -> JSON {
    if draw.purpose(1).happens(.percent(50)) { sync(from: Int(draw.purpose(2).below(2))) }
    let place = Int(draw.purpose(3).below(2))
    let (reply, written) = request.outcome(
      on: replicas[place].versions[request.key]?.value, mayCreate: false)
    guard let written else { return reply }
    replicas[place].clock += 1
    let version = Version(stamp: replicas[place].clock * 2 + place, value: written)
    replicas[place].versions[request.key] = version
    replicas[place].unsent.append((request.key, version))
    return reply
  }

  private mutating func sync(from source: Int) {
    let target = 1 - source
    for (key, version) in replicas[source].unsent
    where version.stamp > replicas[target].versions[key]?.stamp ?? 0 {
      replicas[target].versions[key] = version
    }
    replicas[source].unsent = []
    replicas[target].clock = max(replicas[target].clock, replicas[source].clock)
  }
}

extension JSON {
  /// A text in ASCII that two values share exactly if they are equal once parsed, as Maelstrom compares them.
  fileprivate var canonical: String {
    switch self {
    case .scalar(.text(let text)):
      "\"" + text.unicodeScalars.map { $0.escaped(asASCII: true) }.joined() + "\""
    case .scalar(.number(let digits)) where digits.contains(where: ".eE".contains):
      Self.canonical(decimal: digits)
    case .scalar: line
    case .list(let elements): "[" + elements.map(\.canonical).joined(separator: ",") + "]"
    case .object(let members):
      "{"
        + members.map { "\(JSON.text($0).canonical):\($1.canonical)" }.sorted().joined(
          separator: ",") + "}"
    }
  }

  /// A number with a fraction or an exponent, as its digits without outer zeros and a power of ten.
  private static func canonical(decimal: String) -> String {
    let parts: [Substring] = decimal.split { $0 == "e" || $0 == "E" }
    let fraction: Int = parts[0].drop { $0 != "." }.dropFirst().count
    let digits: Substring = parts[0].filter(\.isNumber).drop { $0 == "0" }
    let zeros: Int = digits.reversed().prefix { $0 == "0" }.count
    guard let exponent = parts.count > 1 ? Int32(parts[1]) : 0 else { return decimal }
    guard !digits.isEmpty else { return "0e0" }
    return
      "\(decimal.prefix { $0 == "-" })\(digits.dropLast(zeros))e\(Int(exponent) - fraction + zeros)"
  }
}
