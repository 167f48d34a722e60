#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Changes of a file's mode, owner, times and extended attributes, and undoing those.
extension NodeDisk {
  /// What a file had before such a change.
  struct SavedInode {
    let file: DataFile
    let name: String
    let mode: mode_t
    let modified: Int64
    let attributes: FileAttributes?
    let extended: [DataFile.ExtendedAttribute]
  }

  /// Begins a change that `fsync` commits and `fdatasync` does not; `part` names it in stories.
  package func beginChange(of part: String, in file: DataFile, withMode mode: Int) -> DiskChange {
    let old: SavedInode = SavedInode(
      file: file, name: file.name, mode: mode_t(mode), modified: file.modified,
      attributes: file.attributes, extended: file.extended)
    return DiskChange { [self] result in
      guard result >= 0 else { return }
      let stamp: DiskStamp = stamp()
      journal.append(.changed(part, from: old), at: stamp)
      file.inodeChange = stamp
      file.attributeChange = stamp.sequence
      note(.setAttribute, of: file.name)
    }
  }

  /// Gives each file the extended attributes that its name has on the disk from which it was copied.
  package func copyExtendedAttributes(of other: NodeDisk) {
    guard other.files.values.contains(where: { !$0.extended.isEmpty }) else { return }
    for (path, status) in entries { self[status]?.extended = other.file(at: path)?.extended ?? [] }
  }

  func restore(_ old: SavedInode) {
    old.file.modified = old.modified
    old.file.attributes = old.attributes
    old.file.extended = old.extended
    // It may have lost that name and kept another. Without any, undoing its removal restores the mode.
    let name: String? =
      file(at: old.name) === old.file
      ? old.name : entries.first { self[$0.status] === old.file }?.path
    if let name { setMode(of: name, to: old.mode) }
  }

  func setMode(of name: String, to mode: mode_t) {
    // `chmod` would follow a symbolic link.
    if mode & S_IFMT != S_IFLNK { chmod(FileName.bytes(of: real(name)), mode & 0o7777) }
  }
}
#endif
