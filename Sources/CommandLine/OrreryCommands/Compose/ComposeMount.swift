import OrreryLinux
import OrreryPlatform
import Supervisor
import Text

/// A volume, a bind mount or a tmpfs of one service.
struct ComposeMount {
  /// Compose's `type`.
  private(set) var kind: String
  /// The path of a bind mount, or the key of a volume; empty for an anonymous one.
  private(set) var source: String
  var target: String
  var isReadOnly: Bool
  /// The same for all mounts of one thing; that of a folder in it continues with a slash.
  var store: String
  let isNoCopy: Bool

  init(_ entry: JSON5Value, of service: String, in project: ComposeProject) {
    (source, kind) = (entry[["source"]]?.scalar ?? "", entry[["type"]]?.scalar ?? "mount")
    target = Self.plain((entry[["target"]] ?? entry).scalar ?? "")
    isReadOnly = entry[["read_only"]]?.scalar == "true"
    isNoCopy = entry[["volume", "nocopy"]]?.scalar == "true"
    let volume: JSON5Value? = kind == "volume" ? project.resolved[["volumes", source]] : nil
    let options: [Substring] = volume?[["driver_opts", "o"]]?.scalar?.split(separator: ",") ?? []
    let subpath: String = entry[["volume", "subpath"]]?.scalar.map(Self.plain) ?? "/"
    let rest: String = subpath == "/" ? "" : subpath
    if options.contains("bind"), let device = volume?[["driver_opts", "device"]]?.scalar {
      (kind, source) = ("bind", device + rest)
    }
    let name: String =
      source.isEmpty
      ? service + target.replacing("/", with: "-") : volume?[["name"]]?.scalar ?? source
    store = kind == "bind" ? Self.plain(project.absolute(source)) : name + rest
  }

  /// An absolute path without dots and doubled slashes.
  static func plain(_ path: String) -> String {
    var parts: [Substring] = []
    for part in path.split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return "/" + parts.joined(separator: "/")
  }

  var isFile: Bool { kind == "bind" && ScenarioFile.isFile(store) }
  var isCopied: Bool { isFile || kind == "bind" && ScenarioFile.isFolder(store) }

  /// What it would reach of the host.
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

  /// Whether a node can have it.
  var isPossible: Bool {
    refusal == nil && ["bind", "volume", "tmpfs"].contains(kind) && source != "/"
      && ![source, target].contains { ["/dev", "/proc", "/sys"].contains(where: $0.isPath) }
  }

  var isShareable: Bool { isPossible && kind != "tmpfs" && !isFile }
}

/// The folders that several containers of a project have in common.
struct ComposeSharing {
  private var mounts: [(service: String, mount: ComposeMount)] = []
  /// The stores that become shared volumes, each with its name in the scenario.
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

  func users(of mount: ComposeMount) -> [(service: String, mount: ComposeMount)] {
    mounts.filter { $0.mount.store == mount.store }
  }

  func isWritten(_ mount: ComposeMount) -> Bool {
    users(of: mount).contains { !$0.mount.isReadOnly }
  }

  func volume(for mount: ComposeMount) -> String? {
    mount.isShareable ? volumes.first { $0.store == mount.store }?.name : nil
  }

  /// A shared volume is mounted whole, so a service that mounts a folder above another's gets that one on top.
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
