#if os(Linux)
import OrreryPlatform

/// A marker on a folder that stands in for one of the machine, which says whether programs see root or the node as its
/// owner.
///
/// All such folders really belong to Orrery's user. The marker is a special mtime, since programs never see a folder's
/// real one: it shows through an overlay, and goes at the first change.
enum OwnerMark: Int {
  case machine = 1
  case node = 2

  private static let seconds: Int = 0x4f52

  init?(of status: stat) {
    guard status.st_mtim.tv_sec == Self.seconds else { return nil }
    self.init(rawValue: status.st_mtim.tv_nsec)
  }

  func put(on path: String) {
    let time: timespec = timespec(tv_sec: Self.seconds, tv_nsec: rawValue)
    utimensat(AT_FDCWD, path, [time, time], AT_SYMLINK_NOFOLLOW)
  }
}

extension stat {
  /// Whether the file belongs to a system user such as `mysql`, other than root and Orrery's own user.
  var isOfService: Bool { (1..<1_000).contains(st_uid) && st_uid != geteuid() }
}
#endif
