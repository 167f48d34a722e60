#if os(Linux)
import CSupervisor
import OrreryBase
package import OrreryPlatform

/// The code of a 64-bit ELF file, and where its functions begin; any field of it may be wrong.
@usableFromInline package struct CodeFile {
  private struct Segment {
    let kind: UInt32
    let isExecutable: Bool
    let offsets: Range<Int>
    let address: Int
  }

  /// `PT_LOAD` and `PT_GNU_EH_FRAME`.
  private static let (loaded, unwindIndex): (UInt32, UInt32) = (1, 0x6474_e550)

  @usableFromInline package let bytes: UnsafeRawBufferPointer
  private var segments: [Segment] = []

  /// Maps a file while `work` runs; nil if it cannot be mapped, or is not a 64-bit ELF file.
  package static func reading<Result>(_ file: Descriptor, work: (CodeFile) -> Result) -> Result? {
    let size: Int = file.status.st_size
    guard size > 64, let start = mmap(nil, size, PROT_READ, MAP_PRIVATE, file.number, 0),
      start != MAP_FAILED
    else { return nil }
    defer { munmap(start, size) }
    return CodeFile(UnsafeRawBufferPointer(start: start, count: size)).map(work)
  }

  package init?(_ bytes: UnsafeRawBufferPointer) {
    self.bytes = bytes
    guard bytes.starts(with: [0x7f, 0x45, 0x4c, 0x46, 2]) else { return nil }
    segments = (0..<number(UInt16.self, at: 0x38)).compactMap { place in
      let header: Int = number(Int.self, at: 0x20) &+ 56 * place
      let (start, size) = (number(Int.self, at: header &+ 8), number(Int.self, at: header &+ 32))
      guard bytes.indices.contains(start), (0...bytes.count - start).contains(size) else {
        return nil
      }
      return Segment(
        kind: UInt32(number(UInt32.self, at: header)),
        isExecutable: number(UInt32.self, at: header &+ 4) & 1 != 0, offsets: start..<start + size,
        address: number(Int.self, at: header &+ 16))
    }
  }

  /// The offsets of its executable segments.
  package var code: [Range<Int>] {
    segments.filter { $0.kind == Self.loaded && $0.isExecutable }.map(\.offsets)
  }

  /// The offsets within a range at which some bytes stand.
  package func occurrences(of wanted: [UInt8], in range: Range<Int>) -> [Int] {
    guard let base = bytes.baseAddress else { return [] }
    var (found, next): ([Int], Int) = ([], range.lowerBound)
    while let hit = orrery_find(
      base + next, UInt(range.upperBound - next), wanted, UInt(wanted.count))
    {
      found.append(hit - base)
      next = hit - base + 1
    }
    return found
  }

  /// The offset of the function around an offset; nil if the index of the unwind tables does not have one.
  func function(around offset: Int) -> Int? { unwindRecord(around: offset)?.function }

  /// The file offsets of the function that contains an offset, and of its record in `.eh_frame`.
  func unwindRecord(around offset: Int) -> (function: Int, record: Int)? {
    // Linkers write the index in one encoding: pairs of 32-bit distances from its start.
    guard let index = segments.first(where: { $0.kind == Self.unwindIndex }),
      number(UInt32.self, at: index.offsets.lowerBound) == 0x3b03_1b01,
      let address = address(of: offset)
    else { return nil }
    let entry = { (place: Int, half: Int) -> Int in
      index.address &+ number(Int32.self, at: index.offsets.lowerBound + 12 + 8 * place + 4 * half)
    }
    let count: Int = number(UInt32.self, at: index.offsets.lowerBound + 8)
    let low: Int = max(0, (0..<count).partitioningIndex { entry($0, 0) > address } - 1)
    let distance: Int = address &- entry(low, 0)
    guard let record = self.offset(of: entry(low, 1)), (0...offset).contains(distance),
      distance < number(UInt32.self, at: record + 12)
    else { return nil }
    return (offset - distance, record)
  }

  package func address(of offset: Int) -> Int? {
    segments.first { $0.kind == Self.loaded && $0.offsets.contains(offset) }
      .map { $0.address &+ (offset - $0.offsets.lowerBound) }
  }

  package func offset(of address: Int) -> Int? {
    segments.first {
      $0.kind == Self.loaded && (0..<$0.offsets.count).contains(address &- $0.address)
    }
    .map { $0.offsets.lowerBound + (address &- $0.address) }
  }

  /// Reads an integer at an offset of the file; zero if that lies outside it.
  @inlinable package func number<Value: FixedWidthInteger & BitwiseCopyable>(
    _ type: Value.Type, at offset: Int
  )
    -> Int
  {
    guard offset >= 0, offset <= bytes.count - MemoryLayout<Value>.size else { return 0 }
    return Int(bytes.loadUnaligned(fromByteOffset: offset, as: type))
  }
}
#endif
