#if os(Linux)
import OrreryBase
import OrreryLinux
import OrreryPlatform

/// Resolves a node's paths from outside its namespace, through its overlay's layers, its mounts and the links between
/// them.
struct MountedTree {
  /// The real folders that make up the root, the uppermost first.
  let layers: [String]
  /// The node's mount points, with links resolved, each with the real file or folder that is mounted there.
  let mounts: [(path: String, real: String)]

  /// The real path of the file to which a path of the node leads; nil if nothing is there.
  func real(_ path: String) -> String? { resolve(path)?.reals.first }

  /// The entries of a folder, sorted.
  func names(in path: String) -> [String] {
    guard let folder = resolve(path) else { return [] }
    let mounted: [String] = mounts.filter { $0.path.hasPrefix(folder.path + "/") }.map {
      String($0.path.dropFirst(folder.path.count + 1).prefix { $0 != "/" })
    }
    return Set(folder.reals.flatMap(FileTree.names) + mounted).sorted().filter {
      entry($0, in: folder) != nil
    }
  }

  /// A node's path with its links resolved, and the real file or folder that each layer of its overlay has there.
  private typealias Entry = (path: String, reals: [String])

  private func resolve(_ path: String) -> Entry? {
    let root: Entry = ("", layers)
    var trail: [Entry] = []
    var rest: [Substring] = path.split(separator: "/").reversed()
    var linksLeft: Int = 40
    while let name = rest.popLast() {
      if name == ".." { _ = trail.popLast() }
      guard name != ".", name != ".." else { continue }
      guard linksLeft > 0, let next = entry(String(name), in: trail.last ?? root) else {
        return nil
      }
      guard let target = next.reals.first.flatMap(FileTree.link) else {
        trail.append(next)
        continue
      }
      linksLeft -= 1
      if target.hasPrefix("/") { trail = [] }
      rest += target.split(separator: "/").reversed()
    }
    return trail.last ?? root
  }

  private func entry(_ name: String, in folder: Entry) -> Entry? {
    let path: String = "\(folder.path)/\(name)"
    if let mount = mounts.last(where: { $0.path == path }) { return (path, [mount.real]) }
    var reals: [String] = []
    for real in folder.reals.map({ "\($0)/\(name)" }) {
      guard let status = FileTree.status(of: real) else { continue }
      let isWhiteout: Bool = status.st_mode & S_IFMT == S_IFCHR
      if status.isDirectory || reals.isEmpty && !isWhiteout { reals.append(real) }
      if !status.isDirectory { break }
    }
    let isAboveMount: Bool = mounts.contains { $0.path.isPath(within: path) }
    return reals.isEmpty && !isAboveMount ? nil : (path, reals)
  }
}
#endif
