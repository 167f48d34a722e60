/// The header compression of one direction of HTTP/2, as in RFC 7541.
struct HPACK {
  /// Its texts are cut short, so the length of its name has to be kept for the entries that borrow it.
  typealias Field = (name: String, value: String, nameLength: Int)

  /// The static table; only the values that are shown are there.
  private static let fixed: [Field] = """
    :authority :method=GET :method=POST :path=/ :path=/index.html :scheme :scheme :status=200 \
    :status=204 :status=206 :status=304 :status=400 :status=404 :status=500 accept-charset \
    accept-encoding accept-language accept-ranges accept access-control-allow-origin age allow \
    authorization cache-control content-disposition content-encoding content-language \
    content-length content-location content-range content-type cookie date etag expect expires \
    from host if-match if-modified-since if-none-match if-range if-unmodified-since last-modified \
    link location max-forwards proxy-authenticate proxy-authorization range referer refresh \
    retry-after server set-cookie strict-transport-security transfer-encoding user-agent vary via \
    www-authenticate
    """.entries.map {
      let name: Substring = $0.prefix { $0 != "=" }
      return (String(name), String($0.dropFirst(name.count + 1)), name.count)
    }

  /// The length of the Huffman code of each byte and of EOS, from `a` for 5 to `z` for 30.
  private static let lengths: [Int] = """
    isxxxxxxxtzxxzxxxxxxxxzxxxxxxxxxbffhibdgffdgdbbbaaabbbbbbbcdkbhfibccccccccccccccccccccccdcdio\
    ijbkabababbbaccbbbabcbaabccccckgjixprpprrrsrssssststtrstssssqrsrsstrqprrssqsrrtqrssqqrqsrsspr\
    rrsrrsvvporsruvvvwwvtuoqvwwvwtqqvvxwwwptpqrqqsrruuttvsvwvvwwwwwxwwwwwvz
    """.utf8.map { Int($0) - 92 }
  /// The code is canonical: the symbols of each length have consecutive codes.
  private static let symbols: [[Int]] = (0...30).map { length in
    lengths.indices.filter { lengths[$0] == length }
  }

  /// The dynamic table, with the newest entry last.
  private var table: ArraySlice<(field: Field, size: Int)> = []
  private var (size, capacity): (Int, Int) = (0, 4_096)

  /// Nil if the block is damaged.
  mutating func fields(in block: ArraySlice<UInt8>) -> [Field]? {
    var (cursor, fields): (ByteCursor, [Field]) = (ByteCursor(block), [])
    while let first = cursor.rest.first {
      let bits: Int = first >= 128 ? 7 : first >= 64 ? 6 : first >= 32 ? 5 : 4
      guard let number = Self.integer(of: bits, from: &cursor) else { return nil }
      if bits == 5 {
        capacity = number
      } else {
        guard var field = number == 0 && bits < 7 ? Self.name(from: &cursor) : entry(at: number),
          let value = bits == 7 ? [] : Self.string(from: &cursor)
        else { return nil }
        if bits < 7 { field.value = value.printable }
        if bits == 6 {
          table.append((field, field.nameLength + value.count + 32))
          size += field.nameLength + value.count + 32
        }
        fields.append(field)
      }
      while size > capacity { size -= table.removeFirst().size }
    }
    return fields
  }

  private func entry(at index: Int) -> Field? {
    index <= Self.fixed.count
      ? Self.fixed.at(index - 1) : table.dropLast(index - Self.fixed.count - 1).last?.field
  }

  private static func name(from cursor: inout ByteCursor) -> Field? {
    string(from: &cursor).map { ($0.printable, "", $0.count) }
  }

  /// It begins in the last bits of a byte, and goes on if those are all set.
  private static func integer(of bits: Int, from cursor: inout ByteCursor) -> Int? {
    let full: Int = 1 << bits - 1
    guard let start = cursor.bigEndian(1).map({ $0 & full }),
      let more = start < full ? 0 : cursor.varint(), (0..<1 << 32).contains(more)
    else { return nil }
    return start + more
  }

  private static func string(from cursor: inout ByteCursor) -> ArraySlice<UInt8>? {
    let isCoded: Bool = (cursor.rest.first ?? 0) >= 128
    guard let length = integer(of: 7, from: &cursor), let bytes = cursor.take(length) else {
      return nil
    }
    guard isCoded else { return bytes }
    // The rank is the code so far, less the first code of its length; the code is complete, so 30 bits end one.
    var (text, rank, bits): (ArraySlice<UInt8>, Int, Int) = ([], 0, 0)
    for byte in bytes {
      for shift in (0..<8).reversed() {
        (rank, bits) = (2 * (rank - symbols[bits].count) + Int(byte >> shift & 1), bits + 1)
        guard let symbol = symbols[bits].at(rank) else { continue }
        guard symbol < 256 else { return nil }
        text.append(UInt8(symbol))
        (rank, bits) = (0, 0)
      }
    }
    return text
  }
}
