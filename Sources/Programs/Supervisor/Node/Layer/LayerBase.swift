#if os(Linux)
import CSupervisor
import OrreryBase
import OrreryLinux
import OrreryPlatform
import Synchronization

/// The lower overlay layers that lie between the machine's files and every node's writable layer; a process makes them
/// once.
///
/// Only Orrery's own user is mapped into a namespace, and an overlay can change nothing that belongs to another. So the
/// folders that servers write to get twins: empty copies that this user owns. `/etc` is copied whole, because a
/// container has mounts in it, over which no overlay can be made.
final class LayerBase: @unchecked Sendable {
  static let shared: Result<LayerBase, ProgramFailure> = Result { () throws(ProgramFailure) in
    try LayerBase()
  }

  /// The trees whose folders get twins (empty copies that make them writable in an overlay), each with the depth.
  private static let trees: [(path: String, levels: Int)] = [
    ("/var", 3), ("/opt", 2), ("/srv", 2), ("/usr/local", 2),
  ]
  /// The depth to which folders get twins (empty, writable copies) below `/var/log` and below a system service's
  /// folder.
  private static let mostLevels: Int = 6
  private static let largestSetting: Int = 16 << 20

  /// The mount namespace whose tmpfs holds the lower overlay layers.
  ///
  /// It is mounted on `/sys`, which no node sees, since a mount in any other folder would prevent an overlay of that
  /// folder.
  let space: MountSpace
  /// Whether this machine makes overlays in a user namespace at all.
  private(set) var hasOverlays: Bool = false
  /// The files and folders in `/etc` that Orrery's user may not read.
  private(set) var closedSettings: [String] = []
  /// The paths of the real machine that are hidden from all nodes, each by an overlayfs whiteout (a deletion marker).
  private var hidden: [String] = []
  /// The folders over which an overlay has failed, and is not tried again, since each try writes to the kernel's log.
  let unfit: Mutex<Set<String>> = Mutex([])

  private let knownLayers: Mutex<[String: [String]]> = Mutex([:])
  private let emptiness: Mutex<[String: Bool]> = Mutex([:])

  private init() throws(ProgramFailure) {
    space = try MountSpace(in: nil, as: MountSpace.outerUser, at: "/sys", options: "mode=755")
    for name in ["shown", "hidden", "node", "probe", "probe/upper", "probe/work"] {
      FileTree.makeFolder("\(space.outside)/\(name)")
    }
    let probe: String = space.inside + "/probe"
    let options: String = Self.options(
      lower: [space.inside + "/node"], upper: probe + "/upper", work: probe + "/work")
    hasOverlays = space.mount(options, at: probe, as: orrery_overlay) == 0
    hide("/etc")
    copySettings(at: "/etc")
    for (path, levels) in Self.trees where MachineLinks.resolved(path) == path {
      FileTree.makeFolder(shown(FileTree.folder(of: path)))
      if let status = FileTree.status(of: path) { makeTwin(of: path, with: status, levels: levels) }
    }
  }

  /// The mount options of an overlay; `xino` is off, since with it each mount would write a line to the kernel's log.
  static func options(lower: [String], upper: String, work: String) -> String {
    "userxattr,xino=off,lowerdir=\(lower.joined(separator: ":")),upperdir=\(upper),workdir=\(work)"
  }

  /// Returns the lower directories for an overlay mount of a folder of the real machine, topmost first.
  ///
  /// Their paths are those within the mount namespace that holds the overlay layers.
  func layers(of path: String) -> [String] {
    if let known = knownLayers.withLock({ $0[path] }) { return known }
    let own: [String] = ["shown", "hidden"].map { "\(space.inside)/\($0)\(path)" }
      .filter { FileTree.status(of: reaching($0))?.isDirectory == true }
    let all: [String] = own + (hidden.contains { path.isPath(within: $0) } ? [] : [path])
    knownLayers.withLock { $0[path] = all }
    return all
  }

  /// Whether a lower directory of an overlay mount is empty; the first answer for each path is cached.
  func isEmpty(_ layer: String) -> Bool {
    if let known = emptiness.withLock({ $0[layer] }) { return known }
    let names: [String]? = try? FileManager.default.contentsOfDirectory(atPath: reaching(layer))
    emptiness.withLock { $0[layer] = names?.isEmpty == true }
    return names?.isEmpty == true
  }

