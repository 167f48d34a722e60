#if os(Linux)
import Determinism

/// What a power loss spares of a whole disk: a prefix of the journal, and a kind of `Survival` for each file.
///
/// Uniform draws seldom give the states that break recovery, in which all but one thing has reached the disk, or
/// only one. So those are drawn by name. `losePower` then adds what ext4's ordering demands.
struct CrashState {
  private enum Shape: CaseIterable {
    case prefixes, pages, cutWrite, oneGap, oneFileLost, oneFileKept, onlyNames, onlyData
  }

  private typealias Write = (file: DataFile, change: UndoLog.Change)

  /// Losing everything is what exposes an acknowledgement before the sync.
  private static let totalLoss: Ratio = .percent(30)

  /// How many entries of the journal survive at least.
  private(set) var keptEntries: Int = 0
  private var usual: Survival.Kind = .nothing
  private var exception: (file: DataFile, kind: Survival.Kind)?
  private let draw: Draw

  init(of disk: NodeDisk, by draw: Draw, tears: Bool) {
    self.draw = draw
    guard tears || !draw.happens(Self.totalLoss) else { return }
    keptEntries = Int(draw.purpose(1).below(UInt64(disk.journal.entries.count + 1)))
    if tears { usual = .sectors } else { choose(on: disk, by: draw.purpose(2)) }
  }

  func survival(of file: DataFile) -> Survival {
    let own: Survival.Kind? = exception?.file === file ? exception?.kind : nil
    return Survival(kind: own ?? usual, draw: draw.purpose(2 + UInt64(file.number)))
  }

  private mutating func choose(on disk: NodeDisk, by draw: Draw) {
    let files: [DataFile] = disk.exposedFiles.filter { !$0.log.changes.isEmpty }
    let crossing: Write? = Self.writeAcrossPage(in: files, by: draw.purpose(1))
    let firstName: Int? = disk.journal.firstName
    let weights: [UInt64] = Shape.allCases.map { shape in
      switch shape {
      case .prefixes, .pages: 1
      case .cutWrite: crossing == nil ? 0 : 5
      case .oneGap: files.isEmpty ? 0 : 2
      case .oneFileLost, .oneFileKept: files.count > 1 ? 2 : 0
      case .onlyNames: firstName == nil || files.isEmpty ? 0 : 3
      case .onlyData: firstName == nil || files.isEmpty ? 0 : 1
      }
    }
    let file: DataFile? = draw.purpose(2).element(of: files)
    switch Shape.allCases[draw.weighted(weights) ?? 0] {
    case .prefixes: usual = .prefix
    case .pages: usual = .pages
    case .cutWrite: if let crossing { cut(crossing, with: disk.journal, by: draw.purpose(3)) }
    case .oneGap:
      usual = .everything
      exception = file.map { ($0, Self.gap(in: $0.log.changes, by: draw.purpose(3))) }
    case .oneFileLost:
      usual = .everything
      exception = file.map { ($0, .nothing) }
    case .oneFileKept: exception = file.map { ($0, .everything) }
    case .onlyNames: keptEntries = disk.journal.entries.count
    case .onlyData:
      keptEntries = 0
      usual = disk.isExt4 ? .overwrites(andAllBefore: firstName ?? 0) : .everything
    }
  }

  /// Half of the time it is the latest, since the power loss may have been aimed at that.
  private static func writeAcrossPage(in files: [DataFile], by draw: Draw) -> Write? {
    let writes: [Write] = files.flatMap { file in
      file.log.changes.filter { $0.spans(FileBlocks.size) && !$0.isSynced }.map { (file, $0) }
    }
    guard draw.happens(.percent(50)) else { return draw.purpose(1).element(of: writes) }
    return writes.max { $0.change.stamp.sequence < $1.change.stamp.sequence }
  }

  /// Keeps all that came before a write, and some of its pages.
  private mutating func cut(_ write: Write, with journal: Journal, by draw: Draw) {
    let sequence: Int = write.change.stamp.sequence
    let borders: [Int] = Array(write.change.units(of: FileBlocks.size).dropFirst())
    keptEntries = journal.entries.count { $0.stamp.sequence < sequence }
    usual = .before(sequence, cut: nil)
    exception = (write.file, .before(sequence, cut: draw.element(of: borders)))
  }

  /// Loses one overwrite, or one page of it; appends reach the disk in order, so of those it loses the last.
  private static func gap(in changes: [UndoLog.Change], by draw: Draw) -> Survival.Kind {
    let page: Int = FileBlocks.size
    let grown: Set<Int> = Set(changes.filter(\.grows).flatMap { $0.units(of: page) })
    let free = { (change: UndoLog.Change) -> [Int] in
      change.units(of: page).filter { !grown.contains($0) && !change.synced.contains($0) }
    }
    guard let change = draw.element(of: changes.filter { !free($0).isEmpty }),
      let start = draw.purpose(1).element(of: free(change))
    else { return .before(changes.last?.stamp.sequence ?? 0, cut: nil) }
    let isWhole: Bool = draw.purpose(2).happens(.percent(50))
    return .allBut(
      pages: isWhole ? FileBlocks.covering(change.range) : start..<start + page,
      from: change.stamp.sequence)
  }
}
#endif
