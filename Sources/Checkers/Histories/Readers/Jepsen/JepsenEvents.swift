import Determinism

/// Makes a history of events in the vocabulary of Jepsen, from EDN or from JSON.
///
/// * `:nemesis` is no client, and neither is a process with a name that only has `:info` events;
///   these are passed over and counted. Where no event names a process, all belong to one.
/// * An event without `:f` is a transaction if its value is a list of micro-operations; a
///   completion without `:f` completes what was invoked. Elle's histories leave it out.
/// * After `:info` a process may invoke again. What never completes stays open.
struct JepsenEvents {
  /// What stands for the value where a client heard nothing.
  private static let timedOut = Value.keyword("timed-out")

  let source: SourceText
  let options: HistoryReadingOptions
  let notation: JepsenNotation
  private(set) var builder = HistoryBuilder()
  private(set) var processes = JepsenProcesses()
  private(set) var order = JepsenOrder()
  /// How many events were no client's.
  private(set) var foreignEvents = 0
  private(set) var nemesisEvents: [NemesisEvent] = []
  /// The first invocation that is marked `:final?`, by its place among the events of clients.
  private(set) var firstFinalEvent: Int?
  /// The first invocation after the last send that is marked `:seek-to-beginning?`.
  ///
  /// Jepsen's and Maelstrom's tests of Kafka begin their final polls so, and have no `:final?`.
  private(set) var finalRewind: Int?
  private(set) var firstReadOfSet: OperationID?
  /// Where values go if they are not to be kept with their operations.
  var packed: PackedTransactions?

  init(of source: SourceText, in notation: JepsenNotation, options: HistoryReadingOptions) {
    self.source = source
    self.options = options
    self.notation = notation
  }

  /// Adds the next event.
  mutating func add(_ event: JepsenEvent) throws(HistoryError) {
    let stamp = EventStamp(at: event.time, of: source, in: notation)
    order.observe(event, index: EventStamp(at: event.index, of: source, in: notation), time: stamp)
    let time = stamp?.instant
    guard let process = try process(of: event) else {
      addForeign(event, at: time)
      return
    }
    guard packed == nil else { return try pack(event, of: process, at: time) }
    let (value, sets) =
      try event.value.map { place throws(HistoryError) in
        try notation.valueAndSets(at: place, of: source)
      } ?? (.none, SortedSets())
    if isTrue(at: event.finality) { markAsFinal(process) }
    switch try typeWord(of: event) {
    case "invoke":
      let asked: Invocation = try invocation(by: process, of: event, value: value)
      if finalRewind == nil {
        if isTrue(at: event.rewind) { finalRewind = builder.history.eventCount }
      } else if asked.function == "send" || asked.function == "txn" {
        finalRewind = nil
      }
      try builder.invoke(asked, at: event.offset, of: source, time: time)
    case "ok":
      let open = sets.isEmpty ? nil : builder.openOperation(of: process)
      try complete(process, event: event, outcome: .ok(value), value: value, time: time)
      if firstReadOfSet == nil, !sets.isEmpty { noteRead(by: open, among: sets) }
    case "fail": try complete(process, event: event, outcome: .fail, value: value, time: time)
    case "info": try complete(process, event: event, outcome: .info, value: value, time: time)
    case let other:
      let names = ["invoke", "ok", "fail"].map { notation.spelling($0) }.joined(separator: ", ")
      throw source.error(
        at: event.type ?? event.offset,
        message: "unknown type \(notation.spelling(other.prefix(40)))",
        fix: "use \(names) or \(notation.spelling("info"))")
    }
  }

  private func isTrue(at place: Int?) -> Bool {
    place.map { notation.text(at: $0, of: source) == "true" } ?? false
  }

  /// Begins the final phase with the open operation of a process, or else with the next event.
  private mutating func markAsFinal(_ process: ProcessID) {
    let open: Int? = builder.openOperation(of: process).map {
      builder.history.operations[$0.position].invokedAt
    }
    firstFinalEvent = min(firstFinalEvent ?? .max, open ?? builder.history.eventCount)
  }

  /// Keeps an operation that has just completed if it read one of some sets; nil for a lone completion.
  private mutating func noteRead(by open: OperationID?, among sets: SortedSets) {
    let id = open ?? OperationID(builder.history.operations.count - 1)
    let operation = builder.history.operations[id.position]
    guard let output = operation.output else { return }
    // What repeats an argument was not read, but a lone completion is its own argument.
    let isRead = open == nil || output != operation.invocation.input
    if isRead && sets.contains(output) || output.readResults.contains(where: sets.contains) {
      firstReadOfSet = id
    }
  }

