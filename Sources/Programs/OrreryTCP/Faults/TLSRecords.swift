/// Tells the application data of a TLS connection from its handshake, at the server's end.
///
/// TLS 1.3 disguises the end of its handshake and its session tickets as application data, so their order and
/// lengths have to tell. In doubt a record counts as handshake.
struct TLSRecords {
  /// One direction.
  private struct Stream {
    private var header: [UInt8] = []
    private var missing: Int = 0

    /// Removes bytes up to the end of a header or a record; returns a header when it is complete, or else content.
    mutating func take(from rest: inout ArraySlice<UInt8>) -> (bytes: [UInt8], length: Int?) {
      let piece: [UInt8] = Array(rest.prefix(missing > 0 ? missing : 5 - header.count))
      rest = rest.dropFirst(piece.count)
      guard missing == 0 else {
        missing -= piece.count
        return (piece, nil)
      }
      header += piece
      guard header.count == 5 else { return ([], nil) }
      defer { header = [] }
      missing = Int(header[3]) << 8 | Int(header[4])
      return (header, missing)
    }
  }

  private static let applicationData: UInt8 = 23
  /// Those of an encrypted `Finished` with SHA-256 and SHA-384, plain and as Java pads it.
  private static let finishedLengths: (plain: [Int], padded: [Int]) = ([53, 69], [69, 85, 101])
  private static let alertLength: Int = 19

  private var (client, server): (Stream, Stream) = (Stream(), Stream())
  /// The start of the server's stream, which has the cipher suite.
  private var hello: [UInt8] = []
  /// How many encrypted records of its handshake the client has sent, and whether those are all.
  private var handshakeCount: Int = 0
  private var hasClientFinished: Bool = false
  private var isReadingData: Bool = false
  private var lastLengths: (read: Int, written: Int) = (0, 0)
  /// Whether the ClientHello has `psk_key_exchange_modes`; that of Go usually has not.
  private let wantsTickets: Bool
  private var expectsTicket: Bool = true
  private var ticketLength: Int?

  /// Nil unless a request is a ClientHello, or MySQL's SSLRequest followed by one.
  init?(openedBy request: [UInt8]) {
    let start: [UInt8] = Array(request.dropFirst(request.starts(with: [32, 0, 0, 1]) ? 36 : 0))
    guard start.count > 5, start[0] == 22, start[1] == 3, start[5] == 1 else { return nil }
    let modes: [[UInt8]] = [[0, 45, 0, 2, 1], [0, 45, 0, 3, 2]]
    wantsTickets = modes.contains { start.firstRange(of: $0) != nil }
    _ = read(start)
  }

  /// Whether a request only asks for encryption: PostgreSQL's SSLRequest or GSSENCRequest, or STARTTLS.
  static func isPrelude(_ request: [UInt8]) -> Bool {
    request.count == 8 && request.starts(with: [0, 0, 0, 8, 4, 210])
      || request.count < 24 && request.suffix(10).map { $0 & ~32 } == Array("STARTTLS\r\n".utf8)
  }

  /// The suite follows the headers, the version, the random and the session ID; those of TLS 1.3 begin with 0x13.
  private var isVersion13: Bool {
    hello.count > 43 && hello.dropFirst(44 + Int(hello[43])).first == 0x13
  }

  /// Returns the records of application data among what the server reads.
  mutating func read(_ bytes: [UInt8]) -> [UInt8] {
    var (rest, data): (ArraySlice<UInt8>, [UInt8]) = (bytes[...], [])
    let hadFinished: Bool = hasClientFinished
    while !rest.isEmpty {
      let (piece, length): ([UInt8], Int?) = client.take(from: &rest)
      if let length { isReadingData = piece[0] == Self.applicationData && isData(read: length) }
      if isReadingData { data += piece }
    }
    // A server sends its tickets before it reads again.
    if hadFinished, !data.isEmpty {
      expectsTicket = false
      ticketLength = nil
    }
    return data
  }

  private mutating func isData(read length: Int) -> Bool {
    lastLengths.read = length
    guard isVersion13, !hasClientFinished else { return !hello.isEmpty }
    // A certificate and its proof may come first.
    handshakeCount += 1
    hasClientFinished =
      Self.finishedLengths.plain.contains(length) || handshakeCount == 3
      || handshakeCount == 1 && Self.finishedLengths.padded.contains(length)
    return false
  }

  /// Returns whether a record of application data begins in what the server writes.
  mutating func write(_ bytes: [UInt8]) -> Bool {
    hello += bytes.prefix(80 - hello.count)
    var (rest, hasData): (ArraySlice<UInt8>, Bool) = (bytes[...], false)
    while !rest.isEmpty {
      let (piece, length): ([UInt8], Int?) = server.take(from: &rest)
      if let length, piece[0] == Self.applicationData, isData(written: length) { hasData = true }
    }
    return hasData
  }

  private mutating func isData(written length: Int) -> Bool {
    guard isVersion13 else { return true }
    defer { lastLengths.written = length }
    guard handshakeCount > 0 else {
      // Go's ticket follows its own `Finished`, and ends the flight.
      let ends: [Int] = Self.finishedLengths.plain
      expectsTicket = ends.contains(length) || !ends.contains(lastLengths.written)
      return false
    }
    hasClientFinished = true
    // OpenSSL sends tickets unasked: whole cipher blocks and 42 bytes, or 50 with early data.
    if !wantsTickets, length % 8 != 2 { expectsTicket = false }
    // The tickets of one connection have one length.
    ticketLength = expectsTicket || ticketLength == length ? length : nil
    expectsTicket = false
    return ticketLength == nil && (length, lastLengths.read) != (Self.alertLength, Self.alertLength)
  }
}
