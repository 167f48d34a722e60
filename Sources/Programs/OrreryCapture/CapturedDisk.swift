/// A record of the writes and other operations on one node's disk, with whether each became durable or was lost.
package final class CapturedDisk {
  /// The bytes that one write changed in a file.
  package struct Write: Sendable {
    package enum Fate: Sendable {
      case unsynced
      case synced(Moment)
      /// The kernel wrote the bytes back without being asked, or they survived a power loss unsynced.
      case writtenBack(Moment)
      /// A power loss undid the write, or a failed sync dropped its page.
      case lost(Moment)
    }

    /// The number that identifies the file within the run, and the file's name at the time of the write.
    package let file: (number: Int, name: String)
    /// Where `bytes` begin in the file.
    ///
    /// Unchanged bytes at either end of the write are left out, since databases rewrite whole pages.
    package let offset: Int
    package let bytes: [UInt8]
    /// When the write happened; for a store through a memory mapping, when a sync or a scan first noticed it.
    package let moment: Moment
    package fileprivate(set) var fate: Fate = .unsynced
    /// The write's position among all changes of the disk.
    fileprivate let sequence: Int

    package var range: Range<Int> { offset..<offset + bytes.count }
  }

  /// Something that a program has done to the disk, or has tried to do.
  package struct Operation: Sendable {
    package enum Kind: Equatable, Sendable {
      case write(Range<Int>)
      /// A write through a memory mapping, which is noticed only later.
      case store(Range<Int>)
      /// A write of which only `fitting` bytes had room on the disk.
      case shortWrite(Range<Int>, fitting: Int)
      case resize(from: Int, to: Int)
      case rename(from: String)
      case failedSync(dropsPages: Bool)
      case create, remove, beginSync, sync
    }

    package let kind: Kind
    /// The file's name; empty for a sync of a directory or of the whole disk.
    package let name: String
    package let moment: Moment
    /// The power loss that undid the operation, and for a write the number of bytes that were lost.
    package fileprivate(set) var loss: (moment: Moment, bytes: Int)?
    /// The operation's position among all changes of the disk; nil if it changed nothing.
    fileprivate let sequence: Int?
  }

  /// Unsynced changes that a power loss has undone.
  package struct LostChange: Sendable {
    /// The changes as a noun phrase, such as `2 unsynced writes to log`.
    package let text: String
    /// The names of the files that were changed.
    package let files: [String]
    /// Whether the change was to a name or an inode, and not to the contents of a file.
    package let isOfMetadata: Bool

    package init(_ text: String, to files: [String], isOfMetadata: Bool) {
      (self.text, self.files, self.isOfMetadata) = (text, files, isOfMetadata)
    }
  }

  /// The truncation of a file to `size`, or if that is nil, the removal of the file's last name.
  package typealias Cut = (file: Int, name: String, size: Int?, moment: Moment)

  package private(set) var writes: [Write] = []
  package private(set) var operations: [Operation] = []
  package private(set) var cuts: [Cut] = []
  /// What each power loss took.
  package private(set) var powerLosses: [(moment: Moment, items: [LostChange])] = []
  /// Whether a program has mapped a file writable, so that some writes are noticed late.
  package var hasMappings: Bool = false
  /// An offset that is added to inode numbers.
  ///
  /// It grows at each wipe, since new files then reuse the numbers of old ones.
  private var generation: Int = 0
  /// How many operations precede the last wipe; their sequence numbers are void, since counting restarts at a wipe.
  private var operationsBeforeWipe: Int = 0
  private weak var capture: RunCapture?
  /// For each file, the indices in `writes` of those that are neither durable nor lost yet.
  private var unsynced: [Int: [Int]] = [:]

  init(in capture: RunCapture) { self.capture = capture }

  /// Records a write; `old` holds the bytes that it replaces, and is shorter if the write extends the file.
  package func write(
    _ bytes: [UInt8], over old: [UInt8], at offset: Int, of file: (number: Int, name: String),
    sequence: Int
  ) {
    var (start, end): (Int, Int) = (0, bytes.count)
    while start < min(end, old.count), bytes[start] == old[start] { start += 1 }
    while end > start, end <= old.count, bytes[end - 1] == old[end - 1] { end -= 1 }
    // Zeros only make room for later writes.
    guard bytes[start..<end].contains(where: { $0 != 0 }),
      let moment = capture?.stamp(keeping: end - start)
    else { return }
    unsynced[file.number, default: []].append(writes.count)
    writes.append(
      Write(
        file: (generation + file.number, file.name), offset: offset + start,
        bytes: Array(bytes[start..<end]), moment: moment,
        sequence: sequence))
  }

  /// Sets the fate of those unsynced writes of a file that `isPicked` selects by their sequence number and range.
  package func settle(
    file: Int, as fate: (Moment) -> Write.Fate, where isPicked: (Int, Range<Int>) -> Bool
  ) {
    guard let moment = capture?.stamp(), var open = unsynced.removeValue(forKey: file) else {
      return
    }
    open.removeAll { index in
      guard isPicked(writes[index].sequence, writes[index].range) else { return false }
      writes[index].fate = fate(moment)
      return true
    }
    unsynced[file] = open
  }

  package func add(_ kind: Operation.Kind, of name: String, sequence: Int? = nil) {
    guard let moment = capture?.stamp(keeping: 0) else { return }
    operations.append(Operation(kind: kind, name: name, moment: moment, sequence: sequence))
  }

  /// Marks the operations that a power loss undoes; `bytes` maps the sequence number of each to the bytes that it
  /// loses.
  package func undo(_ bytes: [Int: Int]) {
    guard let first = bytes.keys.min(), let moment = capture?.stamp() else { return }
    for index in operations.indices.dropFirst(operationsBeforeWipe).reversed() {
      guard let sequence = operations[index].sequence else { continue }
      guard sequence >= first else { return }
      if let count = bytes[sequence] { operations[index].loss = (moment, count) }
    }
  }

  package func cut(file: Int, named name: String, to size: Int?) {
    if let moment = capture?.stamp(keeping: 0) {
      cuts.append((generation + file, name, size, moment))
    }
  }

  package func losePower(taking items: [LostChange]) {
    if let moment = capture?.stamp() { powerLosses.append((moment, items)) }
  }

  package func wipe() {
    (unsynced, generation, operationsBeforeWipe) = ([:], generation + 1 << 32, operations.count)
  }
}
