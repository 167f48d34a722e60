/// Reads the events of a Jepsen test as elle-cli has them: objects in an array or line by line.
///
/// JSON has no keywords: names of types, functions and micro-operations are strings, with or
/// without a colon in front; other strings stay strings. The keys of objects within values are
/// integers where they look like integers, else keywords.
enum JepsenJSONReader {
  static func read(
    _ bytes: [UInt8], options: HistoryReadingOptions
  ) throws(HistoryError) -> HistoryFile {
    var reader = JSONReader(SourceText(bytes))
    let source = reader.source
    var events = JepsenEvents(of: source, in: .json, options: options)
    var waiting: [JepsenEvent] = []
    while let element = try reader.nextElement() {
      let event = try JepsenEvent(element, of: source)
      if options.order == .file { try events.add(event) } else { waiting.append(event) }
    }
    for event in try JepsenOrder.sorted(waiting, by: options.order, in: .json, of: source) {
      try events.add(event)
    }
    return HistoryFile(events, format: .json)
  }
}
