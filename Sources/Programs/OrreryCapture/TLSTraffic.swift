/// The TLS keys that the programs of a run have logged, and the means to decrypt captured flows with them.
package struct TLSTraffic {
  /// The plain text of one TLS record in one direction of a flow.
  package struct Record {
    /// The index of the record's flow among the inputs of `decrypt`, and its direction: 0 from the client, 1 from the
    /// server.
    let origin: (flow: Int, side: Int)
    /// Where the record lies in the encrypted stream.
    let range: Range<Int>
    let bytes: [UInt8]

    package init(flow: Int, side: Int, range: Range<Int>, bytes: [UInt8]) {
      (origin, self.range, self.bytes) = ((flow, side), range, bytes)
    }

    /// Whether no key decrypted the record, so that `bytes` are still the encrypted ones.
    var isSealed: Bool { range.lowerBound > 0 && bytes.count == range.count }
  }

  /// A flow to decrypt: the offset of its ClientHello, and the bytes of both directions.
  package typealias Input = (hello: Int, streams: [[UInt8]])

  /// Where a ClientHello may begin in a connection: at the start, after one or two of PostgreSQL's requests for
  /// encryption, which have 8 bytes each, or after MySQL's request, which has 36.
  fileprivate static let helloOffsets: [Int] = [0, 8, 16, 36]
  /// Where the client's random value lies in the record of a ClientHello; a key log names a session by that value.
  fileprivate static let clientRandom: Range<Int> = 11..<43

  /// The lines of the key log, each with a label, the random value of a ClientHello, and a secret.
  private var lines: Set<String> = []
  /// Takes the key log and some flows, and returns in order the records of each flow that the log has keys for.
  package var decrypt: (([String], [Input]) -> [Record])?

  /// Adds the well-formed lines of a key log; a program wrote the file, so it may hold anything else too.
  package mutating func add(keyLog bytes: [UInt8]) {
    for line in bytes.split(whereSeparator: { $0 == 10 || $0 == 13 }) {
      let fields: [ArraySlice<UInt8>] = line.split(separator: 32)
      let isHexadecimal: Bool = fields.dropFirst().joined().allSatisfy {
        (48...57).contains($0) || (97...102).contains($0 | 32)
      }
      guard fields.count == 3, isHexadecimal, fields[1].count == 64, fields[2].count % 2 == 0,
        fields[0].allSatisfy({ (48...95).contains($0) })
      else { continue }
      lines.insert(String(decoding: Array(fields.joined(separator: [32])), as: UTF8.self))
    }
  }

  /// Decrypts all flows that have keys, and returns their records by the number of the flow.
  func records(of flows: [CapturedFlow]) -> [Int: [Record]] {
    guard !lines.isEmpty else { return [:] }
    let chosen: [CapturedFlow] = flows.filter { $0.hello != nil }
    guard !chosen.isEmpty, let decrypt else { return [:] }
    let inputs: [Input] = chosen.map { ($0.hello ?? 0, $0.streams.map(\.bytes)) }
    return Dictionary(grouping: decrypt(lines.sorted(), inputs)) { chosen[$0.origin.flow].number }
  }

  /// The lines of the key log that may be exported: none that would decrypt a user's secret, or traffic that could not
  /// be searched for secrets.
  package static func publishableKeys(of capture: RunCapture) -> [String] {
    let all: [String] = capture.tls.lines.sorted()
    guard !capture.secrets.isEmpty else { return all }
    guard capture.overflow == nil else { return [] }
    let search: SecretSearch = SecretSearch(secrets: capture.secrets.withoutWords)
    var harmless: Set<String> = []
    for flow in capture.flows {
      guard let hello = flow.hello, let plain = flow.decrypted,
        capture.plainRecords[flow.number]?.contains(where: \.isSealed) == false,
        search.clears(plain)
      else { continue }
      let random: ArraySlice<UInt8> = flow.streams[0].bytes[
        hello + clientRandom.lowerBound..<hello + clientRandom.upperBound]
      harmless.insert(random.map { String(256 + Int($0), radix: 16).dropFirst() }.joined())
    }
    let field = { (line: String, index: Int) in line.split(separator: " ")[index].lowercased() }
    // A resumed session of TLS 1.2 has the master secret of another connection.
    let withheld: Set<String> = Set(
      all.filter { !harmless.contains(field($0, 1)) }.map { field($0, 2) })
    return all.filter { !withheld.contains(field($0, 2)) }
  }
}

extension CapturedFlow {
  /// The offset of the ClientHello in the client's stream; nil if the connection has no TLS.
  fileprivate var hello: Int? {
    let bytes: [UInt8] = streams[0].bytes
    // A handshake record has the type 22 and a version 3.x, and a ClientHello within it has the type 1.
    return TLSTraffic.helloOffsets.first {
      bytes.count > $0 + TLSTraffic.clientRandom.upperBound && bytes[$0] == 22 && bytes[$0 + 1] == 3
        && bytes[$0 + 5] == 1
    }
  }

  /// A copy of this flow that holds its decrypted data; nil without keys.
  ///
  /// A record counts as sent when its first byte was written, and as received when its last byte was read.
  var decrypted: CapturedFlow? {
    guard let capture, capture.flows[number] === self, let records = capture.plainRecords[number]
    else { return nil }
    let whole: CapturedFlow = CapturedFlow(key, number: number, in: capture)
    whole.history = history
    for side in 0...1 {
      var plain: Stream = Stream()
      var (writes, reads) = (streams[side].writes[...], streams[side].reads[...])
      for record in records where record.origin.side == side && !record.bytes.isEmpty {
        plain.bytes += record.bytes
        writes = writes.drop { $0.end <= record.range.lowerBound }
        reads = reads.drop { $0.end < record.range.upperBound }
        let sent: Moment = writes[writes.startIndex].moment
        if plain.writes.last?.moment == sent { plain.writes.removeLast() }
        plain.writes.append((plain.bytes.count, sent))
        if let read = reads.first { plain.reads.append((plain.bytes.count, read.moment)) }
      }
      whole.streams[side] = plain
    }
    return whole
  }
}
