#if os(Linux)
import OrreryLinux

/// The name server that every node has at Docker's address; it knows the nodes, services and hostnames.
///
/// As in Docker it holds no port, so a program may run a name server of its own.
struct Resolver {
  private typealias Record = (type: UInt16, data: [UInt8])

  static let endpoint: Endpoint = Endpoint(address: 0x7f00_000b, port: 53)
  private static let headerSize: Int = 12
  /// The types `A`, `PTR` and `ANY`.
  private static let (address, pointer, any): (UInt16, UInt16, UInt16) = (1, 12, 255)
  /// The codes `FORMERR`, `SERVFAIL`, `NXDOMAIN` and `NOTIMP`.
  private static let (malformed, failed): (UInt8, UInt8) = (1, 2)
  private static let (unknown, unsupported): (UInt8, UInt8) = (3, 4)
  /// Docker's time to live for the names of nodes and services.
  private static let usualSeconds: Int = 600

  var names: [String] = []
  var services: [NameZone.Service] = []
  var view: NameView = NameView()

  /// The answer to a datagram; nil if that is no query, or gets none.
  func answer(_ datagram: Segment) -> Segment? {
    // A query with an additional record offers EDNS, and so has room for more.
    let room: Int = datagram.payload.integer(UInt16.self, at: 10) == 0 ? 512 : 1_232
    guard let response = response(to: datagram.payload, atMost: room), !response.isEmpty else {
      return nil
    }
    var answer: Segment = datagram.answered(with: .datagram)
    answer.payload = response
    return answer
  }

  /// Answers the queries that have arrived over TCP, each behind its length.
  func serve(_ connection: Connection, at now: Int64) {
    while connection.state == .established, !connection.isWriteShut,
      case let size = Int(connection.incoming.bytes(atMost: 2).integer(UInt16.self).bigEndian),
      connection.incoming.count >= 2 + size
    {
      let query: [UInt8] = connection.incoming.bytes(from: 2, atMost: size)
      guard let response = response(to: query, atMost: 65_535),
        response.count + 2 <= connection.room
      else { return connection.abort() }
      connection.consume(2 + size, at: now)
      guard !response.isEmpty else { continue }
      connection.write(Self.field(response.count) + response, wantsMore: false)
    }
    if connection.hasFin, !connection.isOrphan { connection.close(at: now) }
  }

  private static func field(_ value: Int) -> [UInt8] {
    [UInt8](integer: UInt16(truncatingIfNeeded: value).bigEndian)
  }

  /// The response to a query, without records and marked as truncated if it has no room.
  ///
  /// It is empty if a fault leaves the query unanswered.
  func response(to query: [UInt8], atMost room: Int) -> [UInt8]? {
    guard query.count >= Self.headerSize, query[2] & 0x80 == 0 else { return nil }
    // It repeats the ID, the operation and the wish for recursion, which it says is available.
    let header = { (code: UInt8, questions: Int, answers: Int) -> [UInt8] in
      let start: [UInt8] = [query[0], query[1], 0x80 | query[2] & 0x79, 0x80 | code]
      return (start + Self.field(questions) + Self.field(answers)).padded(to: Self.headerSize)
    }
    guard query[2] & 0x78 == 0 else { return header(Self.unsupported, 0, 0) }
    guard query[4...5] == [0, 1], let (name, end) = Self.question(in: query) else {
      return header(Self.malformed, 0, 0)
    }
    let question: [UInt8] = Array(query[Self.headerSize..<end])
    let type: UInt16 = query.integer(UInt16.self, at: end - 4).bigEndian
    let (code, records): (UInt8?, [[UInt8]]) = outcome(for: name, of: type)
    guard let code else { return [] }
    let whole: [UInt8] = header(code, 1, records.count) + question + Array(records.joined())
    guard whole.count > room else { return whole }
    var truncated: [UInt8] = header(0, 1, 0) + question
    truncated[2] |= 0x02
    return truncated
  }

  /// The code of the response to a question, unless that gets none, and its records.
  private func outcome(for name: String, of type: UInt16) -> (code: UInt8?, records: [[UInt8]]) {
    let name: String = NameZone.node(withHostname: name, among: names) ?? name
    let isAsked = { (other: UInt16) -> Bool in other == type || type == Self.any }
    var (all, seconds): ([Record]?, Int) = (records(of: name), Self.usualSeconds)
    let wouldSucceed: Bool = all?.contains { isAsked($0.type) } == true
    switch view.failure(of: name, asksAddress: isAsked(Self.address), wouldSucceed: wouldSucceed) {
    case .serverFailure: return (Self.failed, [])
    case .unknownName: return (Self.unknown, [])
    case .timeout: return (nil, [])
    case nil: break
    }
    if let found = view.lookUp(name, asksAddress: isAsked(Self.address)) {
      all = [Self.record(of: Endpoint.address(ofNode: found.node))]
      seconds = found.seconds
    }
    guard let all else { return (Self.unknown, []) }
    let records: [[UInt8]] = all.filter { isAsked($0.type) }.map { record in
      // A pointer to the question's name, the type, the class IN, and the time to live.
      let fields: [Int] = [0xc00c, Int(record.type), 1, seconds >> 16, seconds, record.data.count]
      return fields.flatMap(Self.field) + record.data
    }
    return (0, records)
  }

  private static func record(of value: UInt32) -> Record {
    (address, [UInt8](integer: value.bigEndian))
  }

  /// The name that a query asks about, in lower case, and where its question ends.
  static func question(in query: [UInt8]) -> (name: String, end: Int)? {
    var (labels, start): ([String], Int) = ([], headerSize)
    while start < query.count, case let length = Int(query[start]), length > 0 {
      guard length < 64, start + length < query.count else { return nil }
      labels.append(String(decoding: query[start + 1...start + length], as: UTF8.self))
      start += 1 + length
    }
    guard start + 5 <= query.count else { return nil }
    return (labels.joined(separator: ".").lowercased(), start + 5)
  }

  /// Nil if there is no such name.
  private func records(of name: String) -> [Record]? {
    let addresses: [UInt32]? =
      names.firstIndex { $0.lowercased() == name }.map { [Endpoint.address(ofNode: $0)] }
      ?? services.first { $0.name.lowercased() == name }?.addresses
    if let addresses { return addresses.map(Self.record) }
    let owner: Int? = names.indices.first {
      name == Endpoint.text(of: Endpoint.address(ofNode: $0).byteSwapped) + ".in-addr.arpa"
    }
    guard let owner else { return nil }
    let labels: [UInt8] = names[owner].utf8.split(separator: UInt8(ascii: ".")).flatMap {
      label -> [UInt8] in
      [UInt8(min(label.count, 63))] + Array(label.prefix(63))
    }
    return [(Self.pointer, labels + [0])]
  }
}

extension NetworkStack {
  /// The stack of a node of a cluster.
  package convenience init(node: Int, of zone: NameZone, seeing view: NameView, seed: UInt64) {
    let resolver = Resolver(names: zone.names, services: zone.services, view: view)
    self.init(node: node, among: zone.names.count, seed: seed, resolver: resolver)
  }
}
#endif
