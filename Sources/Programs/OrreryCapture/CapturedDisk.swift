/// The writes to one node's disk, each with what became of it.
package final class CapturedDisk {
  package struct Write: Sendable {
    package enum Fate: Sendable {
      case unsynced
      case synced(Moment)
      /// The kernel wrote it back without being asked, or a power loss spared it.
      case writtenBack(Moment)
      /// A power loss undid it, or a failed sync dropped its page.
      case lost(Moment)
    }

    /// What tells its file from all others, and its name at the time.
    package let file: (number: Int, name: String)
    /// Without the bytes at either end that it left as they were, since databases rewrite whole pages.
    package let offset: Int
    package let bytes: [UInt8]
    /// For a store through a mapping, when a sync or a scan came upon it.
    package let moment: Moment
    package fileprivate(set) var fate: Fate = .unsynced
    /// Its place among all changes of the disk.
    fileprivate let sequence: Int

    package var range: Range<Int> { offset..<offset + bytes.count }
  }

  /// Something that a program has done to the disk, or has tried to.
  package struct Operation: Sendable {
    package enum Kind: Equatable, Sendable {
      case write(Range<Int>)
      /// Through a mapping; it is noticed late.
      case store(Range<Int>)
      /// A write of which the disk had room for only so many bytes.
      case shortWrite(Range<Int>, fitting: Int)
      case resize(from: Int, to: Int)
      case rename(from: String)
      case failedSync(dropsPages: Bool)
      case create, remove, beginSync, sync
    }

    package let kind: Kind
    /// Empty for a sync of a directory or of everything.
    package let name: String
    package let moment: Moment
    /// The power loss that undid it, and how many bytes of a write that took.
    package fileprivate(set) var loss: (moment: Moment, bytes: Int)?
    /// Nil if it changed nothing.
    fileprivate let sequence: Int?
  }

  /// A file is truncated to a size, or without one loses its last name.
  package typealias Cut = (file: Int, name: String, size: Int?, moment: Moment)

  package private(set) var writes: [Write] = []
  package private(set) var operations: [Operation] = []
  package private(set) var cuts: [Cut] = []
  /// What each power loss took, as clauses that name files.
  package private(set) var powerLosses: [(moment: Moment, items: [String])] = []
  /// Whether a program has mapped a file writable, so that some writes are noticed late.
  package var hasMappings: Bool = false
  /// The files that follow a wipe get the inode numbers of those before, so this is added to them.
  private var generation: Int = 0
  /// Sequences begin anew after a wipe.
  private var operationsBeforeWipe: Int = 0
  private weak var capture: RunCapture?
  /// The places of the writes whose fate is open, by file.
  private var unsynced: [Int: [Int]] = [:]

  init(in capture: RunCapture) { self.capture = capture }

  /// `old` is what the file held there, as far as it reached.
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

  /// Gives a fate to the unsynced writes of a file that a test of their sequence and range picks.
  package func settle(
    file: Int, as fate: (Moment) -> Write.Fate, where isPicked: (Int, Range<Int>) -> Bool
  ) {
    guard let moment = capture?.stamp(), var open = unsynced.removeValue(forKey: file) else {
      return
    }
    open.removeAll { place in
      guard isPicked(writes[place].sequence, writes[place].range) else { return false }
      writes[place].fate = fate(moment)
      return true
    }
    unsynced[file] = open
  }

  package func add(_ kind: Operation.Kind, of name: String, sequence: Int? = nil) {
    guard let moment = capture?.stamp(keeping: 0) else { return }
    operations.append(Operation(kind: kind, name: name, moment: moment, sequence: sequence))
  }

  /// Marks the changes that a power loss undoes, given the bytes that it takes from each sequence.
  package func undo(_ bytes: [Int: Int]) {
    guard let first = bytes.keys.min(), let moment = capture?.stamp() else { return }
    for place in operations.indices.dropFirst(operationsBeforeWipe).reversed() {
      guard let sequence = operations[place].sequence else { continue }
      guard sequence >= first else { return }
      if let count = bytes[sequence] { operations[place].loss = (moment, count) }
    }
  }

  package func cut(file: Int, named name: String, to size: Int?) {
    if let moment = capture?.stamp(keeping: 0) {
      cuts.append((generation + file, name, size, moment))
    }
  }

  package func losePower(taking items: [String]) {
    if let moment = capture?.stamp() { powerLosses.append((moment, items)) }
  }

  package func wipe() {
    (unsynced, generation, operationsBeforeWipe) = ([:], generation + 1 << 32, operations.count)
  }
}
