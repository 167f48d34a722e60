import OrreryBase
import OrreryLinux
import OrreryPlatform
import Supervisor
import Text

/// A volume, bind mount or tmpfs that a service in a Compose file mounts.
struct ComposeMount {
  /// The mount's `type` in Compose, such as `bind`, `volume` or `tmpfs`.
  private(set) var kind: String
  /// The host's path for a bind mount, or the name of a volume; empty for an anonymous volume.
  private(set) var source: String
  /// The absolute path of the mount within the container.
  var target: String
  var isReadOnly: Bool
  /// The volume's name or the absolute host path, by which mounts of the same storage in different services are
  /// matched.
  ///
  /// For a mount of a subfolder, a slash and the subfolder's path follow.
  var store: String
  /// Whether the volume starts empty, without the image's files at the target.
  let isNoCopy: Bool

  init(_ entry: JSON5Value, of service: String, in project: ComposeProject) {
    (source, kind) = (entry[["source"]]?.scalar ?? "", entry[["type"]]?.scalar ?? "mount")
    target = ((entry[["target"]] ?? entry).scalar ?? "").normalizedPath
    isReadOnly = entry[["read_only"]]?.scalar == "true"
    isNoCopy = entry[["volume", "nocopy"]]?.scalar == "true"
    let volume: JSON5Value? = kind == "volume" ? project.resolved[["volumes", source]] : nil
    let options: [Substring] = volume?[["driver_opts", "o"]]?.scalar?.split(separator: ",") ?? []
    let subpath: String = entry[["volume", "subpath"]]?.scalar.map(\.normalizedPath) ?? "/"
    let rest: String = subpath == "/" ? "" : subpath
    if options.contains("bind"), let device = volume?[["driver_opts", "device"]]?.scalar {
      (kind, source) = ("bind", device + rest)
    }
    let name: String =
      source.isEmpty
      ? service + target.replacing("/", with: "-") : volume?[["name"]]?.scalar ?? source
    store = kind == "bind" ? project.absolute(source).normalizedPath : name + rest
  }

  var isFile: Bool { kind == "bind" && UserPath.isFile(store) }
  /// Whether this is a bind mount of an existing host file or folder, which Orrery copies into the simulated machine
  /// instead of mounting it.
  var isCopied: Bool { isFile || kind == "bind" && UserPath.isFolder(store) }

  /// Words for an error message, such as "the Docker socket", if this mount exposes a host resource that no simulated
  /// machine can have; otherwise nil.
  var refusal: String? {
    if (source + target).contains(/(docker|podman|containerd)\.sock/)
      || ["/run", "/var/run"].contains(source)
    {
      return "the Docker socket"
    }
    let isDevice: Bool =
      source.hasPrefix("/dev/") && !["/dev/shm", "/dev/null", "/dev/urandom"].contains(source)
    return isDevice ? "the device \(source)" : nil
  }

  /// Whether Orrery can reproduce this mount on a simulated machine, which it cannot for the Docker socket, `/dev`,
  /// `/proc` or `/sys`, for example.
  var isPossible: Bool {
    refusal == nil && ["bind", "volume", "tmpfs"].contains(kind) && source != "/"
      && ![source, target].contains { ["/dev", "/proc", "/sys"].contains(where: $0.isPath) }
  }

  /// Whether this mount is a folder that several simulated machines could share; a tmpfs or a single file is not.
  var isShareable: Bool { isPossible && kind != "tmpfs" && !isFile }
}

/// Decides which volumes and bind-mounted folders of a Compose project must be shared between simulated machines, since
/// several containers use them.
struct ComposeSharing {
  private var mounts: [(service: String, mount: ComposeMount)] = []
  /// The Compose volumes and host folders that several containers share, each with the name that it gets in the
  /// generated scenario file.
  private var volumes: [(store: String, name: String)] = []

  init(among all: [ComposeService]) {
    mounts = all.flatMap { service in service.mounts(among: all).map { (service.name, $0) } }
    addInnerFolders()
    for (_, mount) in mounts where mount.isShareable && volume(for: mount) == nil {
      let users: [(service: String, mount: ComposeMount)] = self.users(of: mount)
      // Each replica has an anonymous volume of its own.
      let isReplicated: Bool =
        !mount.source.isEmpty && all.contains { $0.name == users[0].service && $0.replicas > 1 }
      guard users.count > 1 || isReplicated, mount.kind == "volume" || isWritten(mount) else {
        continue
      }
      volumes.append((mount.store, freeName(for: mount, in: all[0].project)))
    }
  }

  func mounts(of service: String) -> [ComposeMount] {
    mounts.filter { $0.service == service }.map(\.mount)
  }

  /// Returns every mount, in any Compose service, of the same volume or host path as `mount`, each with its service's
  /// name.
  func users(of mount: ComposeMount) -> [(service: String, mount: ComposeMount)] {
    mounts.filter { $0.mount.store == mount.store }
  }

  func isWritten(_ mount: ComposeMount) -> Bool {
    users(of: mount).contains { !$0.mount.isReadOnly }
  }

  /// Returns the name that a mount's storage has as a shared volume in the generated scenario file, or nil if it is not
  /// shared.
  func volume(for mount: ComposeMount) -> String? {
    mount.isShareable ? volumes.first { $0.store == mount.store }?.name : nil
  }

  /// Adds a mount wherever one Compose service mounts a subfolder of what another mounts, such as `./data/logs` and
  /// `./data`.
  ///
  /// Simulated machines can share a volume only as a whole, so the subfolder becomes a volume of its own that both
  /// services mount.
  private mutating func addInnerFolders() {
    let folders: [(service: String, mount: ComposeMount)] = mounts.filter(\.mount.isShareable)
    for (service, outer) in folders {
      for (_, inner) in folders where inner.store.hasPrefix(outer.store + "/") {
        var added: ComposeMount = inner
        added.target = outer.target + inner.store.dropFirst(outer.store.count)
        added.isReadOnly = outer.isReadOnly
        let isCovered: Bool = mounts.contains {
          $0.service == service && added.target.isPath(within: $0.mount.target)
            && $0.mount.target.hasPrefix(outer.target + "/")
            && ($0.mount.target == added.target || !inner.store.isPath(within: $0.mount.store))
        }
        let changes: Bool = folders.contains {
          !$0.mount.isReadOnly
            && (inner.store.isPath(within: $0.mount.store) || $0.mount.store == outer.store)
        }
        if changes, !isCovered { mounts.append((service, added)) }
      }
    }
  }

  /// Returns an unused name for a shared volume in the generated scenario file, such as `data-logs` for a mount of
  /// `./data/logs`.
  private func freeName(for mount: ComposeMount, in project: ComposeProject) -> String {
    let text: String =
      mount.kind == "bind"
      ? project.relative(mount.store) : mount.source.isEmpty ? mount.store : mount.source
    let words: [Substring] = text.split {
      !$0.isASCII || !($0.isLetter || $0.isNumber || $0 == "_")
    }
    var name: String = words.isEmpty ? "project" : words.joined(separator: "-")
    while volumes.contains(where: { $0.name == name }) { name += "-\(volumes.count + 1)" }
    return name
  }
}
