#if os(Linux)
import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// Sets up a container's volumes and bind mounts, which are copies of their sources.
extension NodeFiles {
  /// The names that are not copied into a container, since they change from one command to the next and may be large.
  static let leftOut: [String] = [".orrery", ".git"] + BytecodeCalls.leftovers

  /// Fills a container's volumes from its image, and its bind mounts from their sources; returns whether that
  /// succeeded.
  ///
  /// Relative sources begin in `folder`. An inner mount covers an outer one.
  func mount(in container: Container, from folder: String) -> Bool {
    var sources: [String: String?] = [:]
    for path in container.volumes {
      let isThere: Bool = container.root.status(of: path)?.isDirectory == true
      sources[path] = .some(isThere ? container.root.path + path : nil)
    }
    for placement in layout.placements { sources[placement.path] = placement.source(in: folder) }
    return sources.sorted { $0.key < $1.key }.allSatisfy { path, source in
      let isOnDisk: Bool = layout.disk.contains(where: path.isPath)
      guard let target = isOnDisk ? prepare(path) : (try? ownLayer())?.prepare(path) else {
        return false
      }
      FileTree.remove(target)
      guard let source else { return FileTree.makeFolder(target) }
      let leftOut: [String] = source.isPath(within: container.root.path) ? [] : Self.leftOut
      guard copy(MachineLinks.resolved(MachinePath.absolute(source)), to: target, without: leftOut)
      else {
        return false
      }
      if !isOnDisk, container.root.existing(path) == path {
        Self.hide(container.root.path + path, behind: target)
      }
      return true
    }
      && (!layout.disk.contains(where: container.directory.isPath)
        || prepare(container.directory + "/") != nil)
  }

  /// Creates the parent folders of a node's path on its simulated disk, and returns the path's real location.
  ///
  /// The result is nil if a symbolic link is in the way, since that could lead anywhere.
  private func prepare(_ path: String) -> String? {
    let isSafe: Bool = FileTree.ancestors(of: path).allSatisfy {
      FileTree.makeFolder(volumes + $0) && FileTree.status(of: volumes + $0)?.isDirectory == true
    }
    return isSafe ? volumes + path : nil
  }

  private func copy(_ source: String, to target: String, without leftOut: [String]) -> Bool {
    guard let status = FileTree.status(of: source), FileTree.copy(source, to: target, as: status),
      !status.isDirectory || access(FileName.bytes(of: source), R_OK | X_OK) == 0
    else {
      uncopiedPath = "\(source) (\(SystemMessage.text(of: errno)))"
      return false
    }
    return !status.isDirectory
      || FileTree.names(in: source).allSatisfy {
        leftOut.contains($0) || copy("\(source)/\($0)", to: "\(target)/\($0)", without: leftOut)
      }
  }

  /// Creates overlay whiteouts in `upper` for the entries of `lower`, since a bind mount hides what the image has in
  /// its folder.
  private static func hide(_ lower: String, behind upper: String) {
    guard [lower, upper].allSatisfy({ FileTree.status(of: $0)?.isDirectory == true }) else {
      return
    }
    for name in FileTree.names(in: lower)
    where mknod(FileName.bytes(of: "\(upper)/\(name)"), S_IFCHR, 0) != 0 {
      hide("\(lower)/\(name)", behind: "\(upper)/\(name)")
    }
  }
}
#endif
