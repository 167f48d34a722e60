/// A list of numbers of interned values.
typealias Words = ContiguousArray<ID>

/// A set of states in the order of their arrival, each with one number beside it: the visited set and the queue.
///
/// States are kept whole, as varints, and compared byte by byte. Hashes only choose slots, so a collision costs time
/// and never a state.
struct StateStore {
  /// Where a record begins: five bytes for its number, two for its length, then its words.
  typealias Offset = Int

  private static let headerSize: Int = 7
  private static let chunkBits: Int = 18
  private static let offsetBits: UInt64 = 40
  private static let offsetMask: UInt64 = 1 << offsetBits - 1

  /// No record lies across two chunks, and no chunk ever moves.
  private var chunks: ContiguousArray<ContiguousArray<UInt8>> = []
  /// The upper bits of a record's hash above its offset plus one; zero if free.
  private var slots: ContiguousArray<UInt64> = ContiguousArray(repeating: 0, count: 1_024)
  private var scratch: ContiguousArray<UInt8> = []
  private(set) var count: Int = 0

  /// The bytes in use.
  var bytes: Int { end + slots.count * 8 }

  /// How many bytes the table will grow by, if it is nearly full.
  var imminentBytes: Int { count * 10 > slots.count * 7 ? slots.count * 8 : 0 }

  /// No record so far begins here or later, and no future one earlier.
  var end: Offset {
    chunks.isEmpty ? 0 : (chunks.count - 1) << Self.chunkBits + chunks[chunks.count - 1].count
  }

  /// The number beside a state; nil if the state is not there.
  mutating func number(beside words: Words) -> Int? {
    let slot: UInt64 = slots[place(of: words, hash: Self.hash(words))]
    return slot == 0 ? nil : number(at: Offset(slot & Self.offsetMask) - 1)
  }

  /// Adds a state unless it is there, and returns whether it was new.
  mutating func insert(_ words: Words, beside number: Int) -> Bool {
    let hash: UInt64 = Self.hash(words)
    let place: Int = place(of: words, hash: hash)
    guard slots[place] == 0 else { return false }
    if chunks.isEmpty
      || chunks[chunks.count - 1].count + Self.headerSize + scratch.count >= 1 << Self.chunkBits
    {
      chunks.append([])
      chunks[chunks.count - 1].reserveCapacity(1 << Self.chunkBits)
    }
    slots[place] = hash & ~Self.offsetMask | UInt64(end + 1)
    let (header, last): (Int, Int) = (number | scratch.count << 40, chunks.count - 1)
    for byte in 0..<Self.headerSize {
      chunks[last].append(UInt8(truncatingIfNeeded: header >> (8 * byte)))
    }
    chunks[last].append(contentsOf: scratch)
    count += 1
    if count * 4 > slots.count * 3 { grow() }
    return true
  }

  func number(at offset: Offset) -> Int { header(at: offset) & Int(Self.offsetMask) }

  /// The first record at an offset or behind it; there must be one.
  func record(from offset: Offset) -> Offset {
    let (chunk, start) = Self.split(offset)
    return start < chunks[chunk].count ? offset : (chunk + 1) << Self.chunkBits
  }

  /// Reads the state of a record, and returns where the record ends.
  @discardableResult
  func read(at offset: Offset, into words: inout Words) -> Offset {
    let (chunk, start) = Self.split(offset)
    let size: Int = Self.headerSize + header(at: offset) >> 40
    words.removeAll(keepingCapacity: true)
    var (word, shift): (ID, ID) = (0, 0)
    for place in start + Self.headerSize..<start + size {
      let byte: UInt8 = chunks[chunk][place]
      word |= ID(byte & 0x7F) &<< shift
      shift += 7
      guard byte < 0x80 else { continue }
      words.append(word)
      (word, shift) = (0, 0)
    }
    return offset + size
  }

  @inline(__always)
  private static func split(_ offset: Offset) -> (chunk: Int, start: Int) {
    (offset >> chunkBits, offset & (1 << chunkBits - 1))
  }

  private func header(at offset: Offset) -> Int {
    let (chunk, start) = Self.split(offset)
    var header: Int = 0
    for byte in 0..<Self.headerSize { header |= Int(chunks[chunk][start + byte]) &<< (8 * byte) }
    return header
  }

  private static func hash(_ words: Words) -> UInt64 {
    words.reduce(0) { mixed($0 ^ UInt64($1)) }
  }

  /// The slot that has a state, or the free one where it belongs; leaves its bytes in `scratch`.
  private mutating func place(of words: Words, hash: UInt64) -> Int {
    scratch.removeAll(keepingCapacity: true)
    for var word in words {
      while word >= 0x80 {
        scratch.append(UInt8(truncatingIfNeeded: word) | 0x80)
        word >>= 7
      }
      scratch.append(UInt8(truncatingIfNeeded: word))
    }
    var place: Int = Int(truncatingIfNeeded: hash) & (slots.count - 1)
    while slots[place] != 0 {
      let slot: UInt64 = slots[place]
      if (slot ^ hash) >> Self.offsetBits == 0, hasScratch(at: Offset(slot & Self.offsetMask) - 1) {
        break
      }
      place = (place + 1) & (slots.count - 1)
    }
    return place
  }

  private func hasScratch(at offset: Offset) -> Bool {
    guard header(at: offset) >> 40 == scratch.count else { return false }
    let (chunk, start) = Self.split(offset + Self.headerSize)
    return scratch.indices.allSatisfy { chunks[chunk][start + $0] == scratch[$0] }
  }

  /// Doubles the table; it is rebuilt from the records, so the old one is gone before the new one comes.
  @inline(never)
  private mutating func grow() {
    let size: Int = slots.count * 2
    slots = []
    slots = ContiguousArray(repeating: 0, count: size)
    var (next, words): (Offset, Words) = (0, [])
    while next < end {
      let offset: Offset = record(from: next)
      next = read(at: offset, into: &words)
      let hash: UInt64 = Self.hash(words)
      var place: Int = Int(truncatingIfNeeded: hash) & (size - 1)
      while slots[place] != 0 { place = (place + 1) & (size - 1) }
      slots[place] = hash & ~Self.offsetMask | UInt64(offset + 1)
    }
  }
}
