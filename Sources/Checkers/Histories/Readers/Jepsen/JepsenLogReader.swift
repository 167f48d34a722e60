/// Reads lines such as `0 :invoke :write 3`, with tabs or spaces between the words.
///
/// Jepsen's `history.txt` has nothing else; in `jepsen.log` they stand behind `jepsen.util: `, among
/// other lines, which are passed over. What follows the value, such as an error, is passed over, too.
///
/// The logs of Jepsen's early etcd tests have `jepsen.util - ` instead. There a failed `cas` is an
/// answer, "the value was another one", which is recorded as a completion with `false`.
struct JepsenLogReader {
  /// What stands before the event on a line, in logs of all ages.
  static let markers = ["jepsen.util: ", "jepsen.util - ", "jepsen.print: "].map { Array($0.utf8) }
  private static let types: [StaticString] = [":invoke", ":ok", ":fail", ":info"]
  private static let bareTypes: [StaticString] = ["invoke", "ok", "fail", "info"]

  private var reader: EDNReader
  private var events: JepsenEvents
  private var waiting: [JepsenEvent] = []

  static func read(
    _ bytes: [UInt8], format: HistoryFormat, options: HistoryReadingOptions
  ) throws(HistoryError) -> HistoryFile {
    let reader = EDNReader(bytes)
    var options = options
    options.failedSwapsAnswer = format == .porcupine
    var log = JepsenLogReader(
      reader: reader, events: JepsenEvents(of: reader.source, in: .edn, options: options))
    var isBlank = true
    while log.reader.source.next != nil {
      let start = log.reader.source.offset
      log.reader.source.skipLine()
      let line = start..<log.reader.source.offset
      _ = log.reader.source.skip(UInt8(ascii: "\n"))
      if let place = Self.event(in: line, of: reader.source) {
        try log.add(place..<line.upperBound)
      }
      isBlank = isBlank && reader.source.bytes[line].allSatisfy(\.isSpace)
    }
    guard isBlank || !log.waiting.isEmpty else {
      throw reader.source.error(
        at: 0, message: "no line of this file is an event",
        fix: "write lines such as 0 :invoke :read nil, or name another --format")
    }
    for event in log.waiting { try log.events.add(event) }
    var file = HistoryFile(log.events, format: format)
    // Lines have no index, and are no maps in which one could be looked for.
    file.places?.notation = nil
    return file
  }

  /// Where the event on a line begins, if there is one.
  static func event(in line: Range<Int>, of source: SourceText) -> Int? {
    let bytes = source.bytes[line]
    var place = line.lowerBound
    var isMarked = false
    for marker in markers {
      guard let found = bytes.firstIndex(of: marker) else { continue }
      (place, isMarked) = (found + marker.count, true)
    }
    var words = source
    words.offset = place
    // Only within the line: a run of blank lines would else be passed once for each of them.
    let isBlank = { (byte: UInt8) in byte.isSpace && byte != UInt8(ascii: "\n") }
    _ = words.pass(while: isBlank)
    let process = words.pass { !$0.isSpace }
    _ = words.pass(while: isBlank)
    let type = words.pass { !$0.isSpace }
    guard !type.isEmpty, let first = source.bytes[process].first,
      first.isDigit || first.isLetter || first == UInt8(ascii: ":") || first == UInt8(ascii: "\"")
    else { return nil }
    let isKnown = types.contains { source.has($0, in: type) }
    // Other messages may stand behind the marker, but none that begins with a number.
    // A misspelt type must not make a completion vanish, which would leave its outcome unknown.
    let isMeant =
      isMarked || source.bytes[type].first == UInt8(ascii: ":")
      || bareTypes.contains { source.has($0, in: type) }
    return isKnown || isMeant && source.bytes[process].allSatisfy(\.isDigit) ? place : nil
  }

  /// Finds the words of one event: process, type, function and value.
  private mutating func add(_ line: Range<Int>) throws(HistoryError) {
    let next = reader
    defer { reader = next }
    reader.source.offset = line.lowerBound
    var places: [Int] = []
    for name in ["a process", "a type", "a function", "a value"] {
      let place = try reader.nextOffset()
      guard place < line.upperBound, try reader.skipForm() else {
        throw reader.source.error(
          at: line.upperBound, message: "\(name) is missing at the end of this line",
          fix: "write process, type, function and value")
      }
      places.append(place)
    }
    waiting.append(
      JepsenEvent(
        offset: places[0], process: places[0], type: places[1], function: places[2],
        value: places[3]))
  }
}

extension ArraySlice<UInt8> {
  /// Where a sequence of bytes begins within the slice, if it occurs.
  func firstIndex(of pattern: [UInt8]) -> Int? {
    guard let first = pattern.first, count >= pattern.count else { return nil }
    return (startIndex...(endIndex - pattern.count)).first {
      self[$0] == first && self[$0...].starts(with: pattern)
    }
  }
}
