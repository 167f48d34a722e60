import Reporting
import OrreryCapture

/// Consecutive operations on one file that are told in one line, such as many writes and their sync.
struct FileActivity {
  typealias Operation = CapturedDisk.Operation

  private var operations: [Operation]
  private var syncs: Int = 0
  private var endsWithSync: Bool = false

  var moment: Moment { operations[0].moment }
  /// Whether a power loss undid any of the operations.
  var isLost: Bool { operations.contains { $0.loss != nil } }

  /// Whether the activity renames, removes or resizes a file, and so may destroy older data.
  var discards: Bool {
    switch operations[0].kind {
    case .rename, .remove, .resize: true
    default: false
    }
  }

  /// Merges a disk's operations into activities, leaving out scratch files.
  ///
  /// The beginning of a sync is kept only if `untilPowerLoss` is set and that sync never finished.
  static func all(in operations: ArraySlice<Operation>, untilPowerLoss: Bool = false)
    -> [FileActivity]
  {
    var all: [FileActivity] = []
    for (index, operation) in zip(operations.indices, operations) where !operation.isScratch {
      if operation.kind == .beginSync,
        !untilPowerLoss
          || operations[(index + 1)...].contains(where: { $0.name == operation.name && $0.endsSync }
          )
      {
        continue
      }
      if all.isEmpty || !all[all.count - 1].absorb(operation) {
        all.append(FileActivity(operations: [operation]))
      }
    }
    return all
  }

  /// Adds the next operation to this activity if it continues it, and returns whether it did.
  private mutating func absorb(_ next: Operation) -> Bool {
    let last: Operation = operations[operations.count - 1]
    let isAfterLoss: Bool = last.loss.map { $0.moment < next.moment } == true
    guard next.name == last.name, !isAfterLoss else { return false }
    switch (last.kind, next.kind) {
    case (.write, .sync), (.store, .sync): (syncs, endsWithSync) = (syncs + 1, true)
    case (.write(let old), .write(let new))
    where syncs == 0 || old.upperBound == new.lowerBound && next.loss == nil:
      operations.append(next)
      endsWithSync = false
    case (.store, .store), (.shortWrite, .shortWrite), (.failedSync, .failedSync), (.sync, .sync):
      operations.append(next)
    default: return false
    }
    return true
  }

  /// The activity in words, followed by `[LOST]` or `[TORN: ...]` if a power loss undid all or part of it.
  var words: String { action + fate }

  /// What the program does to the file, as a clause without a subject, such as `renames a to b`.
  var action: String {
    let first: Operation = operations[0]
    let name: String = first.name.isEmpty ? "a directory or the file system" : first.name
    return switch first.kind {
    case .write, .store: writing
    case .shortWrite(let range, let fitting):
      "tries to write \(range.count) bytes to \(name) at offset \(range.lowerBound): "
        + (fitting == 0
          ? "ENOSPC" : "the disk is full, and only the first \(fitting) are written")
    case .resize(let old, let new):
      "\(new < old ? "truncates" : "extends") \(name) from \(old) to \(new) bytes"
    case .rename(let old): "renames \(old) to \(name)"
    case .failedSync(let drops):
      "syncs \(name): EIO" + (drops ? ", and those pages never reach the disk" : "")
    case .create: "creates \(name)"
    case .remove: "removes \(name)"
    case .beginSync: "begins a sync of \(name), which does not finish"
    case .sync: "syncs \(name)"
    }
  }

  /// A clause that sums up consecutive writes to a file, such as `writes 8 bytes to wal at offset 0, and syncs it`.
  private var writing: String {
    let ranges: [Range<Int>] = operations.compactMap(\.range)
    let size: String = StoryWords.count(ranges.map(\.count).reduce(0, +), noun: "byte")
    let location: String =
      ranges.count == 1
      ? "at offset \(ranges[0].lowerBound)"
      : "in \(ranges.count) writes from offset \(ranges[0].lowerBound)"
    let way: String = if case .store = operations[0].kind { " through a mapping" } else { "" }
    let sync: String =
      syncs == 0 ? "" : endsWithSync ? ", and syncs it" : ", and has not synced the last"
    return "writes \(size) to \(operations[0].name)\(way) \(location)\(sync)"
  }

  /// The suffix `[LOST]` or `[TORN: ...]` for an activity that a power loss undid wholly or in part; empty otherwise.
  private var fate: String {
    let losses: [Int] = operations.compactMap { $0.loss?.bytes }
    guard !losses.isEmpty else { return "" }
    let (lost, all): (Int, Int) = (
      losses.reduce(0, +), operations.compactMap(\.range?.count).reduce(0, +)
    )
    return lost < all ? " [TORN: \(lost) of those bytes are lost]" : " [LOST]"
  }
}

extension CapturedDisk.Operation {
  /// The bytes of the file that the operation writes or tries to write; nil if it is no write.
  var range: Range<Int>? {
    switch kind {
    case .write(let range), .store(let range), .shortWrite(let range, _): range
    default: nil
    }
  }

  /// Whether the file holds nothing that must survive a crash, judging by the usual names of such files.
  var isScratch: Bool { ["-shm", ".pid", ".lock", ".pyc"].contains(where: name.hasSuffix) }

  /// Whether the operation is the end of a sync, successful or not.
  fileprivate var endsSync: Bool { if case .failedSync = kind { true } else { kind == .sync } }
}