  /// Whether the real machine has a file at a path that is hidden from nodes, as the data of one of its own services.
  func withholds(_ path: String) -> Bool {
    path.hasPrefix("/var/") && hidden.contains { path.isPath(within: $0) }
      && FileTree.status(of: path) != nil
  }

  /// Translates a path within the mount namespace of the overlay layers into one that this process, outside that
  /// namespace, can open.
  func reaching(_ path: String) -> String {
    path.isPath(within: space.inside) ? space.outside + path.dropFirst(space.inside.count) : path
  }

  private func shown(_ path: String) -> String { "\(space.outside)/shown\(path)" }

  /// Hides a path of the machine from all nodes by a whiteout, below which an overlay does not look.
  private func hide(_ path: String) {
    for folder in FileTree.ancestors(of: path) {
      FileTree.makeFolder("\(space.outside)/hidden\(folder)")
    }
    mknod("\(space.outside)/hidden\(path)", S_IFCHR, 0)
    hidden.append(path)
  }

  /// Copies a file or tree of `/etc` into the shared layer, keeping its times; a file that Orrery may not read stays
  /// unreadable.
  private func copySettings(at path: String) {
    guard let status = FileTree.status(of: path == "/etc" ? "/etc/" : path) else { return }
    if let link = FileTree.link(at: path), !status.isDirectory {
      symlink(link, shown(path))
      return
    }
    let isClosed: Bool = access(path, status.isDirectory ? R_OK | X_OK : R_OK) != 0
    // Libraries try the files with passwords in passing.
    if isClosed, !path.hasSuffix("shadow") { closedSettings.append(path) }
    if status.isDirectory {
      FileTree.makeFolder(shown(path), like: status)
      for name in FileTree.names(in: path) { copySettings(at: "\(path)/\(name)") }
    } else if status.isRegular {
      let isCopied: Bool =
        !isClosed && status.st_size <= Self.largestSetting
        && FileTree.copy(path, to: shown(path), as: status)
      if !isCopied { mknod(shown(path), S_IFREG, 0) }
      utimensat(AT_FDCWD, shown(path), [status.st_mtim, status.st_mtim], 0)
    }
  }

  /// Creates a twin (an empty copy that makes it writable in an overlay) of a machine's folder and of its subfolders.
  ///
  /// `levels` limits the depth.
  ///
  /// Logs and folders that a node could not enter begin empty, and a service's private data is hidden.
  private func makeTwin(of path: String, with status: stat, levels: Int) {
    guard status.isDirectory else { return }
    FileTree.makeFolder(shown(path), like: status)
    defer { if status.isOfService { OwnerMark.node.put(on: shown(path)) } }
    guard !Self.isClosed(path, with: status) else { return hide(path) }
    let isOfLogs: Bool = path.isPath(within: "/var/log")
    let goesOn: Bool = isOfLogs || status.isOfService ? levels > 3 - Self.mostLevels : levels > 0
    guard goesOn, path != "/var/tmp" else { return }
    let entries: [(path: String, status: stat)] = FileTree.names(in: path).compactMap { name in
      FileTree.status(of: "\(path)/\(name)").map { ("\(path)/\(name)", $0) }
    }
    let isPrivate = { (status: stat) -> Bool in status.isOfService && status.st_mode & 0o004 == 0 }
    let holdsData: Bool =
      !isOfLogs && status.isOfService
      && entries.contains { $0.status.isRegular && isPrivate($0.status) }
    for (inner, status) in entries {
      if holdsData, isPrivate(status) {
        hide(inner)
      } else if isOfLogs, status.isRegular {
        FileTree.write("", to: shown(inner))
        utimensat(AT_FDCWD, shown(inner), [timespec(), timespec()], 0)
      } else {
        makeTwin(of: inner, with: status, levels: levels - 1)
      }
    }
  }

  /// Whether a node cannot list a folder; in a user namespace, root has no privileges over other users' files.
  private static func isClosed(_ path: String, with status: stat) -> Bool {
    guard geteuid() == 0 else { return access(path, R_OK | X_OK) != 0 }
    let shift: mode_t = status.st_uid == 0 ? 6 : status.st_gid == getegid() ? 3 : 0
    return status.st_mode >> shift & 0o5 != 0o5
  }
}
#endif
