#if os(Linux)
import OrreryLinux
import OrreryCapture
import OrreryPlatform

/// What the disk adds to the capture of a run, from which stories tell the fate of each write.
extension NodeDisk {
  /// Takes in the writes and stores that have been logged since a file had so many changes.
  func captureWrites(to file: DataFile, after count: Int) {
    guard let capture, let handle = file.handle else { return }
    for change in file.log.changes.dropFirst(count) where !change.range.isEmpty {
      capture.write(
        handle.bytes(at: change.range.lowerBound, count: change.range.count),
        over: change.old(change.range.clamped(to: 0..<change.size)),
        at: change.range.lowerBound, of: (file.number, file.name), sequence: change.stamp.sequence)
    }
  }

  /// Gives a fate to the writes to the pages of a range, up to a sequence.
  func capture(
    _ fate: (Moment) -> CapturedDisk.Write.Fate, of file: DataFile,
    in range: Range<Int> = UndoLog.everything, through sequence: Int
  ) {
    capture?.settle(file: file.number, as: fate) {
      $0 <= sequence && $1.overlaps(FileBlocks.covering(range))
    }
  }

  /// Takes in what a power loss has made of the changes that a file had.
  func capture(_ loss: FileLoss, of changes: [UndoLog.Change], to file: DataFile) {
    guard let capture else { return }
    let lost: [Int: [Range<Int>]] = Dictionary(
      zip(changes, loss.parts).map { ($0.stamp.sequence, $1 ?? []) }, uniquingKeysWith: +)
    capture.settle(file: file.number, as: { .lost($0) }) { sequence, range in
      lost[sequence]?.contains { $0.overlaps(range) } ?? false
    }
    self.capture({ .writtenBack($0) }, of: file, through: .max)
  }
}
#endif
