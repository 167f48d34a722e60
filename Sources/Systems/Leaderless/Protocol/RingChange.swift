import Determinism
import ProtocolKit

/// How far a server is with a change of the ring: servers that join, leave or replace each other.
///
/// Neighbouring stages can stand side by side, because every read quorum of one meets every write quorum
/// of the other. So a stage begins when no server works in the one before the last any more.
enum RingStage: UInt64, Hashable, Comparable, Sendable, CaseIterable {
  /// Nothing has changed.
  case old
  /// Writes need quorums of both rings; reads ask the old one.
  case writingBoth
  /// The same, while replicas hand their keys over to new ones.
  case handingOver
  /// Writes need quorums of both rings; reads ask the new one.
  case readingNew
  /// The old ring is forgotten.
  case new

  static func < (left: RingStage, right: RingStage) -> Bool { left.rawValue < right.rawValue }

  /// The stage behind this one; none behind the last.
  var next: RingStage? { RingStage(rawValue: rawValue + 1) }
}

/// The rings before and after a change; the same if there is none.
struct RingPlan: Sendable {
  let old: Ring
  let new: Ring

  /// The replicas that reads ask, and among which versions are made.
  func readers(of key: UInt64, at stage: RingStage) -> [NodeID] {
    (stage < .readingNew ? old : new).replicas(of: key)
  }

  /// Whether a server is a replica of a key before or after the change.
  func isReplica(_ node: NodeID, of key: UInt64) -> Bool {
    old.replicas(of: key).contains(node) || new.replicas(of: key).contains(node)
  }

  /// The groups of replicas each of which must give a write its quorum.
  func writers(of key: UInt64, at stage: RingStage) -> [[NodeID]] {
    switch stage {
    case .old: [old.replicas(of: key)]
    case .writingBoth, .handingOver, .readingNew: [old.replicas(of: key), new.replicas(of: key)]
    case .new: [new.replicas(of: key)]
    }
  }

  /// All replicas that a write goes to.
  func replicas(of key: UInt64, at stage: RingStage) -> [NodeID] {
    if stage == .old { return old.replicas(of: key) }
    return writers(of: key, at: stage).joined().reduce(into: []) { replicas, node in
      if !replicas.contains(node) { replicas.append(node) }
    }
  }

  /// The servers that can keep a key for a replica that does not answer.
  func standIns(of key: UInt64, at stage: RingStage) -> [NodeID] {
    let replicas = replicas(of: key, at: stage)
    return (stage < .readingNew ? old : new).standIns(of: key).filter { !replicas.contains($0) }
  }
}
