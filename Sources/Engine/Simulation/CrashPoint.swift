import ProtocolKit

/// A step of any protocol at which an aimed fault can strike, without a mark in its code.
///
/// Unlike marks, these are not counted: a run that aims at none of them pays one branch for each.
package enum CrashPoint: String, CaseIterable, Sendable {
  /// The handler appended to the journal, or asked for the sync of a file.
  case write = "journal-write"
  /// The handler learned that a sync of the journal or of a file has ended.
  case sync = "journal-sync"
  /// The handler sent a message.
  case send = "message-send"
}

extension Simulator {
  /// Lets the faults that are aimed at a step hit the node that has just taken it.
  @inline(__always)
  mutating func pass(_ point: CrashPoint, at node: NodeID) {
    if !aims.isEmpty { hit(node, reaching: point.rawValue) }
    if point == .write, isWatched { showWrite(at: node) }
  }
}
