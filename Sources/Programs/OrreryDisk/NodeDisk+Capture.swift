#if os(Linux)
import OrreryLinux
import OrreryCapture
import OrreryPlatform

/// What the disk adds to the capture of a run, from which stories tell the fate of each write.
extension NodeDisk {
  /// Takes in the writes and stores that have been logged since a file had so many changes.
  func captureWrites(to file: DataFile, after count: Int) {
    guard let capture, let handle = file.handle else { return }
    for change in file.log.changes.dropFirst(count) {
      let kind: CapturedDisk.Operation.Kind =
        switch change.kind {
        case .write: .write(change.range)
        case .store: .store(change.range)
        case .resize(let size): .resize(from: change.size, to: size)
        }
      capture.add(kind, of: file.name, sequence: change.stamp.sequence)
      guard !change.range.isEmpty else { continue }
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
    file.capture?.settle(file: file.number, as: fate) {
      $0 <= sequence && $1.overlaps(FileBlocks.covering(range))
    }
  }

  /// Call before the journal is undone; a file's own log tells of its sizes.
  func captureLossOfNames() {
    guard let capture else { return }
    var lost: [Int: Int] = [:]
    for record in journal.entries {
      switch record.entry {
      case .made, .removed, .renamed: lost[record.stamp.sequence] = 0
      case .exchanged, .changed, .resized, .flushed: break
      }
    }
    capture.undo(lost)
  }

  /// Takes in what a power loss has made of the changes that a file had.
  func capture(_ loss: FileLoss, of changes: [UndoLog.Change], to file: DataFile) {
    guard let capture else { return }
    let lost: [Int: [Range<Int>]] = Dictionary(
      zip(changes, loss.parts).compactMap { change, parts in
        parts.map { (change.stamp.sequence, $0) }
      }, uniquingKeysWith: +)
    capture.undo(lost.mapValues { $0.map(\.count).reduce(0, +) })
    capture.settle(file: file.number, as: { .lost($0) }) { sequence, range in
      lost[sequence]?.contains { $0.overlaps(range) } ?? false
    }
    self.capture({ .writtenBack($0) }, of: file, through: .max)
  }
}
#endif
