#if os(Linux)
package import OrreryPlatform
import OrreryLinux

/// The owner and the times that a real server sees of a file, in place of the real ones.
package struct FileAttributes {
  package struct Owner {
    package var user: uid_t
    package var group: gid_t

    package init(user: uid_t, group: gid_t) {
      self.user = user
      self.group = group
    }
  }

  /// Nil if the node has neither made the file nor given it away.
  package var owner: Owner?
  /// In nanoseconds since 1970; as on a file system with `noatime`, a read is no access.
  package var accessed: Int64
  package var modified: Int64
  package var changed: Int64

  package init(owner: Owner? = nil, time: Int64) {
    self.owner = owner
    accessed = time
    modified = time
    changed = time
  }

  /// A time in nanoseconds, within the years 1901 to 2242.
  package static func time(seconds: Int64, nanoseconds: Int64) -> Int64 {
    min(max(Int64(Int32.min), seconds), 1 << 33) * TimeSpec.second
      + min(max(0, nanoseconds), TimeSpec.second - 1)
  }

  /// The fraction is positive before 1970 too.
  package static func parts(of time: Int64) -> timespec {
    let fraction: Int64 = (time % TimeSpec.second + TimeSpec.second) % TimeSpec.second
    return timespec(tv_sec: Int((time - fraction) / TimeSpec.second), tv_nsec: Int(fraction))
  }
}
#endif
