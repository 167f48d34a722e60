#if os(Linux)
import Determinism

/// What a power loss takes from one file.
struct FileLoss {
  /// For each change the ranges that are lost; nil if it survives whole.
  var parts: [[Range<Int>]?] = []
  /// The size that is left; nil without a change.
  var size: Int?
  /// How many writes and how many pages of mappings it hit.
  var writes: Int = 0
  var pages: Int = 0
  /// Whether it left a write with sectors missing.
  var isTorn: Bool = false

  func clauses(about file: String) -> [String] {
    [(writes, "write", "to"), (pages, "page", "of a mapping of")].filter { $0.0 > 0 }.map {
      "\($0) unsynced \($1)\($0 == 1 ? "" : "s") \($2) \(file)\(isTorn ? " (torn)" : "")"
    }
  }
}

/// Chooses what a power loss spares of the unsynced changes of one file.
///
/// A page or sector always goes back to a state that it has had: once it loses a change, it loses all later ones.
struct Survival {
  enum Kind: Equatable {
    case nothing
    /// The changes up to one that the seed chooses, which may be cut at a page.
    case prefix
    /// A prefix of the changes to the size or the extents, while each overwritten page keeps a prefix of its own.
    case pages
    /// Whole changes up to one, of which each sector keeps a prefix of its own.
    case sectors
    /// The changes before a sequence, and of the write with that sequence the pages before an offset.
    case before(Int, cut: Int?)
    /// The changes before a sequence, and the later ones that need no commit of the journal.
    case overwrites(andAllBefore: Int)
    /// Everything, except that some overwritten pages lose their changes from a sequence on.
    case allBut(pages: Range<Int>, from: Int)

    static var everything: Kind { .before(.max, cut: nil) }
  }

  static let sector: Int = 512

  let kind: Kind
  let draw: Draw

  private var unit: Int { kind == .sectors ? Self.sector : FileBlocks.size }

  /// The changes of the prefix, with one that is cut.
  func reached(of changes: [UndoLog.Change]) -> ArraySlice<UndoLog.Change> {
    let (spared, cut) = prefix(of: changes)
    return changes.prefix(spared + (cut == nil ? 0 : 1))
  }

  /// How many whole changes the prefix has, and where it ends within the next one.
  private func prefix(of changes: [UndoLog.Change]) -> (spared: Int, cut: Int?) {
    switch kind {
    case .nothing: return (0, nil)
    case .allBut: return (changes.count, nil)
    case .overwrites(let end): return (changes.count { $0.stamp.sequence < end }, nil)
    case .before(let end, let cut):
      let isLogged: Bool = changes.contains { $0.stamp.sequence == end }
      return (changes.count { $0.stamp.sequence < end }, isLogged ? cut : nil)
    // Only a write of the prefix can be torn.
    case .sectors where draw.purpose(1).happens(.percent(50)): return (changes.count, nil)
    case .prefix, .pages, .sectors: break
    }
    let spared: Int = Int(draw.below(UInt64(changes.count + 1)))
    guard kind != .sectors, spared < changes.count else { return (spared, nil) }
    let cut: Int? = draw.purpose(1).element(of: Array(changes[spared].units(of: unit)))
    return (spared, cut.flatMap { $0 > changes[spared].range.lowerBound ? $0 : nil })
  }

  /// How many of its changes, given by their sequences, a page or sector keeps; nil if it follows the prefix.
  private func quota(at start: Int, of sequences: [Int]) -> Int? {
    switch kind {
    case .nothing, .before: nil
    case .overwrites: sequences.count
    case .allBut(let pages, let first): pages.contains(start) ? sequences.count { $0 < first } : nil
    case .prefix, .pages, .sectors:
      Int(draw.purpose(2 + UInt64(start)).below(UInt64(sequences.count + 1)))
    }
  }

  /// The sizes up to the sequence `committed` are durable.
  func loss(of changes: [UndoLog.Change], committed: Int) -> FileLoss {
    var loss: FileLoss = FileLoss(size: changes.first?.size)
    var units: Units = Units(of: changes, for: self)
    for (place, change) in changes.enumerated() {
      if case .resize(let size) = change.kind {
        let isKept: Bool = place < units.spared || change.stamp.sequence <= committed
        if isKept {
          loss.size = size
        } else {
          units.hasLostSize = true
          loss.writes = loss.writes + 1
        }
        loss.parts.append(isKept ? nil : [])
        continue
      }
      var (lost, end): ([Range<Int>], Int) = ([], 0)
      for start in change.units(of: unit) {
        let part: Range<Int> = change.range.clamped(to: start..<start + unit)
        if units.keeps(change, at: place, in: start) {
          end = part.upperBound
        } else {
          lost.append(part)
        }
      }
      loss.parts.append(lost.isEmpty ? nil : lost)
      guard change.kind == .write else {
        if !lost.isEmpty { loss.pages += 1 }
        loss.isTorn = loss.isTorn || !lost.isEmpty && end > 0
        if change.isSynced { loss.size = max(loss.size ?? 0, end) }
        continue
      }
      loss.size = max(loss.size ?? 0, place < units.spared ? change.range.upperBound : end)
      if !lost.isEmpty { loss.writes += 1 }
      loss.isTorn = loss.isTorn || kind == .sectors && place < units.spared && !lost.isEmpty
    }
    return loss
  }

  /// The fate of the pages or sectors, decided from the oldest change to the newest.
  private struct Units {
    let spared: Int
    var hasLostSize: Bool = false
    private let survival: Survival
    /// Where the first change after the prefix is cut.
    private let cut: Int
    /// How many more changes each unit keeps that has a prefix of its own.
    private var quotas: [Int: Int] = [:]
    private var broken: Set<Int> = []

    init(of changes: [UndoLog.Change], for survival: Survival) {
      let (kind, unit, (spared, cut)) = (survival.kind, survival.unit, survival.prefix(of: changes))
      self.survival = survival
      self.spared = spared
      self.cut = cut ?? 0
      var (sequences, free, grown): ([Int: [Int]], Set<Int>, Set<Int>) = ([:], [], [])
      for (place, change) in changes.enumerated() where kind != .nothing {
        let isStore: Bool = change.kind == .store
        for start in change.units(of: unit) where kind != .sectors || isStore || place < spared {
          sequences[start, default: []].append(change.stamp.sequence)
          if isStore || kind != .prefix { free.insert(start) }
          // The size reaches the disk only after the data that it covers, as with `data=ordered`.
          if change.grows, kind != .sectors { grown.insert(start) }
        }
      }
      for start in free.subtracting(grown) {
        quotas[start] = survival.quota(at: start, of: sequences[start] ?? [])
      }
    }

    mutating func keeps(_ change: UndoLog.Change, at place: Int, in start: Int) -> Bool {
      let isInPrefix: Bool = place < spared || place == spared && start < cut
      let needsPrefix: Bool =
        change.kind == .write && (change.isJournaled || survival.kind == .sectors)
      let isSpared: Bool =
        quotas[start].map { $0 > 0 && (isInPrefix || !needsPrefix) } ?? isInPrefix
      quotas[start]? -= 1
      guard !change.synced.contains(start) else { return true }
      if !isSpared || hasLostSize { broken.insert(start) }
      return !broken.contains(start)
    }
  }
}
#endif
