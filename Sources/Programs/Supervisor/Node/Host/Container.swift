#if os(Linux)
import OrreryBase
import OrreryDisk
import OrreryImages
import OrreryLinux
import OrreryPlatform

/// A container image as one node runs it, with the user, mounts and variables that the image and the node's role set.
///
/// A role is the scenario's configuration for a group of like nodes.
struct Container {
  /// The folders `/node`, `/scenario` and `/orrery`, which Orrery provides unless the container's image or mounts have
  /// files there.
  private static let yielding: [String] = [NodePaths.directory, NodePaths.scenario, "/orrery"]

  let image: ContainerImage
  let root: RootFolder
  /// The node's configured layout, with the image's volumes added and the image's symbolic links resolved in its paths.
  private(set) var layout: NodeLayout
  /// The container's volumes: folders on the simulated disk that begin with the image's files, and may lie in each
  /// other.
  private(set) var volumes: [String] = []
  private(set) var credentials: Credentials = Credentials(of: 0)
  private(set) var directory: String = "/"
  private var home: String = "/"

  /// Prepares an image to run as a user with the layout that the scenario gives; an empty `user` means the image's own.
  init(of image: ContainerImage, as user: String, with written: NodeLayout) throws(ImageError) {
    self.image = image
    root = RootFolder(image.folder)
    layout = written
    try placeMounts(of: written)
    let start: String = written.directory ?? image.settings.directory ?? ""
    if start.contains(where: { $0 != "/" && $0 != "." }) { directory = try mountPath(start) }
    let used: [String] = volumes + layout.temporary + layout.placements.map(\.path) + [directory]
    layout.yielded = Self.yielding.filter { folder in
      root.status(of: folder) != nil
        || used.contains { $0.isPath(within: folder) && $0 != directory }
        || directory.hasPrefix(folder + "/")
    }
    try become(user.isEmpty ? image.settings.user ?? "" : user)
  }

  private mutating func placeMounts(of written: NodeLayout) throws(ImageError) {
    for (index, old) in written.placements.enumerated() {
      layout.placements[index] = .init(
        path: try mountPath(old.path), source: old.source, content: old.content)
    }
    for index in layout.shared.indices {
      layout.shared[index].path = try mountPath(layout.shared[index].path)
    }
    layout.temporary = try written.temporary.map(mountPath)
    layout.readOnly = try written.readOnly.map(mountPath)
    let declared: [String] = (image.settings.volumes ?? [:]).keys.filter { !$0.hasPrefix("/sys/") }
    volumes = Set(try (written.disk + declared).map(mountPath)).subtracting(layout.temporary)
      .sorted()
    layout.disk = volumes.filter { path in
      !volumes.contains { $0 != path && path.isPath(within: $0) }
    }
    let shared: [String] = layout.shared.map(\.path)
    layout.unshared = volumes.filter { !shared.contains($0) && shared.contains(where: $0.isPath) }
  }

  private func mountPath(_ path: String) throws(ImageError) -> String {
    let names: [String] = path.utf8.split(separator: 47).map(FileName.text).filter { $0 != "." }
    guard path.utf8.count < 1_024, !names.contains(".."), !path.utf8.contains(0),
      case let found = root.resolved("/" + names.joined(separator: "/")), !found.isEmpty,
      !["/dev", "/proc", "/sys", NodePaths.output].contains(where: found.isPath)
    else { throw ImageError("a node cannot have its own \(path.prefix(200))") }
    return found
  }

  /// Sets the container's credentials and home from `USER[:GROUP]`, each a name in the image or a number.
  private mutating func become(_ text: String) throws(ImageError) {
    let rows = { [root] (path: String) -> [[Substring]] in
      root.lines(of: path).map { $0.split(separator: ":", omittingEmptySubsequences: false) }
        .filter { $0.count >= 4 }
    }
    let parts: [Substring] = text.split(separator: ":")
    let name: Substring = parts.first.flatMap { $0 == "root" ? nil : $0 } ?? "0"
    let account: [Substring]? = rows("/etc/passwd").first { $0[0] == name || $0[2] == name }
    let groups: [[Substring]] = rows("/etc/group")
    let group: Substring =
      parts.count > 1 ? groups.first { $0[0] == parts[1] }?[2] ?? parts[1] : account?[3] ?? "0"
    guard let user = UInt32(account?[2] ?? name), let number = UInt32(group), user != .max else {
      throw ImageError("it has no user \(text.prefix(80))")
    }
    credentials = Credentials(of: user)
    home = String(account?.dropFirst(5).first ?? "/")
    credentials.groups = Credentials.Identifiers(all: number)
    let others: [UInt32] = groups.filter { row in
      parts.count < 2 && row[3].split(separator: ",").contains { $0 == account?[0] }
    }.compactMap { UInt32($0[2]) }
    credentials.supplementary = Set(others + [number]).sorted()
  }

  /// The container's default environment and that of its image, which the scenario's variables for the node override.
  func environment(named hostname: String) -> [String] {
    let path: String = SearchPath.standardFolders.joined(separator: ":")
    return ["HOME=\(home)", "HOSTNAME=\(hostname)", "PATH=\(path)", "PYTHONUNBUFFERED=1"]
      + (image.settings.environment ?? [])
  }

  /// Looks the program name `word` up on the container's `PATH`, in the image or among the files to be copied in;
  /// returns the name unchanged if that fails.
  func path(ofProgram word: String, given environment: [String], copyingFrom folder: String)
    -> String
  {
    guard !word.contains("/"), let search = environment.last(where: { $0.hasPrefix("PATH=") })
    else { return word }
    return search.dropFirst(5).split(separator: ":").map { "\($0)/\(word)" }.first { written in
      let path: String = root.resolved(written.hasPrefix("/") ? written : "\(directory)/\(written)")
      return root.status(of: path)?.isProgram == true
        || layout.placements.contains {
          path.isPath(within: $0.path)
            && MachinePath.isProgram($0.source(in: folder) + path.dropFirst($0.path.count))
        }
    } ?? word
  }

  /// The owner that the image gives a path, unless that is root.
  func owner(of path: String) -> FileAttributes.Owner? {
    guard let owner = image.owners[path], owner.count == 2
    else { return nil }
    return FileAttributes.Owner(user: owner[0], group: owner[1])
  }
}
#endif
