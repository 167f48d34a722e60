#if os(Linux)
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// The data that a container keeps outside of its volumes, which disk faults reach as they do under Docker.
///
/// A file joins it when it is opened for writing and looks like data, or when it is synced.
final class LayerDisk {
  /// Where removed files wait for a power loss: in the overlay, but below a mount of the node.
  static let aside: String = "/proc/aside"

  let disk: NodeDisk
  /// The folders in which a file has been synced, so that all in them is data.
  private var dataFolders: [String] = []

  init(of layer: NodeLayer, beside own: NodeDisk, isExt4: Bool) {
    let root: String = layer.space.outside + "/root"
    disk = NodeDisk(
      root: root, volumes: ([], root), aside: root + Self.aside, capacity: own.capacity,
      isExt4: isExt4, counter: own.counter, firstNumber: 1 << 31, upper: layer.files)
  }

  /// Whether a change of a path in the layer is journaled.
  func covers(_ path: String) -> Bool {
    dataFolders.contains(where: path.isPath) || StrayData(at: path, isSynced: false) != nil
      || FileTree.status(of: disk.real(path)).flatMap { disk[$0] } != nil
  }

  func noteSync(of path: String) {
    guard StrayData(at: path, isSynced: true) != nil else { return }
    disk.adopt(path)
    let folder: String = FileTree.folder(of: path)
    // Unrelated files lie side by side in `/etc`, `/tmp` and `/var/log`.
    guard !FileTree.folder(of: folder).isEmpty, !["/var/log", "/var/tmp"].contains(folder),
      !dataFolders.contains(where: folder.isPath)
    else { return }
    dataFolders.append(folder)
  }
}
#endif
