/// Tells clients from other processes, and gives numbers to those that have names.
struct JepsenProcesses {
  /// What events say about who they belong to; decided by the first one.
  enum Naming {
    /// They name their process.
    case process
    /// They name their client, which stands for the process.
    case client
    /// They name no process: all belong to one.
    case nobody
  }

  private(set) var naming: Naming?
  /// The clients with names, in order of appearance; the place is the number.
  private(set) var names: [String] = []
  /// The number of each name; looked up, never iterated.
  private var numbers: [Value: Int64] = [:]
  private var hasNumbers = false

  /// The field of an event that says who it belongs to, or nil if no event says that.
  mutating func field(
    of event: JepsenEvent, of source: SourceText, in notation: JepsenNotation
  ) throws(HistoryError) -> Int? {
    let naming =
      naming ?? (event.process != nil ? .process : event.client != nil ? .client : .nobody)
    self.naming = naming
    switch naming {
    case .process:
      if let process = event.process { return process }
    case .client:
      if let client = event.client { return client }
    case .nobody:
      guard let process = event.process ?? event.client else { return nil }
      throw source.error(
        at: process, message: "only some events have a process",
        fix: "add \(notation.spelling("process")) to all of them")
    }
    let name = notation.spelling(naming == .process ? "process" : "client")
    throw source.error(
      at: event.offset, message: "this event has no \(name)",
      fix: "add \(name) to the \(notation == .edn ? "map" : "object")")
  }

  /// The process with a number.
  mutating func numbered(
    _ number: Int64, at place: Int, of source: SourceText
  ) throws(HistoryError) -> ProcessID {
    hasNumbers = true
    guard names.isEmpty else { throw mixture(at: place, of: source) }
    return ProcessID(number)
  }

  /// The client with a name; nil if there is none and `isNew` does not allow for one.
  mutating func named(
    _ name: String, isNew: Bool, at place: Int, of source: SourceText
  ) throws(HistoryError) -> ProcessID? {
    if let number = numbers[.text(name)] { return ProcessID(number) }
    guard isNew else { return nil }
    guard !hasNumbers else { throw mixture(at: place, of: source) }
    let number = Int64(names.count)
    names.append(name)
    numbers[.text(name)] = number
    return ProcessID(number)
  }

  /// What a reader should know about who the events were taken to belong to.
  func notice(in notation: JepsenNotation) -> String? {
    let process = notation.spelling("process")
    return switch naming {
    case .client: "no event has a \(process): its \(notation.spelling("client")) was taken for it"
    case .nobody: "no event has a \(process): all operations were taken for those of one client"
    case .process, nil: nil
    }
  }

  private func mixture(at place: Int, of source: SourceText) -> HistoryError {
    source.error(
      at: place, message: "some clients have names and others numbers",
      fix: "name them all, or number them all")
  }
}
