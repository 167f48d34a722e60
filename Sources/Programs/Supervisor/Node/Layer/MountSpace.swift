#if os(Linux)
import CSupervisor
import OrreryPlatform

/// A user and a mount namespace that last without a process, with a tmpfs that this process can reach too.
final class MountSpace: @unchecked Sendable {
  let handles: orrery_space
  /// Where the tmpfs is in the namespace.
  let inside: String
  private let descriptors: [Descriptor]

  /// `user` is our user and group ID in it.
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

  /// The ID that a space must have been made with to hold others.
  static let outerUser: uid_t = 1_000

  /// Where the tmpfs is for this process.
  var outside: String { "/proc/self/fd/\(handles.folder)" }

  /// Returns 0 or an errno; the paths are those of the namespace.
  func mount(_ source: String, at target: String, as kind: orrery_mount_kind) -> Int32 {
    source.withCString { source in
      target.withCString { target in
        orrery_mount_in([handles], [orrery_mount(source: source, target: target, kind: kind)])
      }
    }
  }
}
#endif
