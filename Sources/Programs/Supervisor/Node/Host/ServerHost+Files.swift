import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// What a node has at a path.
package enum NodeEntry: Sendable {
  package static let largestFile: Int = 64 << 20

  case file([UInt8])
  /// A folder, with the sorted names of its entries; those of folders end with a slash.
  case folder([String])
  case tooLarge
  case missing
}

extension ServerHost {
  /// Reads the file or folder at an absolute path of the node, which does not notice; its program need not be running.
  func entry(at path: String) -> NodeEntry {
    #if os(Linux)
    guard let host = self as? Host else { return .missing }
    let tree: MountedTree = MountedTree(
      layers: [host.files.layer?.files, image?.folder].compactMap(\.self), mounts: host.mountedDisks
    )
    let view: FileView? = host.program?.kernel.view
    let handle: Descriptor? =
      view.map { $0.open(path) }
      ?? tree.real(path).flatMap { Descriptor.open($0, flags: Linux.pathOnly) }
    // The files of the kernel exist only for the calls that read them.
    guard let handle, case let status = handle.status,
      view == nil
        || !["/proc", "/sys", "/dev", "/orrery"].contains(where: (handle.path ?? "").isPath)
    else { return .missing }
    guard !status.isDirectory else {
      let names: [String] = view?.names(in: path) ?? tree.names(in: path)
      return .folder(
        names.map { name in
          let inner: stat? =
            view.map { $0.open("\(path)/\(name)")?.status }
            ?? tree.real("\(path)/\(name)").flatMap(FileTree.status)
          return name + (inner?.isDirectory == true ? "/" : "")
        })
    }
    guard status.isRegular, let file = handle.reopened(as: O_RDONLY) else { return .missing }
    return status.st_size > NodeEntry.largestFile
      ? .tooLarge : .file(file.bytes(at: 0, count: status.st_size))
    #else
    return .missing
    #endif
  }
}
