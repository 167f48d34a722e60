#if os(Linux)
import OrreryDisk
import OrreryLinux
import OrreryPlatform

/// Wraps the handler of every system call that names a file of a volume that nodes share, by a path or a descriptor.
///
/// It finds those arguments by the formats that the table of system calls (`CallTable`) declares for them.
struct VolumeCalls: ServerCallHandler {
  /// A file of a shared volume that a call names by a path or a descriptor.
  struct Target {
    let mount: VolumeMount
    /// The file's name within the volume.
    let name: String
    /// The simulated disk's record of the file that the system call names; nil if no such file exists.
    let file: DataFile?
    /// The open file description, if the system call names a regular file by its descriptor.
    var open: DiskFile?
  }

  private static let makersOfChannels: [String] = ["mknod", "mknodat"]

  let call: CallContext

  var targets: [Target] {
    let formats: [ArgumentFormat] = thread.call?.row.arguments ?? []
    return formats.indices.flatMap { (index: Int) -> [Target] in
      switch formats[index] {
      case .path:
        let isRelative: Bool = index > 0 && formats[index - 1] == .descriptor
        return targets(of: isRelative ? call.entryAt(index - 1) : call.entry(index))
      case .descriptor where formats.dropFirst(index + 1).first != .path:
        return targets(of: call.location(of: call[index]))
      default: return []
      }
    }
  }

  /// The files of shared volumes that a location names; a symbolic link and its target may each lie in one.
  private func targets(of path: Location) -> [Target] {
    if path.isDescriptor {
      let known: (any OpenFile)? = process.files[path.descriptor]
      if let open = known as? DiskFile, let mount = host.mount(of: open.disk) {
        return [Target(mount: mount, name: open.data.name, file: open.data, open: open)]
      }
      guard known is DirectoryFile else { return [] }
    }
    guard let resolved = path.resolved else { return [] }
    let status: stat? = kernel.view.status(of: resolved)
    let own: [Target] = [host.mount(at: resolved)].compactMap(\.self).map { mount, name in
      Target(mount: mount, name: name, file: status.flatMap { mount.volume.disk[$0] })
    }
    guard status.map({ $0.st_mode & S_IFMT }) == S_IFLNK, !path.follows else { return own }
    return own + targets(of: Location(resolved, follows: true, in: call))
  }

  /// Lets `inotify_add_watch` execute, after noting whether it watches a shared volume, where other nodes can then wake
  /// the watcher.
  func watch(_ path: Location) -> Treatment {
    noteChannel(at: path)
    return .execute
  }

  /// Notes that a Unix socket or an inotify watch is about to be made at a path, if that lies in a shared volume.
  func noteChannel(at path: Location) {
    guard !host.mounts.isEmpty, let (mount, _) = path.resolved.flatMap(host.mount(at:)) else {
      return
    }
    mount.volume.noteAccess(to: nil, by: host.nodeIndex)
    mount.volume.hasChannels = true
  }

  /// Decides a call on a shared volume by its usual handler, once the simulation's time has caught up with the
  /// program's.
  ///
  /// Another node must not see a change before the time at which it is made.
  func decide(by handler: () -> Treatment) -> Treatment {
    guard thread.call?.sync == nil else { return handler() }
    guard clock.maySend else { return .postpone }
    let targets: [Target] = self.targets
    for target in targets {
      if call.name == "mmap" { target.file?.mappers.insert(host.nodeIndex) }
      guard target.mount.client == nil else { continue }
      target.mount.volume.noteAccess(to: target.file, by: host.nodeIndex)
      if Self.makersOfChannels.contains(call.name) { target.mount.volume.hasChannels = true }
    }
    let remote: [Target] = targets.filter { $0.mount.client != nil }
    return remote.isEmpty ? handler() : NFSCalls(call).decide(remote, by: handler)
  }
}
#endif
