#if os(Linux)
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// What a node has besides its directory: the other folders of its disk, and its layer.
final class NodeFiles {
  let layout: NodeLayout
  /// The real directory that has the other folders of the disk under their absolute paths.
  let volumes: String
  private let base: LayerBase
  private let user: uid_t
  private let container: Container?
  var uncopiedPath: String?
  /// Made when it is first needed.
  private(set) var layer: NodeLayer?

  init(
    _ layout: NodeLayout, in volumes: String, over base: LayerBase, of container: Container?,
    as user: uid_t
  ) {
    self.container = container
    (self.volumes, self.base, self.user) = (volumes, base, user)
    var own: NodeLayout = layout
    for (index, inline) in layout.placements.enumerated() {
      guard let content = inline.content else { continue }
      own.placements[index] = NodeLayout.Placement(path: inline.path, source: "\(volumes).\(index)")
      FileTree.write(content, to: own.placements[index].source)
    }
    self.layout = own
    clear()
  }

  /// Empties all of it.
  func clear() {
    layer = nil
    guard !layout.disk.isEmpty else { return }
    FileTree.remove(volumes)
    for folder in layout.disk {
      for path in [""] + FileTree.ancestors(of: folder) + [folder] { mkdir(volumes + path, 0o700) }
    }
  }

  func ownLayer() throws(ProgramFailure) -> NodeLayer {
    if let layer { return layer }
    let made: NodeLayer = try NodeLayer(over: base, showing: container?.root, as: user)
    layer = made
    return made
  }

  /// Makes the layer ready for a program.
  func mountLayer(of host: Host) throws(ProgramFailure) {
    let layer: NodeLayer = try ownLayer()
    guard !layer.isMounted else { return }
    for (path, text) in zip(NodeSettings.paths, NodeSettings.texts(of: host)) {
      layer.provide(text, at: path)
    }
    if let container {
      let isThere: Bool = container.root.status(of: container.directory) != nil
      let folders: [String] = Sandbox.mountPoints + [LayerDisk.aside] + layout.disk
      return try layer.mount(
        withFolders: folders + layout.temporary + (isThere ? [] : [container.directory]), in: layout
      )
    }
    let lasting: [String] = (layout.disk + layout.temporary).filter { NodeLayout().isInLayer($0) }
    try layer.mount(withFolders: Sandbox.mountPoints + lasting, in: layout)
  }

  /// Copies in what the layout places, from the scenario's folder; `directory` is the node's real one.
  func place(from folder: String, beside directory: String) -> Bool {
    if let container { return mount(in: container, from: folder) }
    return layout.placements.allSatisfy { placement in
      let (path, source) = (placement.path, placement.source(in: folder))
      guard !layout.isInLayer(path) else {
        return (try? ownLayer())?.prepare(path).map { Self.copy(source, to: $0) } ?? false
      }
      let (root, rest): (String, String) =
        path.isPath(within: NodePaths.directory)
        ? (directory, String(path.dropFirst(NodePaths.directory.count))) : (volumes, path)
      for above in FileTree.ancestors(of: rest) { FileTree.makeFolder(root + above) }
      return Self.copy(source, to: root + rest)
    }
  }

  /// Copies some of the user's files.
  static func copy(_ source: String, to target: String) -> Bool {
    FileTree.copy(source, to: target, without: BytecodeCalls.leftovers)
  }

  /// Takes over what another node with the same layout has.
  func copy(_ other: NodeFiles) -> Bool {
    layout.disk.allSatisfy { FileTree.copy(other.volumes + $0, to: volumes + $0) }
      && other.layer.map { (try? ownLayer())?.copy($0) ?? false } ?? true
  }
}
#endif
