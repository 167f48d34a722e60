import Consensus
import Determinism
import ProtocolKit

/// How keys map to slots, and slots to groups.
enum Partitioning: String, CaseIterable, Sendable {
  case range, hash
  case consistentHash = "consistent-hash"
  case hashModulo = "hash-modulo"
}

/// Who finds the group of a key.
enum Routing: String, CaseIterable, Sendable {
  case client, router, forwarding
}

/// How the secondary index is partitioned: like the rows, or by term.
enum IndexKind: String, CaseIterable, Sendable {
  case local, global
}

/// Where rows and index entries belong; the same for all nodes and for the whole run.
///
/// A stored key is `salt * keys + key`, so the salt is its prefix.
struct Layout: Hashable, Sendable {
  var partitioning: Partitioning = .hash
  var index: IndexKind = .local
  var keys: Int = 8
  var salts: Int = 1
  var terms: Int = 3

  static func hash(_ number: Int, _ domain: UInt64) -> UInt64 {
    var digest = Digest()
    digest.absorb(domain)
    digest.absorb(UInt64(number))
    return digest.value &* 0x9E37_79B9_7F4A_7C15
  }

  static func slot(ofHash hash: UInt64) -> Int { Int(hash >> 56) }

  func slot(ofKey key: Int) -> Int {
    partitioning == .range
      ? key * SlotSet.capacity / (keys * salts) : Self.slot(ofHash: Self.hash(key, 1))
  }

  func slot(ofTerm term: Int) -> Int {
    partitioning == .range ? term * SlotSet.capacity / terms : Self.slot(ofHash: Self.hash(term, 2))
  }

  /// The indexed attribute of a value.
  func term(of value: Int) -> Int { value % terms }

  /// The slots that can hold what a selector asks for.
  func slots(for selector: Selector) -> SlotSet {
    switch selector {
    case .key(let key): return SlotSet(slot(ofKey: key))
    case .term(let term): return index == .global ? SlotSet(slot(ofTerm: term)) : .all
    case .keys(let first, let last):
      guard partitioning == .range || first == last else { return .all }
      return (0..<salts).reduce(SlotSet()) {
        $0 | SlotSet(slot(ofKey: $1 * keys + first)..<slot(ofKey: $1 * keys + last) + 1)
      }
    }
  }
}

/// A step of the script: groups that join and leave the map.
struct ScriptedChange: Sendable {
  let time: LocalTime
  let add: [Int]
  let remove: [Int]
}

/// What every node is told.
struct ShardingConfiguration: Sendable {
  let placement: Membership
  let groups: [Membership]
  let routers: [NodeID]
  let clients: Membership
  var workload: ShardedWorkload
  /// Timeouts and snapshots of all Raft groups.
  var raft: RaftConfiguration
  var layout: Layout = Layout()
  var routing: Routing = .client
  /// How many groups the first map has; nil for all.
  var initialGroups: Int?
  var partitions: Int = 12
  var virtualNodes: Int = 8
  /// A range splits when more of its slots than this hold rows.
  var splitSize: Int = 4
  /// The mean interval at which a random group joins or leaves; zero for never.
  var rebalanceInterval: Nanoseconds = .zero
  /// How many maps the placement service may be ahead of the slowest group.
  var maxPendingMaps: Int = 3
  var reportInterval: Nanoseconds = .milliseconds(30)
  var callTimeout: Nanoseconds = .milliseconds(50)
  /// How long a router pauses before it repeats a refused call.
  var backoff: ClosedRange<Nanoseconds> = Nanoseconds.milliseconds(2)...Nanoseconds.milliseconds(20)
  var script: [ScriptedChange] = []
  var chaosEnd: LocalTime = LocalTime(nanoseconds: 0)
  /// When writes and splits stop, so that indexes and migrations can settle.
  var changesEnd: LocalTime = LocalTime(nanoseconds: 0)
  var defects: ShardingDefects = []

  func raft(of members: Membership) -> RaftConfiguration {
    var result = raft
    result.members = members
    return result
  }

  func group(of node: NodeID) -> Int? { groups.firstIndex { $0.nodes.contains(node) } }
}

extension Subject {
  /// A shard group under the name that scenarios use.
  static func group(_ number: Int) -> Subject { Subject("group", name: "shard/\(number + 1)") }
  static func key(_ key: Int) -> Subject { Subject("key", name: "k\(key)") }
  static func map(_ epoch: Int) -> Subject { Subject("map", name: "map \(epoch)") }
}
