import Determinism

/// One inode: its bytes as reads see them, its bytes on the disk, and what lies between the two.
///
/// Clean sectors are not cached: damage to the disk shows in the next read.
struct StoredFile: Sendable {
  /// What had changed when a sync was asked for; later writes are not part of it.
  struct Writeback: Sendable {
    let ticket: FileSync
    let truncatedTo: Int?
    let size: Int
    let sectors: [(number: Int, bytes: [UInt8])]
  }

  /// What a power loss does to one unsynced sector.
  enum Fate {
    case written, lost
    case torn(after: Int)
  }

  let sectorSize: Int
  private(set) var cache: [UInt8] = []
  private(set) var medium: [UInt8] = []
  /// How often a fault changed or hid a sector on the disk, or kept a write from it.
  private(set) var damageCount: Int = 0
  private var writebacks: [Writeback] = []
  /// The sectors written since the last sync was asked for, sorted.
  private var dirty: [Int] = []
  /// The shortest length since then, if the file was cut.
  private var truncatedTo: Int?
  private var unreadable: [Int] = []

  init(sectorSize: Int) {
    self.sectorSize = sectorSize
  }

  /// The number of sectors on the disk.
  var extent: Int { sectors(for: medium.count) }

  /// The number of sector writes that a power loss could undo.
  var unsyncedCount: Int { writebacks.reduce(dirty.count) { $0 + $1.sectors.count } }

  /// Nil if a sector is unreadable.
  func read(at offset: Int, count: Int) -> [UInt8]? {
    guard offset < cache.count, count > 0 else { return [] }
    let end = offset + min(count, cache.count - offset)
    let touched = offset / sectorSize..<sectors(for: end)
    guard !unreadable.contains(where: { touched.contains($0) && !isCached($0) }) else { return nil }
    return Array(cache[offset..<end])
  }

  /// False, and no change, if part of an unreadable sector would have to be kept.
  mutating func write(_ bytes: [UInt8], at offset: Int) -> Bool {
    guard !bytes.isEmpty else { return true }
    let end = offset + bytes.count
    let touched = offset / sectorSize..<sectors(for: end)
    for number in unreadable where touched.contains(number) && !isCached(number) {
      let kept = span(of: number, within: cache.count)
      if kept.lowerBound < offset || end < kept.upperBound { return false }
    }
    cache.grow(to: offset)
    cache.replaceSubrange(offset..<min(end, cache.count), with: bytes)
    for number in touched {
      let place = dirty.lastIndex { $0 <= number }
      if place.map({ dirty[$0] }) != number { dirty.insert(number, at: (place ?? -1) + 1) }
    }
    return true
  }

  mutating func truncate(to size: Int) {
    guard size < cache.count else { return cache.grow(to: size) }
    cache.removeLast(cache.count - size)
    truncatedTo = min(size, truncatedTo ?? size)
    let count = sectors(for: size)
    dirty.removeAll { $0 >= count }
  }

  /// Hands everything that has changed to a sync.
  mutating func seal(for ticket: FileSync) {
    // With other labels the array would be cast element by element.
    let sectors = dirty.map { (number: $0, bytes: Array(cache[span(of: $0, within: cache.count)])) }
    writebacks.append(
      Writeback(ticket: ticket, truncatedTo: truncatedTo, size: cache.count, sectors: sectors))
    dirty.removeAll(keepingCapacity: true)
    truncatedTo = nil
  }

  /// What a sync has to write, with all that failed ones have left.
  func writebacks(through ticket: FileSync) -> ArraySlice<Writeback> {
    writebacks.prefix { $0.ticket.number <= ticket.number }
  }

  /// How many more sectors the file takes after a sync.
  func growth(through ticket: FileSync) -> Int {
    max(0, sectors(for: writebacks(through: ticket).last?.size ?? 0) - extent)
  }

  /// Ends a sync; with `dropsPages` only the length reaches the disk, and the pages count as clean.
  mutating func persist(through ticket: FileSync, dropsPages: Bool) {
    while let first = writebacks.first, first.ticket.number <= ticket.number {
      cut(as: first)
      medium.grow(to: first.size)
      if !dropsPages { for sector in first.sectors { store(sector.bytes, in: sector.number) } }
      writebacks.removeFirst()
    }
  }

