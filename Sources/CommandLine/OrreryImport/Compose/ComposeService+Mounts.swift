import OrreryBase
import OrreryImages
import OrreryLinux
import OrreryPlatform
import OrreryUserFiles
import Supervisor
import Text

/// Converts a Compose service's mounts for Orrery's scenario file.
///
/// Volumes become folders on the simulated machine's disk, or volumes that machines share. Bind mounts, secrets and
/// configs become copies of the host's files.
extension ComposeService {
  /// A Compose service's mounts, grouped by the key that will list them in the generated scenario file: `disk`,
  /// `volumes`, `tmpfs`, `read_only` or `files`.
  private struct Layout {
    var disk: [String] = []
    var volumes: [String] = []
    var temporary: [String] = []
    var readOnly: [String] = []
    var files: JSON5Value = .object(of: [])
  }

  /// The host files and folders that the Compose service mounts and Orrery copies into its simulated machines, each
  /// with its target and absolute host path.
  var placements: [NodeLayout.Placement] {
    var converted: ComposeService = self
    converted.convertMounts(among: [self])
    return (converted.keys[["files"]]?.children ?? []).compactMap { path, source in
      source.scalar.map { NodeLayout.Placement(path: path, source: project.absolute($0)) }
    }
  }

  /// The services whose volumes this service mounts through `volumes_from`.
  var volumeSources: [(name: String, isReadOnly: Bool)] {
    (resolved[["volumes_from"]]?.scalars ?? []).map { entry in
      (project.service(in: entry.replacing(/:r[ow]$/, with: "")), entry.hasSuffix(":ro"))
    }
  }

  /// Returns the Compose service's mounts, including those that it inherits through `volumes_from` at paths where it
  /// has none of its own.
  ///
  /// The services in `all` must not depend on each other in a cycle.
  func mounts(among all: [ComposeService]) -> [ComposeMount] {
    let temporary: [String] = resolved[["tmpfs"]].map { $0.scalar.map { [$0] } ?? $0.scalars } ?? []
    var mounts: [ComposeMount] =
      (resolved[["volumes"]]?.children ?? []).map { ComposeMount($0.value, of: name, in: project) }
      + temporary.map { mount(of: "tmpfs", at: String($0.prefix { $0 != ":" })) }
    for (other, isReadOnly) in volumeSources.reversed() where other != name {
      guard let source = all.first(where: { $0.name == other }) else { continue }
      for var inherited in source.mounts(among: all)
      where inherited.kind != "tmpfs" && !mounts.contains(where: { $0.target == inherited.target })
      {
        inherited.isReadOnly = inherited.isReadOnly || isReadOnly
        mounts.append(inherited)
      }
    }
    guard all.contains(where: { $0.volumeSources.contains { $0.name == name } }) else {
      return mounts
    }
    let declared: [ComposeMount] = (imageVolumes ?? []).map { mount(of: "volume", at: $0) }
    return mounts + declared.filter { own in !mounts.contains { $0.target == own.target } }
  }

  private func mount(of kind: String, at target: String) -> ComposeMount {
    ComposeMount(
      .object(of: [("type", .text(kind)), ("target", .text(target))]), of: name, in: project)
  }

  mutating func convertMounts(among all: [ComposeService]) {
    let sharing: ComposeSharing = ComposeSharing(among: all)
    var layout: Layout = Layout()
    for mount in sharing.mounts(of: name) {
      if let refusal = mount.refusal {
        refusals.append(refusal)
      } else if mount.isPossible {
        add(mount, as: sharing.volume(for: mount), to: &layout)
        noteDifferences(of: mount, in: sharing)
      } else if mount.target != "/dev/shm" {
        omissions.append("the \(mount.kind) at \(mount.target)")
      }
    }
    for (key, folder) in [("secrets", "/run/secrets/"), ("configs", "/")] {
      add(key, below: folder, to: &layout)
    }
    uncoverFiles(of: &layout)
    noteFiles(of: layout, in: sharing)
    for (other, _) in volumeSources
    where all.first(where: { $0.name == other })?.imageVolumes == nil {
      omissions.append(
        all.contains { $0.name == other }
          ? "any VOLUME of the image of \(other), which was not at hand" : "the volumes of \(other)"
      )
    }
    set("secret_files", all: relocatedSecrets)
    set("disk", all: layout.disk)
    set("volumes", all: layout.volumes)
    set("tmpfs", all: layout.temporary)
    set("files", layout.files.children.isEmpty ? nil : layout.files)
    set("read_only", all: layout.readOnly)
  }

  private func add(_ mount: ComposeMount, as volume: String?, to layout: inout Layout) {
    guard mount.kind != "tmpfs" else { return layout.temporary.append(mount.target) }
    if mount.isCopied {
      layout.files = layout.files.setting(mount.target, to: .text(project.relative(mount.store)))
    }
    if let volume {
      return layout.volumes.append("\(volume):\(mount.target)" + (mount.isReadOnly ? ":ro" : ""))
    }
    if mount.isReadOnly { layout.readOnly.append(mount.target) }
    if !mount.isCopied || !mount.isFile && !mount.isReadOnly { layout.disk.append(mount.target) }
  }

