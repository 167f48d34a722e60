#if os(Linux)
import OrreryLinux
import OrreryPlatform

/// Reads a stream in the ustar, pax or GNU format, and takes its digest.
struct TarReader {
  struct Entry {
    let kind: Unicode.Scalar
    let path: [UInt8]
    let link: [UInt8]
    let size: Int
    let mode: mode_t
    let owner: [UInt32]
    let modified: Int
  }

  static let chunk: Int = 1 << 20

  private let input: Descriptor
  private(set) var digest: SHA256 = SHA256()
  /// What may still be unpacked; an entry costs a block besides its bytes.
  private(set) var room: Int
  /// What is left of the last entry, with its padding.
  private var unread: Int = 0

  init(_ input: Descriptor, room: Int) {
    self.input = input
    self.room = room
  }

  /// Nil at the end, once all of the stream is in the digest.
  mutating func next() throws(ImageError) -> Entry? {
    var extended: [String: [UInt8]] = [:]
    while true {
      // Some writers leave out the last padding.
      while unread > 0, try !read(min(unread, Self.chunk)).isEmpty {}
      let header: [UInt8] = try read(512)
      guard header.contains(where: { $0 != 0 }) else {
        while try !read(Self.chunk).isEmpty {}
        return nil
      }
      let entry: Entry = try Self.entry(of: header, extended: extended)
      guard entry.size <= room else { throw ImageCache.excess }
      unread = (entry.size + 511) & ~511
      room = room - 4_096
      guard "xgLK".unicodeScalars.contains(entry.kind) else { return entry }
      guard entry.size <= Self.chunk, extended.count < 1_000 else {
        throw ImageError("a tar header is too large")
      }
      let body: [UInt8] = try contents(entry.size)
      if entry.kind == "x" { try Self.add(records: body[...], to: &extended) }
      if entry.kind == "L" { extended["path"] = body }
      if entry.kind == "K" { extended["linkpath"] = body }
    }
  }

  /// The next bytes of an entry.
  mutating func contents(_ count: Int) throws(ImageError) -> [UInt8] {
    let bytes: [UInt8] = try read(count)
    guard bytes.count == count else { throw ImageError("an archive is cut off") }
    return bytes
  }

  private mutating func read(_ count: Int) throws(ImageError) -> [UInt8] {
    guard let bytes = try? Descriptor.read(input.number, atMost: count) else {
      throw ImageError(failureTo: "read an archive")
    }
    room = room - bytes.count
    unread = unread - bytes.count
    guard room >= 0 else { throw ImageCache.excess }
    digest.add(bytes)
    return bytes
  }

  private static func entry(of header: [UInt8], extended: [String: [UInt8]]) throws(ImageError)
    -> Entry
  {
    let sum = { (bytes: ArraySlice<UInt8>) -> Int in bytes.reduce(0) { $0 + Int($1) } }
    let field = { (name: String, place: Range<Int>) -> Int? in
      guard let digits = extended[name] else { return number(header[place]) }
      return Int(String(decoding: digits.prefix { $0 != UInt8(ascii: ".") }, as: UTF8.self))
    }
    guard header.count == 512,
      number(header[148..<156]) == sum(header[..<148]) + 8 * 32 + sum(header[156...]),
      let size = field("size", 124..<136), size >= 0
    else { throw ImageError("it is no tar archive, or a damaged one") }
    let kind: Unicode.Scalar = Unicode.Scalar(header[156])
    guard kind != "S", !extended.keys.contains(where: { $0.hasPrefix("GNU.sparse") }) else {
      throw ImageError("an archive has a sparse file, which is not supported")
    }
    let text = { (bytes: ArraySlice<UInt8>) -> [UInt8] in Array(bytes.prefix { $0 != 0 }) }
    let prefix: [UInt8] = header[257...].starts(with: "ustar\0".utf8) ? text(header[345..<500]) : []
    return Entry(
      kind: kind,
      path: extended["path"].map { text($0[...]) } ?? prefix + [47] + text(header[..<100]),
      link: text(extended["linkpath"]?[...] ?? header[157..<257]),
      size: ("1"..."6").contains(kind) ? 0 : size,
      mode: mode_t((number(header[100..<108]) ?? 0) & 0o1777),
      owner: [field("uid", 108..<116), field("gid", 116..<124)].map { UInt32(clamping: $0 ?? 0) },
      modified: field("mtime", 136..<148) ?? 0)
  }

  /// Octal digits, or GNU's binary form.
  private static func number(_ field: ArraySlice<UInt8>) -> Int? {
    guard field.first != 0x80 else { return field.dropFirst().reduce(0) { $0 &<< 8 | Int($1) } }
    return Int("0" + String(decoding: field.filter { $0 > 32 }, as: UTF8.self), radix: 8)
  }

  /// Each record is `LENGTH key=value` and a line break.
  private static func add(records: ArraySlice<UInt8>, to extended: inout [String: [UInt8]])
    throws(ImageError)
  {
    var rest: ArraySlice<UInt8> = records
    while let space = rest.firstIndex(of: 32) {
      guard let length = Int(String(decoding: rest[..<space], as: UTF8.self)),
        (1...rest.count).contains(length), case let record = rest.prefix(length - 1),
        let sign = record.firstIndex(of: UInt8(ascii: "="))
      else { throw ImageError("a pax header is damaged") }
      extended[String(decoding: rest[space + 1..<sign], as: UTF8.self)] = Array(
        record[(sign + 1)...])
      rest = rest.dropFirst(length)
    }
  }
}
#endif
