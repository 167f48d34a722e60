// Never `package import`: it keeps the whole module from being specialised with these types elsewhere.
public import Determinism

/// The side of files that belongs to the simulated disk.
extension Files {
  /// What active faults make of a sync.
  package struct Conditions {
    /// Whether it fails with `EIO`.
    package var fails: Bool = false
    /// Whether the pages of a failed sync count as clean.
    package var dropsPages: Bool = false
    /// How many sectors all files together may take.
    package var capacity: Int = .max
    /// Which sector goes to the wrong place, and where to.
    package var misdirection: UInt64?

    package init() {}
  }

  /// What a power loss took.
  package struct Loss {
    package var sectors: Int = 0
    package var isTorn: Bool = false
    /// One phrase for each file that lost writes, and for each lost change of the directory.
    package var items: [Sentence] = []
  }

  /// The number of sectors that all files take on the disk.
  package var extent: Int { inodes.values.reduce(0) { $0 + $1.extent } }

  /// Whether there is no file, in the page cache or on the disk.
  package var isEmpty: Bool { inodes.isEmpty }

  /// The syncs that the disk works on.
  package var syncsUnderWay: [FileSync] { syncs.filter(\.hasBegun).map(\.ticket) }

  /// Begins a sync that waits for no other of its file, if there is one.
  package mutating func beginSync() -> FileSync? {
    for place in syncs.indices where !syncs[place].hasBegun {
      let inode = syncs[place].inode
      guard !syncs[..<place].contains(where: { $0.inode == inode }) else { continue }
      syncs[place].hasBegun = true
      return syncs[place].ticket
    }
    return nil
  }

  /// What a sync is about, in words.
  package func subject(of ticket: FileSync) -> String? {
    syncs.first { $0.ticket == ticket }?.name
  }

  /// Does the work of a sync; it stays under way until `acknowledge`.
  package mutating func finish(
    _ ticket: FileSync, under conditions: Conditions = Conditions()
  ) -> (failure: JournalFailure?, isMisdirected: Bool) {
    guard let inode = syncs.first(where: { $0.ticket == ticket })?.inode else {
      guard !conditions.fails else { return (.syncFailed, false) }
      directory.persist(through: ticket)
      collectGarbage()
      return (nil, false)
    }
    guard inodes[inode] != nil else { return (nil, false) }
    if conditions.fails {
      if conditions.dropsPages { self[inode].persist(through: ticket, dropsPages: true) }
      return (.syncFailed, false)
    }
    let growth = self[inode].growth(through: ticket)
    if growth > 0, growth > conditions.capacity - extent { return (.full, false) }
    if let place = conditions.misdirection {
      return (nil, misdirect(inode, through: ticket, place: place))
    }
    self[inode].persist(through: ticket, dropsPages: false)
    return (nil, false)
  }

  /// Forgets a sync whose result the process has learnt, so that the next of its file can begin.
  package mutating func acknowledge(_ ticket: FileSync) {
    syncs.removeAll { $0.ticket == ticket }
  }

  /// The process dies: no sync reports back, and the page cache lives on.
  package mutating func crash() {
    syncs.removeAll()
  }

  /// The power fails: a subset of what was not synced survives, keyed by a draw; without one, none.
  package mutating func losePower(_ draw: Draw?, tears: Bool = false) -> Loss {
    crash()
    // From none to all, so that losing a single write and sparing a single one are both common.
    let quarters = draw?.purpose(1).below(5) ?? 0
    let isSpared = { (kind: UInt64, place: Int) in
      draw.map { $0.purpose(kind).purpose(UInt64(place)).below(4) < quarters } ?? false
    }
    var loss = Loss(items: directory.losePower { isSpared(2, $0) })
    collectGarbage()
    let unsynced = inodes.values.reduce(0) { $0 + $1.unsyncedCount }
    let torn = tears && unsynced > 0 ? draw.map { Int($0.purpose(3).below(UInt64(unsynced))) } : nil
    let cut = 1 + Int(draw?.purpose(4).below(UInt64(sectorSize - 1)) ?? 0)
    var place = -1
    for (name, inode) in directory.cached {
      let (file, total) = (Subject("file", name: name), self[inode].unsyncedCount)
      var lost = 0
      let garbage = leavesGarbage ? draw?.purpose(7).purpose(UInt64(inode)) : nil
      self[inode].losePower(keepsLength: isSpared(5, inode), garbage: garbage) {
        place += 1
        guard place != torn else {
          loss.isTorn = true
          loss.items.append("the end of a torn sector of \(file)")
          return .torn(after: cut)
        }
        if isSpared(6, place) { return .written }
        lost += 1
        return .lost
      }
      loss.sectors += lost
      if lost > 0 { loss.items.append("\(lost) of \(total) unsynced sectors of \(file)") }
    }
    return loss
  }

  /// Flips one of the bits on the disk; returns the file if that changed one.
  package mutating func flipBit(_ bit: Int) -> String? {
    guard let (inode, number) = locate(bit / (sectorSize * 8)) else { return nil }
    var bytes = self[inode].stored(number)
    let length = min(sectorSize, self[inode].medium.count - number * sectorSize)
    bytes[bit / 8 % sectorSize % length] ^= 1 << UInt8(bit % 8)
    return self[inode].corrupt(number, with: bytes) ? name(of: inode) : nil
  }

  /// Makes one of the sectors on the disk unreadable; returns the file if it was readable.
  package mutating func loseSector(_ sector: Int) -> String? {
    guard let (inode, number) = locate(sector) else { return nil }
    return self[inode].loseSector(number) ? name(of: inode) : nil
  }

  /// Ends a sync of which one sector keeps its old content, while another gets the new one.
  private mutating func misdirect(_ inode: Int, through ticket: FileSync, place: UInt64) -> Bool {
    let numbers = self[inode].writebacks(through: ticket).flatMap { $0.sectors.map(\.number) }
    let victim = numbers.isEmpty ? nil : numbers[Int(place % UInt64(numbers.count))]
    let old = self[inode].stored(victim ?? 0)
    self[inode].persist(through: ticket, dropsPages: false)
    guard let victim else { return false }
    let new = self[inode].stored(victim)
    guard self[inode].corrupt(victim, with: old) else { return false }
    let target = locate(Int(place / UInt64(numbers.count) % UInt64(extent)))
    if let target, target != (inode, victim) {
      _ = self[target.inode].corrupt(target.number, with: new)
    }
    return true
  }

  private func locate(_ sector: Int) -> (inode: Int, number: Int)? {
    var rest = sector
    for (inode, file) in inodes {
      if rest < file.extent { return (inode, rest) }
      rest -= file.extent
    }
    return nil
  }

  private func name(of inode: Int) -> String {
    directory.cached.first { $0.value == inode }?.key ?? "a removed file"
  }

  private mutating func collectGarbage() {
    let reachable = directory.reachable
    for inode in inodes.keys where !reachable.contains(inode) { inodes[inode] = nil }
  }
}

extension FilesOnDisk {
  /// What a power loss would leave now if it spared nothing that was not synced.
  public var synced: Files {
    var files = cached
    _ = files.losePower(nil)
    return files
  }

  /// What one power loss could leave now; the draw chooses which unsynced writes survive.
  public func afterPowerLoss(_ draw: Draw) -> Files {
    var files = cached
    _ = files.losePower(draw)
    return files
  }
}
