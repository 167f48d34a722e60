#if os(Linux)
import OrreryPlatform

/// Linux's `iovec`: the address and length of a buffer in a program's memory.
package struct IOVector: BitwiseCopyable {
  package let base: Pointer<UInt8>
  package let length: Int

  package init(base: Pointer<UInt8>, length: Int) {
    self.base = base
    self.length = length
  }
}

/// Linux's `struct statfs`, the result of the call of that name.
package struct FileSystemStatus: BitwiseCopyable {
  /// `EXT4_SUPER_MAGIC`.
  package static let ext4: Int = 0xef53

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

  package init(
    type: Int, blockSize: Int, blocks: Int, freeBlocks: Int, availableBlocks: Int, files: Int,
    freeFiles: Int, fragmentSize: Int
  ) {
    self.type = type
    self.blockSize = blockSize
    self.blocks = blocks
    self.freeBlocks = freeBlocks
    self.availableBlocks = availableBlocks
    self.files = files
    self.freeFiles = freeFiles
    self.fragmentSize = fragmentSize
  }
}

/// The head of a `linux_dirent64`; its name follows at once, then zeros up to its length.
package struct DirectoryEntry: BitwiseCopyable {
  package var inode: Int
  package var offset: Int
  package let length: UInt16
  package let type: UInt8

  package init(inode: Int, offset: Int, length: UInt16, type: UInt8) {
    self.inode = inode
    self.offset = offset
    self.length = length
    self.type = type
  }
}

/// The sixth argument of `pselect6`.
package struct MaskArgument: BitwiseCopyable {
  package let mask: Pointer<UInt64>
  let size: Int
}

/// The events of `poll` that go together, or that Swift's C library lacks.
package enum PollEvents {
  /// The events of a readable file: `POLLIN` and `POLLRDNORM`.
  package static let readable: Int32 = POLLIN | 0x40
  /// The events of a writable file: `POLLOUT` and `POLLWRNORM`.
  package static let writable: Int32 = POLLOUT | 0x100
  /// `POLLWRBAND`, which a UDP socket reports as well.
  package static let writableBand: Int32 = 0x200
}
#endif