  /// Adds a warning for each way in which a mount will behave differently in the simulation than under Docker, such as
  /// an ignored `nocopy`.
  private mutating func noteDifferences(of mount: ComposeMount, in sharing: ComposeSharing) {
    if mount.kind == "bind", !mount.isCopied {
      // Docker too makes an empty folder, which is all that a server needs for its data.
      let isForData: Bool = sharing.isWritten(mount) && !mount.store.contains(/[^\/]\.\w+$/)
      omit("\(project.relative(mount.store)), which is missing", isHarmless: isForData)
    }
    let isCommon: Bool = sharing.users(of: mount).count > 1 || replicas > 1
    if mount.isFile, isCommon, sharing.isWritten(mount) {
      omissions.append("the sharing of writes to the file \(mount.target)")
    }
    if mount.isNoCopy { omit("nocopy at \(mount.target)", isHarmless: !isCommon) }
    guard mount.kind == "volume", let volume = project.resolved[["volumes", mount.source]] else {
      return
    }
    if volume[["driver_opts", "type"]]?.scalar == "tmpfs" {
      harmlessOmissions.append("the driver_opts of the volume \(mount.source)")
    } else if volume[["driver_opts"]] != nil || volume[["external"]]?.scalar ?? "false" != "false" {
      omissions.append("the contents of the volume \(mount.source)")
    }
  }

  /// Handles a host file or folder that is mounted inside a tmpfs or shared volume, by putting its folder on the
  /// simulated machine's own disk.
  ///
  /// Orrery copies such a file instead of mounting it, so the tmpfs would otherwise hide it, and the shared volume
  /// would show it to other machines.
  private mutating func uncoverFiles(of layout: inout Layout) {
    let usual = { (path: String) -> String in path.replacing(/^\/var\/run(?=\/|$)/, with: "/run") }
    let shared: [String] = layout.volumes.map { String($0.split(separator: ":")[1]) }
    for (path, source) in layout.files.children where !(layout.disk + shared).contains(path) {
      let isFolder: Bool = source.scalar.map { UserPath.isFolder(project.absolute($0)) } == true
      let outer: String? = (layout.temporary + layout.disk + shared)
        .filter { usual(path).hasPrefix(usual($0) + "/") }.max { usual($0).count < usual($1).count }
      guard let outer, !layout.disk.contains(outer), isFolder || !shared.contains(outer) else {
        continue
      }
      let folder: String = isFolder ? path : (path + "/..").normalizedPath
      if usual(folder) == usual(outer) {
        layout.temporary.removeAll { $0 == outer }
        omissions.append("the tmpfs at \(outer), which would hide \(path)")
      } else {
        layout.disk.append(folder)
      }
    }
  }

  /// Adds a warning for each host file that this Compose service mounts inside a shared volume and the volume's other
  /// users do not.
  ///
  /// Docker hides such a file from the other containers, but in the simulation they see it.
  private mutating func noteFiles(of layout: Layout, in sharing: ComposeSharing) {
    let mounts: [ComposeMount] = sharing.mounts(of: name)
    for (path, _) in layout.files.children {
      guard
        let outer = mounts.filter({ path.isPath(within: $0.target) && !$0.isFile })
          .max(by: { $0.target.count < $1.target.count }),
        outer.target != path, sharing.volume(for: outer) != nil
      else { continue }
      let store: String? = mounts.first { $0.target == path }?.store
      let isEverywhere: Bool = sharing.users(of: outer).allSatisfy { service, other in
        service == name
          || sharing.mounts(of: service).contains {
            $0.store == store && $0.target == other.target + path.dropFirst(outer.target.count)
          }
      }
      if !isEverywhere { omissions.append("hiding \(path) from the others that mount its volume") }
    }
  }

  /// The host paths of the Compose secrets that the service mounts outside `/run/secrets`.
  ///
  /// The generated scenario file must list them, as `secret_files`, for Orrery to mask their contents in its output.
  private var relocatedSecrets: [String] {
    (resolved[["secrets"]]?.children ?? []).compactMap { (_, use) -> String? in
      guard let target = use[["target"]]?.scalar, target.hasPrefix("/"),
        !target.hasPrefix("/run/secrets/"),
        let path = project.resolved[["secrets", use[["source"]]?.scalar ?? "", "file"]]?.scalar
      else { return nil }
      return project.relative(path)
    }
  }

  /// Adds the Compose service's `secrets` or `configs`, as `key` says, to the files that are copied into its simulated
  /// machines.
  ///
  /// A relative target path lies below `folder`.
  private mutating func add(_ key: String, below folder: String, to layout: inout Layout) {
    for (_, use) in resolved[[key]]?.children ?? [] {
      let name: String = (use[["source"]] ?? use).scalar ?? ""
      let written: String = use[["target"]]?.scalar ?? name
      let target: String = (written.hasPrefix("/") ? written : folder + written).normalizedPath
      if let path = project.resolved[[key, name, "file"]]?.scalar {
        layout.files = layout.files.setting(target, to: .text(project.relative(path)))
        layout.readOnly.append(target)
      } else if let text = content(of: name, among: key) {
        layout.files = layout.files.setting(target, to: .object(of: [("content", .text(text))]))
        let mode: String = use[["mode"]]?.scalar ?? "0"
        if (Int(mode, radix: mode.hasPrefix("0") ? 8 : 10) ?? 0) & 0o111 != 0 {
          omissions.append("the execute permission of \(target)")
        }
      } else {
        omissions.append("\(key).\(name), which comes from neither a file nor a variable")
      }
    }
  }

  /// Returns the text to write into the generated scenario file for a Compose secret or config that is defined by
  /// `environment` or `content`.
  ///
  /// References such as `${NAME}` stay in the text. The result is nil for a secret whose value is written out in the
  /// Compose file.
  private func content(of name: String, among key: String) -> String? {
    if let variable = project.resolved[[key, name, "environment"]]?.scalar {
      return "${\(variable)?}"
    }
    guard
      let text = project.written[[key, name, "content"]]?.scalar.map({ project.concealing($0) })
    else { return nil }
    return key == "configs" || text.wholeMatch(of: /\$\{\w+\}\n?/) != nil ? text : nil
  }
}
