#if os(Linux)
package import OrreryPlatform

/// Identifies a file together with its present contents, by inode, size and ctime, whichever mount it is seen through.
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
