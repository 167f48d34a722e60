import OrreryLinux
import OrreryTCP

/// What a node has besides its directory; all paths are absolute.
package struct NodeLayout: Hashable, Sendable {
  /// A file or folder of the scenario's folder, and where the node finds its copy.
  package struct Placement: Hashable, Sendable {
    package let path: String
    package let source: String
    /// What the file holds, if it has no source.
    package var content: String?

    package init(path: String, source: String, content: String? = nil) {
      (self.path, self.source, self.content) = (path, source, content)
    }

    func source(in folder: String) -> String {
      source.hasPrefix("/") ? source : "\(folder)/\(source)"
    }
  }

  /// Where a node has a volume that others may have too.
  package struct Mount: Hashable, Sendable {
    package let volume: String
    package var path: String

    package init(of volume: String, at path: String) { (self.volume, self.path) = (volume, path) }
  }

  /// A port of its loopback interface that leads to another node, as one that Docker has published.
  package struct Forward: Hashable, Sendable {
    let port: UInt16
    let target: Endpoint

    package init(from local: UInt16, toNode node: Int, port: UInt16) {
      (self.port, target) = (local, Endpoint(address: Endpoint.address(ofNode: node), port: port))
    }
  }

  /// The folders of the root in which a node sees nothing of the machine's.
  static let ownNames: [String] = [
    "proc", "sys", "dev", "tmp", "run", "node", "scenario", "orrery", "lost+found",
  ]
  /// Those of them that are empty at each start.
  static let temporaryFolders: [String] = ["/tmp", "/run", "/dev/shm"]
  /// An empty disk in place of one of these would leave nothing to run.
  private static let systemFolders: [String] = [
    "/", "/bin", "/etc", "/lib", "/lib64", "/sbin", "/usr", "/usr/bin", "/usr/lib", "/var",
  ]

  /// The folders that are on its disk.
  package var disk: [String] = []
  /// Each covers a folder of the disk, which has what the node puts into the volume at first.
  package var shared: [Mount] = []
  /// The volumes of a container that lie in shared ones, and are its own.
  var unshared: [String] = []
  /// The volumes that it serves by NFS.
  package var exports: [VolumeExport] = []
  /// The folders with a tmpfs, besides `temporaryFolders`.
  package var temporary: [String] = []
  package var readOnly: [String] = []
  package var placements: [Placement] = []
  /// Those of Orrery's folders in which a container has files of its own.
  var yielded: [String] = []
  package var settings: NodeOptions = NodeOptions()
  /// The reference of the image that it sees in place of the machine, and its working directory in that.
  package var image: String?
  package var directory: String?
  /// A folder of the machine, without links, in which its program starts; it is writable wherever it lies.
  package var workspace: String?
  package var hostname: String?
  package var forwards: [Forward] = []

  package init() {}

  /// The user's files that it finds where Compose puts secrets.
  package var secretSources: [String] {
    let folders: [String] = [NodePaths.secrets, "/var" + NodePaths.secrets]
    return placements.filter { $0.content == nil && folders.contains(where: $0.path.isPath) }
      .map(\.source)
  }

  /// An absolute path as the node's kernel spells it: the machine's links to the folders above it are resolved.
  package static func spelling(of path: String) -> String {
    let parts: [Substring] = path.split(separator: "/").filter { $0 != "." }
    let plain: String = "/" + parts.joined(separator: "/")
    guard parts.count > 1, let last = parts.last, !isOwn(plain) else { return plain }
    return MachineLinks.resolved("/" + parts.dropLast().joined(separator: "/")) + "/" + last
  }

  /// Why a folder cannot be added to the disk, as the rest of a sentence about it.
  package func objection(toDisk path: String) -> String? {
    if path.isPath(within: NodePaths.directory) { return "is on the disk already" }
    if Self.systemFolders.contains(path) { return "would start empty, and hide the programs" }
    if let other = disk.first(where: { path.isPath(within: $0) || $0.isPath(within: path) }) {
      return other == path ? "is named twice" : "overlaps \(other)"
    }
    let isInTemporary: Bool = ["/tmp/", "/run/"].contains(where: path.hasPrefix)
    return Self.isOwn(path) && !isInTemporary ? "is made by Orrery" : nil
  }

  /// Why nothing can be copied to a path, in the same form.
  package func objection(toPlacing path: String) -> String? {
    let paths: [String] = placements.map(\.path)
    if let other = paths.first(where: { path.isPath(within: $0) || $0.isPath(within: path) }) {
      return other == path ? "is named twice" : "overlaps \(other)"
    }
    if let inner = disk.first(where: { $0 != path && $0.isPath(within: path) }) {
      return "would be covered by the disk at \(inner)"
    }
    if ([NodePaths.directory] + disk).contains(where: path.isPath) { return nil }
    if (Self.temporaryFolders + temporary).contains(where: path.isPath) {
      return "is emptied at each start"
    }
    return Self.isOwn(path) || path == "/" ? "is made by Orrery" : nil
  }

  /// Whether a node can see a folder of the machine under its own path.
  package static func canShow(_ path: String) -> Bool {
    path != "/" && (!isOwn(path) || path.isPath(within: "/tmp"))
  }

  /// The workspace, if the node's own `/tmp` would cover it.
  var coveredWorkspace: String? { workspace.flatMap { Self.isOwn($0) ? $0 : nil } }

  func isInWorkspace(_ path: String) -> Bool { workspace.map(path.isPath) == true }

  /// Whether a path without links is in the node's layer.
  func isInLayer(_ path: String) -> Bool {
    // A container keeps these two through a restart.
    let isKept: Bool =
      image != nil && (["/tmp", "/run"] + yielded).contains(where: path.isPath)
      && !path.isPath(within: NodePaths.output)
    return path.hasPrefix("/") && (isKept || !Self.isOwn(path) || isInWorkspace(path))
      && !disk.contains(where: path.isPath) && !temporary.contains(where: path.isPath)
  }

  /// What the disk calls a path without links: relative in the node's directory, and as it is in another folder.
  ///
  /// It is nil for the folders themselves, and for all outside of them.
  func name(onDisk path: String) -> String? {
    let prefix: String = NodePaths.directory + "/"
    if temporary.contains(where: { path.isPath(within: $0) && !hasDisk(at: path, below: $0) }) {
      return nil
    }
    if hasDirectory, path.utf8.starts(with: prefix.utf8) {
      return String(path.utf8.dropFirst(prefix.utf8.count))
    }
    return disk.contains { path != $0 && path.isPath(within: $0) } ? path : nil
  }

  private func hasDisk(at path: String, below folder: String) -> Bool {
    disk.contains { path.isPath(within: $0) && $0.isPath(within: folder) }
  }

  /// Whether `/node` is the node's directory.
  var hasDirectory: Bool { !yielded.contains(NodePaths.directory) }

  /// The paths at which its own disk is mounted.
  var diskFolders: [String] { (hasDirectory ? [NodePaths.directory] : []) + disk }

  /// The shared volume in which a path without links lies.
  func mount(of path: String) -> Mount? {
    let inner: Mount? = shared.filter { path.isPath(within: $0.path) }
      .max { $0.path.utf8.count < $1.path.utf8.count }
    guard let inner else { return nil }
    let isCovered: Bool = (unshared + temporary).contains {
      path.isPath(within: $0) && $0.isPath(within: inner.path)
    }
    return isCovered ? nil : inner
  }

  private static func isOwn(_ path: String) -> Bool {
    ownNames.contains { path.isPath(within: "/" + $0) }
  }
}
