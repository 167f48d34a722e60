#if os(Linux)
package import OrreryPlatform

/// A file with its present contents, through whichever mount.
package struct FileIdentity: Hashable {
  private let numbers: [Int]

  package init(_ status: stat) {
    numbers = [
      Int(truncatingIfNeeded: status.st_ino), status.st_size, status.st_ctim.tv_sec,
      status.st_ctim.tv_nsec,
    ]
  }
}
#endif