  /// Leaves each unsynced sector as any sync that was asked for saw it, or as it is now, or was.
  ///
  /// With `garbage`, appended bytes that do not arrive are drawn from it instead of being zeros.
  mutating func losePower(keepsLength: Bool, garbage: Draw?, fate: () -> Fate) {
    seal(for: FileSync(number: .max))
    var written = SortedMap<Int, Bool>()
    for writeback in writebacks where garbage != nil {
      for sector in writeback.sectors { written[sector.number] = true }
    }
    let stale = { [sectorSize, written] (offset: Int) -> UInt8 in
      guard let garbage, written.contains(key: offset / sectorSize) else { return 0 }
      return UInt8(garbage.purpose(UInt64(offset)).below(256))
    }
    for writeback in writebacks {
      if keepsLength {
        cut(as: writeback)
        medium.grow(to: writeback.size, with: stale)
      }
      for (number, bytes) in writeback.sectors {
        let arrived: [UInt8]
        switch fate() {
        case .lost: continue
        case .written: arrived = bytes
        case .torn(let count): arrived = Array(bytes.prefix(count))
        }
        medium.grow(to: number * sectorSize, with: stale)
        store(arrived, in: number)
      }
    }
    (cache, writebacks) = (medium, [])
  }

  /// The bytes of a sector on the disk, padded with zeros.
  func stored(_ number: Int) -> [UInt8] {
    var bytes = Array(medium[span(of: number, within: medium.count)])
    bytes.grow(to: sectorSize)
    return bytes
  }

  /// Replaces a sector behind the back of the process; returns whether that changed anything.
  mutating func corrupt(_ number: Int, with bytes: [UInt8]) -> Bool {
    let span = span(of: number, within: medium.count)
    guard medium[span] != bytes.prefix(span.count) else { return false }
    // A page that a failed sync has dropped differs from the disk, and stays in the cache.
    let visible = self.span(of: number, within: min(cache.count, medium.count))
    if !isCached(number), cache[visible] == medium[visible] {
      cache.replaceSubrange(visible, with: bytes.prefix(visible.count))
    }
    medium.replaceSubrange(span, with: bytes.prefix(span.count))
    damageCount += 1
    return true
  }

  /// Makes a sector unreadable until it is written again; returns whether it was readable.
  mutating func loseSector(_ number: Int) -> Bool {
    guard !unreadable.contains(number) else { return false }
    unreadable.append(number)
    damageCount += 1
    return true
  }

  private mutating func cut(as writeback: Writeback) {
    if let size = writeback.truncatedTo, size < medium.count {
      medium.removeLast(medium.count - size)
      let count = extent
      unreadable.removeAll { $0 >= count }
    }
  }

  private mutating func store(_ bytes: [UInt8], in number: Int) {
    let begin = number * sectorSize
    medium.grow(to: begin)
    medium.replaceSubrange(begin..<min(begin + bytes.count, medium.count), with: bytes)
    if !unreadable.isEmpty { unreadable.removeAll { $0 == number } }
  }

  private func isCached(_ number: Int) -> Bool {
    dirty.contains(number) || truncatedTo.map { $0 <= number * sectorSize } ?? false
      || writebacks.contains { $0.sectors.contains { $0.number == number } }
  }

  private func sectors(for size: Int) -> Int { (size + sectorSize - 1) / sectorSize }

  private func span(of number: Int, within size: Int) -> Range<Int> {
    min(number * sectorSize, size)..<min((number + 1) * sectorSize, size)
  }
}

extension [UInt8] {
  fileprivate mutating func grow(to size: Int) {
    if size > count { append(contentsOf: repeatElement(0, count: size - count)) }
  }

  fileprivate mutating func grow(to size: Int, with byte: (_ offset: Int) -> UInt8) {
    if size > count { append(contentsOf: (count..<size).map(byte)) }
  }
}
