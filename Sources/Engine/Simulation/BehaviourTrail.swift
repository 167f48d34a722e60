import Determinism
import ProtocolKit

/// What a run did in which order, in outline: an abstract of its events by which runs can be compared.
///
/// A *behaviour* is a pair of things that followed each other, marks of the protocol or faults, with
/// whether they happened to the same node. Repetitions of the last thing do not count.
public struct BehaviourTrail: Sendable {
  /// Behaviours are numbers below two to this power; few of them fall together.
  private static let bits: UInt64 = 20

  /// The behaviours that occurred, each once, in ascending order.
  public private(set) var behaviours: [UInt32] = []
  private var last: (name: UInt64, node: NodeID) = (0, NodeID(0))

  /// Takes in that something happened at a node.
  mutating func note(_ name: String, at node: NodeID) {
    var digest = Digest()
    digest.absorb(name)
    let isSameNode = node == last.node
    guard digest.value != last.name || !isSameNode else { return }
    defer { last = (digest.value, node) }
    var pair = digest
    pair.absorb(last.name, isSameNode ? 1 : 0)
    let behaviour = UInt32(pair.value & (1 << Self.bits - 1))
    let place = behaviours.firstIndex { $0 >= behaviour } ?? behaviours.count
    guard place == behaviours.count || behaviours[place] != behaviour else { return }
    behaviours.insert(behaviour, at: place)
  }
}
