#if os(Linux)
import CSupervisor
import OrreryLinux
import OrreryPlatform

/// A file of encrypted records: a nonce, and for each record its size, its checksum and its bytes.
final class SealedFile {
  private let file: Descriptor
  private let key: [UInt8]
  private let nonce: UInt64
  private let limit: Int
  private var offset: Int = 8
  private var part: UInt32 = 0

  init?(reading file: Descriptor, key: [UInt8]) {
    guard let nonce = Self.words(in: file.bytes(at: 0, count: 8)).first else { return nil }
    (self.file, self.key, self.nonce, limit) = (file, key, nonce, file.status.st_size)
  }

  init(writing file: Descriptor, key: [UInt8], nonce: UInt64, atMost limit: Int) {
    (self.file, self.key, self.nonce, self.limit) = (file, key, nonce, limit)
    file.put([nonce].withUnsafeBytes { Array($0) }, at: 0)
  }

  func append(_ bytes: [UInt8]) -> Bool {
    let head: [UInt64] = [UInt64(bytes.count), orrery_checksum_of(bytes, UInt(bytes.count))]
    return put(head.withUnsafeBytes { Array($0) }) && put(bytes)
  }

  func append(texts: [String]) -> Bool {
    (try? JSONEncoder().encode(texts)).map { append(Array($0)) } ?? false
  }

  /// Nil at the end, and for a damaged record.
  func next() -> [UInt8]? {
    guard let head = take(16).map(Self.words), let bytes = take(head[0]),
      orrery_checksum_of(bytes, UInt(bytes.count)) == head[1]
    else { return nil }
    return bytes
  }

  func nextTexts() -> [String]? {
    next().flatMap { try? JSONDecoder().decode([String].self, from: Data($0)) }
  }

  private func put(_ bytes: [UInt8]) -> Bool {
    let start: Int = offset
    return bytes.count <= limit - start && file.put(ciphered(bytes), at: start)
  }

  private func take(_ count: UInt64) -> [UInt8]? {
    guard count <= limit - offset, case let bytes = file.bytes(at: offset, count: Int(count)),
      bytes.count == count
    else { return nil }
    return ciphered(bytes)
  }

  /// Moves on to the next part.
  private func ciphered(_ bytes: [UInt8]) -> [UInt8] {
    var result: [UInt8] = bytes
    orrery_cipher(key, nonce, part, &result, UInt(bytes.count))
    (offset, part) = (offset + bytes.count, part + 1)
    return result
  }

  private static func words(in bytes: [UInt8]) -> [UInt64] {
    bytes.withUnsafeBytes { Array($0.bindMemory(to: UInt64.self)) }
  }
}
#endif
