/// A node of the B+ tree: a leaf with rows, or an inner page with the lowest key of each child.
struct Page: Sendable {
  /// The most that the LSN, the kind, the count and the checksum take.
  private static let overhead: Int = 18

  /// The batch that changed it last.
  var lsn: UInt64
  let isLeaf: Bool
  /// Sorted by key; the values of an inner page are page numbers.
  private(set) var entries: [StorageMutation]
  /// The bytes that the entries take in a file.
  private var size: Int

  init(lsn: UInt64 = 0, isLeaf: Bool = true, entries: [StorageMutation] = []) {
    (self.lsn, self.isLeaf, self.entries) = (lsn, isLeaf, entries)
    size = entries.reduce(0) { $0 + $1.size }
  }

  /// The entry of an inner page that leads to a child.
  static func link(from key: UInt64, to child: Int) -> StorageMutation {
    var bytes: [UInt8] = []
    bytes.append(word: UInt32(child))
    return .put(key, bytes)
  }

  /// No page's number if the entry is not a link.
  func child(at place: Int) -> Int {
    guard place < entries.count, let link = entries[place].value, link.count == 4 else {
      return .max
    }
    return Int(link.word(at: 0))
  }

  /// The place of the child whose range has a key.
  func place(of key: UInt64) -> Int {
    let place = entries.lowerBound(of: key)
    return place < entries.count && entries[place].key == key ? place : max(0, place - 1)
  }

  mutating func apply(_ change: StorageMutation) {
    let place = entries.lowerBound(of: change.key)
    let isPresent: Bool = place < entries.count && entries[place].key == change.key
    size += (change.value == nil ? 0 : change.size) - (isPresent ? entries[place].size : 0)
    if change.value != nil { return entries.set(change) }
    if isPresent { entries.remove(at: place) }
  }

  func fits(in pageSize: Int) -> Bool { Self.overhead + size <= pageSize }

  /// Halves it by bytes until every part fits; large values can make that three parts.
  func split(toFit pageSize: Int) -> [Page] {
    guard !fits(in: pageSize) else { return [self] }
    let half = size / 2
    var (count, size) = (1, entries[0].size)
    while count < entries.count - 1, size + entries[count].size <= half {
      size += entries[count].size
      count += 1
    }
    return [entries[..<count], entries[count...]].flatMap {
      Page(lsn: lsn, isLeaf: isLeaf, entries: Array($0)).split(toFit: pageSize)
    }
  }

  /// Appends its content without the free space, as the log holds it.
  func appendImage(to bytes: inout [UInt8]) {
    bytes.append(count: isLeaf ? 0 : 1)
    bytes.append(entries: entries)
  }

  /// Its bytes in the data file: the checksum, the LSN, the image and zeros.
  func bytes(as number: Int, pageSize: Int) -> [UInt8] {
    var bytes: [UInt8] = [0, 0, 0, 0]
    bytes.reserveCapacity(pageSize)
    bytes.append(number: lsn)
    appendImage(to: &bytes)
    assert(bytes.count <= pageSize, "a page is split before it is written")
    bytes.append(contentsOf: repeatElement(0, count: pageSize - bytes.count))
    let checksum = Self.checksum(of: bytes, as: number)
    for place in 0..<4 { bytes[place] = UInt8(truncatingIfNeeded: checksum >> (8 * place)) }
    return bytes
  }

  private static func checksum(of bytes: [UInt8], as number: Int) -> UInt32 {
    BlockPlace(file: -1, offset: number).checksum(of: bytes[4...])
  }
}

extension Page {
  init(image cursor: inout ByteCursor, lsn: UInt64) throws(StorageFailure) {
    self.init(lsn: lsn, isLeaf: try cursor.count() == 0, entries: try cursor.entries())
  }

  /// Reads the bytes of the data file; nil if they are not a whole page of this number.
  init?(_ bytes: [UInt8], as number: Int, pageSize: Int) {
    guard bytes.count == pageSize, bytes.word(at: 0) == Self.checksum(of: bytes, as: number)
    else { return nil }
    var cursor = ByteCursor(bytes, in: 4..<pageSize, of: BufferPool.fileName)
    guard let lsn = try? cursor.number(), let page = try? Page(image: &cursor, lsn: lsn) else {
      return nil
    }
    self = page
  }
}
