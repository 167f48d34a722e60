/// The shared volumes of a run, with their file locks and the effects of NFS that no program was told about.
package struct CapturedVolumes {
  package enum Kind: Equatable, Sendable {
    case lock
    /// A node has lost a lock, because its lease had expired when another node asked for that lock.
    case lostLock
    /// A node's cache has said that an existing name is missing, or has given an older version of a file.
    case staleName, staleFile
  }

  package typealias Event = (kind: Kind, node: Int, file: String, moment: Moment)

  /// The paths of the volumes, as the file names in `CapturedDisk` spell them.
  package var paths: Set<String> = []
  package fileprivate(set) var events: [Event] = []

  package func has(_ file: String) -> Bool { paths.contains { file.hasPrefix($0 + "/") } }
}

extension RunCapture {
  package func note(_ kind: CapturedVolumes.Kind, of file: String, on node: Int) {
    if let moment = stamp(keeping: 0) { volumes.events.append((kind, node, file, moment)) }
  }
}
