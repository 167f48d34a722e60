/// Reads the history of a Jepsen test: EDN with one map for each event, in a vector or loose.
struct JepsenHistoryReader {
  private var reader: EDNReader
  private var events: JepsenEvents
  /// Events that wait until they can be put in order.
  private var waiting: [JepsenEvent] = []

  static func read(
    _ bytes: [UInt8], options: HistoryReadingOptions, packing: PackedTransactions? = nil
  ) throws(HistoryError) -> HistoryFile {
    let reader = EDNReader(bytes)
    var history = JepsenHistoryReader(
      reader: reader, events: JepsenEvents(of: reader.source, in: .edn, options: options))
    history.events.packed = packing
    try history.readAll()
    return HistoryFile(history.events, format: .edn)
  }

  private mutating func readAll() throws(HistoryError) {
    reader.source.skipComments()
    let start = try reader.nextOffset()
    if try reader.skipOpening(UInt8(ascii: "[")) {
      try readEvents()
      try reader.close(UInt8(ascii: "]"), openedAt: start)
    } else if try reader.skipOpening(UInt8(ascii: "(")) {
      try readEvents()
      try reader.close(UInt8(ascii: ")"), openedAt: start)
    }
    try readEvents()
    let end = try reader.nextOffset()
    guard end == reader.source.bytes.count else {
      throw reader.source.error(
        at: end, message: "this bracket closes nothing", fix: "remove it, or add the opening one")
    }
    let order = events.options.order
    for event in try JepsenOrder.sorted(waiting, by: order, in: .edn, of: reader.source) {
      try events.add(event)
    }
  }

  private mutating func readEvents() throws(HistoryError) {
    let waits = events.options.order != .file
    while let event = try JepsenEvent.next(&reader) {
      if waits { waiting.append(event) } else { try events.add(event) }
    }
  }
}

extension EDNReader {
  /// Passes the next byte if it is the given one; for brackets whose content is read form by form.
  mutating func skip(_ byte: UInt8) -> Bool { source.skip(byte) }

  /// Passes the bracket of a collection of events; that of a loose tuple `[0 :invoke …]` stays.
  fileprivate mutating func skipOpening(_ bracket: UInt8) throws(HistoryError) -> Bool {
    var ahead = self
    guard ahead.skip(bracket) else { return false }
    _ = try ahead.nextOffset()
    if ahead.source.next?.isDigit == true { return false }
    self = ahead
    return true
  }
}