  /// Adds an event of a regular transaction, and throws for any other.
  private mutating func pack(
    _ event: JepsenEvent, of process: ProcessID, at time: Instant?
  ) throws(HistoryError) {
    func isKeyword(_ word: StaticString, at place: Int?) -> Bool {
      guard let place, place + word.utf8CodeUnitCount < source.bytes.count else { return false }
      let end = place + word.utf8CodeUnitCount
      return source.has(word, in: place..<end) && source.bytes[end].endsAtom
    }
    if let value = event.value, event.key == nil, isKeyword(":txn", at: event.function) {
      if isKeyword(":invoke", at: event.type) {
        let invocation = Invocation(process: process, function: "txn")
        try builder.invoke(invocation, at: event.offset, of: source, time: time)
        if packed?.invoke(at: value, of: source) == true { return }
      } else {
        let isOK = isKeyword(":ok", at: event.type)
        let isFailure = !isOK && isKeyword(":fail", at: event.type)
        let outcome: Completion = isOK ? .ok(.none) : isFailure ? .fail : .info
        if isOK || isFailure || isKeyword(":info", at: event.type),
          let id = builder.close(process, as: outcome, at: event.offset, time: time),
          packed?.complete(id, isOK: isOK, at: value, of: source) == true
        {
          return
        }
      }
    }
    throw HistoryError(line: 1, column: 1, message: "this cannot be packed", fix: "read it whole")
  }

  /// Counts an event of no client, and keeps it if it is the nemesis'.
  private mutating func addForeign(_ event: JepsenEvent, at time: Instant?) {
    foreignEvents += 1
    let text = { [notation, source] (place: Int?) in
      place.map { notation.text(at: $0, of: source) } ?? ""
    }
    guard text(event.process ?? event.client).contains("nemesis") else { return }
    nemesisEvents.append(
      NemesisEvent(
        function: text(event.function).filter { $0 != ":" && $0 != "\"" }, value: text(event.value),
        event: builder.history.eventCount, time: time))
  }

  // MARK: Invocations and completions

  private func invocation(
    by process: ProcessID, of event: JepsenEvent, value: Value
  ) throws(HistoryError) -> Invocation {
    let (key, input) = try keyAndValue(of: event, value: value)
    return Invocation(
      process: process, function: try function(of: event, value: input), key: key, input: input)
  }

  private mutating func complete(
    _ process: ProcessID, event: JepsenEvent, outcome: Completion, value: Value,
    time: Instant?
  ) throws(HistoryError) {
    var invoked = builder.openInvocation(of: process)
    if invoked == nil, options.loneCompletions == .instantaneous {
      let lone = try invocation(by: process, of: event, value: value)
      try builder.invoke(lone, at: event.offset, of: source, time: time)
      invoked = lone
    }
    let function =
      if event.function == nil, let invoked { invoked.function } else {
        try function(of: event, value: value)
      }
    var completion = outcome
    var partialResult = Value.none
    if outcome == .fail, options.failedSwapsAnswer, function == "cas", value != Self.timedOut {
      completion = .ok(.boolean(false))
    } else if case .ok = outcome {
      let result = try answer(value, of: event, to: invoked)
      if let invoked, invoked.function == function {
        try invoked.requireEcho(
          in: result, as: options.renames[function] ?? function, at: event.offset, of: source)
      }
      completion = .ok(result)
    } else {
      partialResult = report(value, to: invoked)
    }
    let key = try event.key.map { place throws(HistoryError) in
      try notation.value(at: place, of: source)
    }
    try builder.complete(
      process, function: function, as: completion, at: event.offset, pointing: event.function,
      of: source, time: time, partialResult: partialResult, key: key)
  }

  // MARK: Fields

  /// The client of an event, or nil when it is no client's.
  private mutating func process(of event: JepsenEvent) throws(HistoryError) -> ProcessID? {
    guard let place = try processes.field(of: event, of: source, in: notation) else {
      return ProcessID(0)
    }
    if let number = JepsenOrder.number(at: place, of: source) {
      return try processes.numbered(number, at: place, of: source)
    }
    switch try notation.name(at: place, of: source) {
    case .keyword(let name), .text(let name):
      if let number = Int64(name) { return try processes.numbered(number, at: place, of: source) }
      if name == "nemesis" || name == ":nemesis" { return nil }
      let isClient = try typeWord(of: event) != "info"
      let process = try processes.named(name, isNew: isClient, at: place, of: source)
      // Assigning the list would copy it whenever it grows.
      if builder.processNames.count < processes.names.count { builder.processNames.append(name) }
      return process
    case .integer(let number): return try processes.numbered(number, at: place, of: source)
    default:
      throw source.error(
        at: place, message: "a process is a number or a name", fix: "write 0")
    }
  }

  private func typeWord(of event: JepsenEvent) throws(HistoryError) -> String {
    guard let place = event.type else { throw missing("type", of: event) }
    return try word(at: place)
  }

  private func function(of event: JepsenEvent, value: Value) throws(HistoryError) -> String {
    if let place = event.function { return try word(at: place) }
    guard value.isListOfMicroOperations else { throw missing("f", of: event) }
    return "txn"
  }

  private func missing(_ name: String, of event: JepsenEvent) -> HistoryError {
    source.error(
      at: event.offset, message: "this event has no \(notation.spelling(name))",
      fix: "add \(notation.spelling(name)) to the \(notation == .edn ? "map" : "object")")
  }

  /// A keyword, string or symbol as a plain word; the name of a function or type.
  private func word(at place: Int) throws(HistoryError) -> String {
    switch try notation.name(at: place, of: source) {
    case .text(let word) where word.utf8.first == UInt8(ascii: ":"): return String(word.dropFirst())
    case .keyword(let word), .text(let word): return word
    default:
      throw source.error(
        at: place, message: "a name should be here",
        fix: "write a name such as \(notation.spelling("read"))")
    }
  }
}
