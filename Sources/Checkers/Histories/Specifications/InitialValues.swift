/// What registers hold before the first write: one value, one for each key, or whatever reads say.
///
/// An unknown value is a state of its own, written `anything`. The first operation that tells
/// what the register holds decides it; until then only values that it certainly does not hold are known.
public struct InitialValues: Hashable, Sendable {
  /// The value of every register that has no value of its own here.
  private var common: Value
  /// The values of some registers, by key; looked up, never iterated.
  private var exceptions: [Value: Value] = [:]
  /// Whether some register may hold anything.
  public private(set) var hasOpen: Bool

  /// What no operation can read or write, because no file can spell it.
  private static let nobodysValue = Value.number("?")
  /// A register that may hold anything.
  private static let anything = Value.list([nobodysValue])

  /// Creates the initial values of registers that all hold the same.
  public init(_ common: Value) {
    self.common = common
    hasOpen = common == Self.anything
  }

  /// Reads `any`, a value of EDN, or a map such as `{x: 47, y: any}`; nil if it is none of these.
  ///
  /// Keys of the map may be names, which stand for strings and keywords alike.
  public init?(_ text: String) {
    if text == "any" {
      self.init(Self.anything)
    } else if text.hasPrefix("{") {
      guard let map = Self.map(text) else { return nil }
      self.init(Value.none)
      for (key, value) in map { set(key, to: value == .keyword("any") ? Self.anything : value) }
    } else {
      guard let value = Value(edn: text) else { return nil }
      self.init(value)
    }
  }

  private mutating func set(_ key: Value, to value: Value) {
    hasOpen = hasOpen || value == Self.anything
    guard case .keyword(let name) = key else {
      exceptions[key] = value
      return
    }
    let word = name.last == ":" ? String(name.dropLast()) : name
    exceptions[.keyword(word)] = value
    exceptions[.text(word)] = value
  }

  /// The entries of a map in EDN or JSON.
  private static func map(_ text: String) -> [(key: Value, value: Value)]? {
    var reader = EDNReader(Array(text.utf8))
    reader.takesSymbols = true
    var value = try? reader.next()
    if value == nil {
      var objects = JSONReader(Array(text.utf8))
      value = (try? objects.next()).flatMap { try? $0?.value(in: objects.source) }
    }
    return value?.elements?.compactMap { pair in
      guard let pair = pair.elements, pair.count == 2 else { return nil }
      return (pair[0], pair[1])
    }
  }

  /// What the register with a key holds at first.
  subscript(key: Value?) -> Value {
    exceptions.isEmpty ? common : exceptions[key ?? .none] ?? common
  }

  /// What the register with a key holds at first, or nil if it may hold anything.
  package func known(at key: Value) -> Value? { self[key] == Self.anything ? nil : self[key] }

  // MARK: Unknown states

  /// The state after an operation found a value in a register, or nil if it cannot be there.
  static func finding(_ value: Value, in state: Value) -> Value? {
    if value == state { return state }
    guard case .list(let known) = state, known.first == nobodysValue, !known.contains(value) else {
      return nil
    }
    return value
  }

  /// The state after an operation found something else than a value, or nil if it must be there.
  static func missing(_ value: Value, in state: Value) -> Value? {
    if value == state { return nil }
    guard case .list(let known) = state, known.first == nobodysValue, !known.contains(value) else {
      return state
    }
    return .list([nobodysValue] + Array(known.dropFirst()).sortedInserting(value))
  }

  /// A state in words.
  static func describe(_ state: Value) -> String {
    if state == nobodysValue { return "what nobody read" }
    guard case .list(let known) = state, known.first == nobodysValue else {
      return state.excerpt
    }
    let others = known.dropFirst().map(\.description).joined(separator: " or ")
    return others.isEmpty ? "anything" : "anything but \(others)"
  }
}

extension InitialValues {
  /// What an operation says about a register.
  public struct Access: Hashable, Sendable {
    /// The register's key.
    var key: Value
    /// The value that was found or left behind.
    var value: Value
  }

  /// The same, with registers decided that a history leaves no choice about.
  ///
  /// A value that is read although it cannot come from a write was there at first: no operation ever writes
  /// it, or in real time only later. Other registers that may hold anything hold what is never read.
  func decided(
    by history: History, inRealTime: Bool,
    accesses: (Operation) throws(SpecificationError) -> (found: [Access], left: [Access])
  ) throws(SpecificationError) -> (values: InitialValues, isForced: Bool) {
    /// When each value was written first.
    var writes: [Access: Int] = [:]
    var reads: [(access: Access, end: Int)] = []
    for operation in history.operations where operation.completion != .fail {
      let (found, left) = try accesses(operation)
      for access in left where writes[access] == nil { writes[access] = operation.invokedAt }
      guard case .ok = operation.completion else { continue }
      for access in found where self[access.key] == Self.anything {
        reads.append((access, operation.completedAt ?? .max))
      }
    }
    /// What some registers must have held.
    var forced: [Value: Value] = [:]
    for (access, end) in reads where forced[access.key] == nil {
      let isFromWrite = writes[access].map { !inRealTime || $0 < end } ?? false
      if !isFromWrite { forced[access.key] = access.value }
    }
    var decided = self
    decided.hasOpen = false
    if common == Self.anything { decided.common = Self.nobodysValue }
    for (access, _) in reads {
      decided.exceptions[access.key] = forced[access.key] ?? Self.nobodysValue
    }
    return (decided, reads.allSatisfy { forced[$0.access.key] != nil })
  }
}
