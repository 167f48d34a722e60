/// The shared volumes of a run, and what NFS has done there that no program was told.
package struct CapturedVolumes {
  package enum Kind: Equatable, Sendable {
    case lock
    /// Its lease has expired, and another node has asked for the lock.
    case lostLock
    /// Its cache says that a name is missing which exists, or gives an older version of a file.
    case staleName, staleFile
  }

  package typealias Event = (kind: Kind, node: Int, file: String, moment: Moment)

  /// The paths by which the captured disks name them.
  package var paths: Set<String> = []
  package fileprivate(set) var events: [Event] = []

  package func has(_ file: String) -> Bool { paths.contains { file.hasPrefix($0 + "/") } }
}

extension RunCapture {
  package func note(_ kind: CapturedVolumes.Kind, of file: String, on node: Int) {
    if let moment = stamp(keeping: 0) { volumes.events.append((kind, node, file, moment)) }
  }
}
