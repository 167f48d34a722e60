import Supervisor
import Text

/// Volumes become the disk, and bind mounts, secrets and configs become copies.
extension ComposeService {
  private var mounts: [JSON5Value] { resolved[["volumes"]]?.children.map(\.value) ?? [] }

  /// What is copied into its nodes, with absolute sources.
  var placements: [NodeLayout.Placement] {
    var converted: ComposeService = self
    converted.convertMounts(among: [])
    return (converted.keys[["files"]]?.children ?? []).map {
      NodeLayout.Placement(path: $0.step, source: project.absolute($0.value.scalar ?? ""))
    }
  }

  mutating func convertMounts(among all: [ComposeService]) {
    var (disk, files): ([String], JSON5Value) = ([], .object(of: []))
    for mount in mounts {
      let (source, kind) = (mount[["source"]]?.scalar ?? "", mount[["type"]]?.scalar ?? "mount")
      let target: String = "/" + ((mount[["target"]] ?? mount).scalar ?? "").trimmingPrefix("/")
      let isOfKernel = { (path: String) -> Bool in
        path.hasPrefix("/") && ["dev", "proc", "sys"].contains(path.split(separator: "/").first)
      }
      if (source + target).contains(/(docker|podman|containerd)\.sock/)
        || ["/run", "/var/run"].contains(source)
      {
        refusals.append("the Docker socket")
      } else if source.hasPrefix("/dev/")
        && !["/dev/shm", "/dev/null", "/dev/urandom"].contains(source)
      {
        refusals.append("the device \(source)")
      } else if !["bind", "volume"].contains(kind) || source == "/"
        || [source, target].contains(where: isOfKernel)
      {
        omissions.append("the \(kind) at \(target)")
      } else {
        let path: String = project.absolute(source)
        let isFile: Bool = kind == "bind" && ScenarioFile.isFile(path)
        let isCopied: Bool = isFile || kind == "bind" && ScenarioFile.isFolder(path)
        if isCopied { files = files.setting(target, to: .text(project.relative(source))) }
        if kind == "bind", !isCopied {
          omissions.append("\(project.relative(source)), which is missing")
        }
        if !isCopied || !isFile && !mount.isReadOnly { disk.append(target) }
        if !isFile { noteSharing(of: source, at: target, among: all) }
      }
    }
    for (key, folder) in [("secrets", "/run/secrets/"), ("configs", "/")] {
      add(key, below: folder, to: &files)
    }
    set("secret_files", all: relocatedSecrets)
    set("disk", all: disk)
    set("files", files.children.isEmpty ? nil : files)
  }

  /// The files of the secrets that a run could not tell by their place.
  private var relocatedSecrets: [String] {
    (resolved[["secrets"]]?.children ?? []).compactMap { (_, use) -> String? in
      guard let target = use[["target"]]?.scalar, target.hasPrefix("/"),
        !target.hasPrefix("/run/secrets/"),
        let path = project.resolved[["secrets", use[["source"]]?.scalar ?? "", "file"]]?.scalar
      else { return nil }
      return project.relative(path)
    }
  }

  private mutating func noteSharing(
    of source: String, at target: String, among all: [ComposeService]
  ) {
    let users: [ComposeService] = all.filter {
      $0.mounts.contains { $0[["source"]]?.scalar == source }
    }
    let isWritten: Bool = users.flatMap(\.mounts).contains {
      $0[["source"]]?.scalar == source && !$0.isReadOnly
    }
    if !source.isEmpty, isWritten, users.count > 1 || replicas > 1 {
      omissions.append("the sharing of \(target) (each node has its own)")
    }
    if ["external", "driver_opts"].contains(where: {
      project.resolved[["volumes", source, $0]] != nil
    }) {
      omissions.append("the contents of the volume \(source)")
    }
  }

  private mutating func add(_ key: String, below folder: String, to files: inout JSON5Value) {
    for (_, use) in resolved[[key]]?.children ?? [] {
      let name: String = (use[["source"]] ?? use).scalar ?? ""
      let target: String = use[["target"]]?.scalar ?? name
      guard let path = project.resolved[[key, name, "file"]]?.scalar else {
        omissions.append("\(key).\(name), which is no file")
        continue
      }
      files = files.setting(
        target.hasPrefix("/") ? target : folder + target, to: .text(project.relative(path)))
    }
  }
}

extension JSON5Value {
  fileprivate var isReadOnly: Bool { self[["read_only"]]?.scalar == "true" }
}
