#if os(Linux)
import CSupervisor
import OrreryPlatform

/// A user and a mount namespace that last without a process, with a tmpfs that this process can reach too.
final class MountSpace: @unchecked Sendable {
  let handles: orrery_space
  /// The path of the tmpfs within the namespace.
  let inside: String
  private let descriptors: [Descriptor]

  /// Creates the namespaces, within `outer` if given, with a tmpfs at a path; Orrery has the user and group ID `user`
  /// there.
  init(in outer: MountSpace?, as user: uid_t, at path: String, options: String)
    throws(ProgramFailure)
  {
    var (made, step): (orrery_space, UnsafePointer<CChar>?) = (orrery_space(), nil)
    let (ownUser, ownGroup): (uid_t, gid_t) =
      outer == nil ? (geteuid(), getegid()) : (Self.outerUser, Self.outerUser)
    let outers: [orrery_space] = outer.map { [$0.handles] } ?? []
    let code: Int32 = outers.withUnsafeBufferPointer { outers in
      orrery_make_space(
        outers.isEmpty ? nil : outers.baseAddress, "\(user) \(ownUser) 1", "\(user) \(ownGroup) 1",
        path, options, &made, &step)
    }
    let opened: [Descriptor] = [made.user, made.mounts, made.folder].map { Descriptor(owning: $0) }
    if let step { throw .notStarted(call: String(cString: step), code: code) }
    (handles, inside, descriptors) = (made, path, opened)
  }

  /// The user and group ID that Orrery must have in a user namespace in which it creates nested namespaces.
  static let outerUser: uid_t = 1_000

  /// The path by which this process reaches the namespace's tmpfs.
  var outside: String { "/proc/self/fd/\(handles.folder)" }

  /// Makes a mount in the namespace, with paths as they are seen there; returns zero or an errno.
  func mount(_ source: String, at target: String, as kind: orrery_mount_kind) -> Int32 {
    source.withCString { source in
      target.withCString { target in
        orrery_mount_in([handles], [orrery_mount(source: source, target: target, kind: kind)])
      }
    }
  }
}
#endif
