#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform

/// The file of one cache entry: a magic number, then records that each consist of a size, a checksum and bytes.
///
/// It is written or read once, from start to end. A damaged or truncated record reads as the end of the file.
final class RecordFile {
  /// The magic number at the start of the file; an entry that begins otherwise is a cache miss.
  private static let magic: [UInt8] = Array("orrery1\n".utf8)
  /// The length in bytes of a record's header, which has its size and its checksum as two 64-bit words.
  private static let headerSize: UInt64 = 16

  private let file: Descriptor
  /// The offset beyond which nothing is read or written.
  private let limit: Int
  private var offset: Int = RecordFile.magic.count

  /// Opens a file for reading; fails if the file has another format.
  init?(reading file: Descriptor) {
    guard file.bytes(at: 0, count: Self.magic.count) == Self.magic else { return nil }
    self.file = file
    limit = file.status.st_size
  }

  /// Begins a new file, which may grow to `limit` bytes.
  init(writing file: Descriptor, atMost limit: Int) {
    self.file = file
    self.limit = limit
    file.put(Self.magic, at: 0)
  }

  /// Appends a record, and returns false if the file would exceed its size limit or cannot be written.
  func append(_ bytes: [UInt8]) -> Bool {
    let header: [UInt64] = [UInt64(bytes.count), Self.checksum(of: bytes, at: offset)]
    return put(header.withUnsafeBytes { Array($0) }) && put(bytes)
  }

  /// Adds a record that holds a list of strings.
  func append(texts: [String]) -> Bool {
    (try? JSONEncoder().encode(texts)).map { append(Array($0)) } ?? false
  }

  /// Returns the next record, or nil at the end of the file and for a damaged record.
  func next() -> [UInt8]? {
    let start: Int = offset
    guard let header = take(Self.headerSize).map(Self.words), let bytes = take(header[0]),
      Self.checksum(of: bytes, at: start) == header[1]
    else { return nil }
    return bytes
  }

  /// Returns the next record as the list of strings that `append(texts:)` has stored.
  func nextTexts() -> [String]? {
    next().flatMap { try? JSONDecoder().decode([String].self, from: Data($0)) }
  }

  /// Returns a record's checksum, which includes its offset so that neither a moved record nor a run of zeros is valid.
  private static func checksum(of bytes: [UInt8], at offset: Int) -> UInt64 {
    orrery_checksum_of(bytes, UInt(bytes.count)) ^ UInt64(offset)
  }

  private func put(_ bytes: [UInt8]) -> Bool {
    guard bytes.count <= limit - offset, file.put(bytes, at: offset) else { return false }
    offset += bytes.count
    return true
  }

  private func take(_ count: UInt64) -> [UInt8]? {
    guard count <= limit - offset, case let bytes = file.bytes(at: offset, count: Int(count)),
      bytes.count == count
    else { return nil }
    offset += bytes.count
    return bytes
  }

  private static func words(in bytes: [UInt8]) -> [UInt64] {
    bytes.withUnsafeBytes { Array($0.bindMemory(to: UInt64.self)) }
  }
}
#endif
