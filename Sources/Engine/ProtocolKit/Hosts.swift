/// The operating systems of a world of real servers; faults reach their processes and files through this.
///
/// The machine of a node is its kernel. So it outlives a crash of the node's programs, closes their connections
/// and refuses new ones; only a power loss takes it down. After a change the world fires its timer zero.
package protocol Hosts: AnyObject, Sendable {
  /// Kills the programs of a node.
  func stopPrograms(of node: NodeID)
  /// Lets them start again, as some release; false if they run, or never will.
  func startPrograms(of node: NodeID, release: Int) -> Bool
  /// Kills the node, and takes from its files what was not synced.
  func losePower(of node: NodeID, seed: UInt64, tears: Bool) -> HostLoss
  /// Puts back the files with which the node began.
  func wipe(_ node: NodeID)
  /// Says which faults the disk of a node has from now on, by their indices in the plan.
  ///
  /// `failureDropsPages` is nil while syncs succeed.
  func setDisk(of node: NodeID, fullBy: [Int], failingBy: [Int], failureDropsPages: Bool?)
  /// Turns one bit over; returns the name of its file, or nil if there is no data.
  func flipBit(of node: NodeID, at place: UInt64) -> String?
  /// How many calls have failed with ENOSPC and with EIO since this was asked last.
  func takeDiskErrors(of node: NodeID) -> (full: Int, failed: Int)
  /// The marks of the handler that has just ended; programs name them, so they are no static strings.
  func takeMarks() -> [String]
  /// For each line logged and each assertion reached since this was asked last, a hash of its constant words.
  func takeLogShapes() -> [UInt64]
}

/// What a power loss destroyed.
package struct HostLoss: Sendable {
  /// One clause for each file or name.
  package let items: [String]
  package let isTorn: Bool

  package init(items: [String], isTorn: Bool) {
    (self.items, self.isTorn) = (items, isTorn)
  }
}
