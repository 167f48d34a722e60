/// The keys that the programs of a run have logged, and the plain text that they open.
package struct TLSTraffic {
  /// Some bytes of one direction of a flow, as its program gave them to TLS.
  package struct Record {
    /// The place of its flow among those that were handed over, and its direction.
    let place: (flow: Int, side: Int)
    /// Where it lies in the encrypted stream.
    let range: Range<Int>
    let bytes: [UInt8]

    package init(flow: Int, side: Int, range: Range<Int>, bytes: [UInt8]) {
      (place, self.range, self.bytes) = ((flow, side), range, bytes)
    }

    /// One that no key opens is passed on as it is.
    var isSealed: Bool { range.lowerBound > 0 && bytes.count == range.count }
  }

  /// A flow with the place of its ClientHello, and the bytes of both directions.
  package typealias Input = (hello: Int, streams: [[UInt8]])

  /// Lines of a key log: a label, the random of a ClientHello, and a secret.
  private var lines: Set<String> = []
  /// Given the key log, returns the records of each flow that it opens, in order.
  package var decrypt: (([String], [Input]) -> [Record])?

  /// Takes the lines of a key log from a file that may hold anything.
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

  /// By the numbers of the flows.
  func records(of flows: [CapturedFlow]) -> [Int: [Record]] {
    guard !lines.isEmpty else { return [:] }
    let chosen: [CapturedFlow] = flows.filter { $0.hello != nil }
    guard !chosen.isEmpty, let decrypt else { return [:] }
    let inputs: [Input] = chosen.map { ($0.hello ?? 0, $0.streams.map(\.bytes)) }
    return Dictionary(grouping: decrypt(lines.sorted(), inputs)) { chosen[$0.place.flow].number }
  }

  /// The key log without what would open a secret, or traffic that could not be searched for one.
  package static func publishableKeys(of capture: RunCapture) -> [String] {
    let all: [String] = capture.tls.lines.sorted()
    guard !capture.secrets.isEmpty else { return all }
    guard capture.overflow == nil else { return [] }
    let secrets: Secrets = capture.secrets.withoutWords
    var harmless: Set<String> = []
    for flow in capture.flows {
      guard let hello = flow.hello, let plain = flow.decrypted,
        capture.plainRecords[flow.number]?.contains(where: \.isSealed) == false,
        plain.streams.allSatisfy({ secrets.masking($0.bytes) == $0.bytes })
      else { continue }
      let random: ArraySlice<UInt8> = flow.streams[0].bytes[hello + 11..<hello + 43]
      harmless.insert(random.map { String(256 + Int($0), radix: 16).dropFirst() }.joined())
    }
    let field = { (line: String, place: Int) in line.split(separator: " ")[place].lowercased() }
    // A resumed session of TLS 1.2 has the master secret of another connection.
    let withheld: Set<String> = Set(
      all.filter { !harmless.contains(field($0, 1)) }.map { field($0, 2) })
    return all.filter { !withheld.contains(field($0, 2)) }
  }
}

extension CapturedFlow {
  /// Where its ClientHello begins: first, after one or two requests of PostgreSQL, or after that of MySQL.
  fileprivate var hello: Int? {
    let bytes: [UInt8] = streams[0].bytes
    return [0, 8, 16, 36].first {
      bytes.count > $0 + 43 && bytes[$0] == 22 && bytes[$0 + 1] == 3 && bytes[$0 + 5] == 1
    }
  }

  /// The flow of its application data; a record is sent with its first byte, and read with its last.
  var decrypted: CapturedFlow? {
    guard let capture, capture.flows[number] === self, let records = capture.plainRecords[number]
    else { return nil }
    let whole: CapturedFlow = CapturedFlow(key, number: number, in: capture)
    whole.history = history
    for side in 0...1 {
      var plain: Stream = Stream()
      var (writes, reads) = (streams[side].writes[...], streams[side].reads[...])
      for record in records where record.place.side == side && !record.bytes.isEmpty {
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
