#if os(Linux) && arch(x86_64)
import OrreryPlatform

/// `iovec`.
struct IOVector: BitwiseCopyable {
  let base: Pointer<UInt8>
  let length: Int
}

/// `statfs`.
struct FileSystemStatus: BitwiseCopyable {
  /// `EXT4_SUPER_MAGIC`.
  static let ext4: Int = 0xef53

  let type: Int
  let blockSize: Int
  let blocks: Int
  let freeBlocks: Int
  let availableBlocks: Int
  let files: Int
  let freeFiles: Int
  var identifier: Int = 0
  var longestName: Int = 255
  let fragmentSize: Int
  /// `ST_VALID`, which says that this field is filled in.
  var flags: Int = 0x20
  var spare: InlineArray<4, Int> = InlineArray(repeating: 0)
}

/// The head of a `linux_dirent64`; its name follows at once, then zeros up to its length.
struct DirectoryEntry: BitwiseCopyable {
  var inode: Int
  var offset: Int
  let length: UInt16
  let type: UInt8
}

/// The sixth argument of `pselect6`.
struct MaskArgument: BitwiseCopyable {
  let mask: Pointer<UInt64>
  let size: Int
}

#endif
