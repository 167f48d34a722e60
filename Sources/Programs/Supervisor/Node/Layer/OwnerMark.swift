#if os(Linux)
import OrreryPlatform

/// Whom a program sees as the owner of a folder that stands in for one of the machine.
///
/// All of them really belong to us. The mark is a time of change, which a program never sees of a folder: it shows
/// through an overlay, and goes at the first change.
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
  /// Whether it belongs to a system user such as `mysql`, other than root and us.
  var isOfService: Bool { (1..<1_000).contains(st_uid) && st_uid != geteuid() }
}
#endif
