#if os(Linux)
import OrreryCapture
import OrreryDisk
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// Exports a node's files after a run, for the user to inspect.
///
/// CI uploads them, so they are only what the node has changed, with secrets masked.
extension Host {
  var originals: OriginalFiles {
    var sources: [(path: String, real: String)] = layout.placements.map {
      ($0.path, $0.source(in: plan.folder))
    }
    for (source, name) in installedCopies {
      sources.append((NodePaths.directory + (["", "."].contains(name) ? "" : "/\(name)"), source))
    }
    if let container { sources.append(("", container.root.path)) }
    return OriginalFiles(sources)
  }

  func export(to folder: String) -> Bool {
    let originals: OriginalFiles = self.originals
    var entries: [(path: String, real: String)] = (files.layer?.contents ?? []).filter {
      !NodeSettings.paths.contains($0.path) && access($0.real, R_OK) == 0
    }
    // A shared volume is kept with the first of its nodes.
    let others: [String] = mounts.map(\.volume).filter { $0.hosts.first !== self }.map(\.folder)
    for (path, real) in mountedDisks where !others.contains(real) && !layout.unshared.contains(path)
    {
      entries.append((path, real))
      entries += FileTree.entries(of: real).map { ("\(path)/\($0.path)", "\(real)/\($0.path)") }
    }
    guard FileTree.makeFolder(folder, like: FileTree.status(of: disk.root)) else { return false }
    return entries.allSatisfy { path, real in
      guard let status = FileTree.status(of: real),
        layout.disk.contains(path) || !originals.isUnchanged(path, at: real)
      else { return true }
      if status.isRegular, isSecret(path) || originals.isCopy(real, size: status.st_size) {
        return true
      }
      let (root, rest): (String, String) =
        layout.hasDirectory && path.isPath(within: NodePaths.directory)
        ? (folder, String(path.dropFirst(NodePaths.directory.count))) : (folder + ".root", path)
      for above in [""] + FileTree.ancestors(of: rest) { FileTree.makeFolder(root + above) }
      return FileTree.copy(real, to: root + rest, as: status, through: masking)
    }
  }

  private func isSecret(_ path: String) -> Bool {
    path.isPath(within: NodePaths.secrets)
      || ComposeVariables.isFile(named: path.split(separator: "/").last ?? "")
  }

  /// Masks the secrets in a file's bytes; in a binary file, secrets that are plain words are left as they are.
  ///
  /// A password such as `postgres` is all over a database's files, which masking would make unusable.
  private func masking(_ bytes: [UInt8]) -> [UInt8] {
    guard !plan.secrets.isEmpty else { return bytes }
    return (bytes.contains(0) ? plan.secrets.withoutWords : plan.secrets).masking(bytes)
  }
}
#endif
