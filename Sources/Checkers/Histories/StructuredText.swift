/// A checker's message in which the mentions of events, processes, transactions and values are kept as data.
///
/// A checker knows only the numbers of a history. A report may know better names, such as a line of the history's
/// file or the node of a client, and substitutes them with `text(replacing:)`, without searching the message.
package struct StructuredText: Hashable, Sendable {
  /// A mention of something in the history, which a report may print under another name.
  package enum Reference: Hashable, Sendable {
    /// The event at an index of the history, printed as `event 4`.
    case event(Int)
    /// The events at two indices of the history, printed as `event 4 and 9`.
    case events(Int, Int)
    /// A client process, printed as `process 2`.
    case process(ProcessID)
    /// The transaction that is the given operation of the history, printed as `T7`.
    case transaction(OperationID)
    /// An integer that a transaction read from or wrote to a key, printed as the bare number.
    case keyValue(Int64)
    /// The read at the end of the history that lacks an element, printed as `the final read`.
    case finalRead

    /// The words that stand for the reference unless a report replaces them.
    fileprivate var defaultText: String {
      switch self {
      case .event(let index): "event \(index)"
      case .events(let first, let second): "event \(first) and \(second)"
      case .process(let process): "process \(process.number)"
      case .transaction(let operation): "T\(operation.position)"
      case .keyValue(let value): "\(value)"
      case .finalRead: "the final read"
      }
    }
  }

  private enum Part: Hashable, Sendable {
    case words(String)
    case reference(Reference)
    /// The fields of a `Subject`, which adds no words.
    case subject(kind: String, name: String)
  }

  private var parts: [Part] = []

  /// Creates a message that has no references.
  package init(_ words: String) { parts = words.isEmpty ? [] : [.words(words)] }

  /// Joins messages with a separator between each two.
  package init(joining items: [StructuredText], separator: String) {
    for (index, item) in items.enumerated() {
      if index > 0 { parts.append(.words(separator)) }
      append(item)
    }
  }

  /// Joins messages as an English list, such as `T1, T2 and T3`.
  package init(listing items: [StructuredText]) {
    let allButLast: StructuredText = StructuredText(joining: items.dropLast(), separator: ", ")
    self.init(joining: items.count > 1 ? [allButLast] + items.suffix(1) : items, separator: " and ")
  }

  /// The message with every reference in its default words.
  package var text: String { text(replacing: { _ in nil }) }

  /// Returns the message with the words that `name` gives each reference, or its default words where that is nil.
  package func text(replacing name: (Reference) -> String?) -> String {
    parts.reduce(into: "") { text, part in
      switch part {
      case .words(let words): text += words
      case .reference(let reference): text += name(reference) ?? reference.defaultText
      case .subject: break
      }
    }
  }

  /// The kind and name of each key or value that the message is about, by which a story finds related events.
  package var subjects: [(kind: String, name: String)] {
    parts.compactMap { if case .subject(let kind, let name) = $0 { (kind, name) } else { nil } }
  }

  /// Returns whether the message contains the reference.
  package func mentions(_ reference: Reference) -> Bool { parts.contains(.reference(reference)) }

  /// Appends another message, with its references and subjects.
  package mutating func append(_ other: StructuredText) { parts += other.parts }
}

extension StructuredText: ExpressibleByStringInterpolation {
  /// Creates a message from a string literal.
  package init(stringLiteral words: String) { self.init(words) }

  /// Creates a message from a string literal with interpolations.
  package init(stringInterpolation interpolation: Interpolation) { self = interpolation.result }

  /// The builder of a message that is written as a string literal, such as `"\(process: id) read \(value)"`.
  package struct Interpolation: StringInterpolationProtocol {
    fileprivate var result: StructuredText = StructuredText(String())

    /// Begins an empty message.
    package init(literalCapacity: Int, interpolationCount: Int) {}

    /// Appends plain words.
    package mutating func appendLiteral(_ words: String) { result.append(StructuredText(words)) }

    /// Appends the description of a value as plain words.
    package mutating func appendInterpolation(_ value: some CustomStringConvertible) {
      appendLiteral(value.description)
    }

    /// Appends another message, with its references and subjects.
    package mutating func appendInterpolation(_ other: StructuredText) { result.append(other) }

    /// Appends a reference.
    package mutating func appendInterpolation(reference: Reference) {
      result.parts.append(.reference(reference))
    }

    /// Appends a reference to a client process.
    package mutating func appendInterpolation(process: ProcessID) {
      appendInterpolation(reference: .process(process))
    }

    /// Appends a reference to the transaction at an index of the history's operations.
    package mutating func appendInterpolation(transaction index: some BinaryInteger) {
      appendInterpolation(reference: .transaction(OperationID(Int(index))))
    }

    /// Records a key or value that the message is about, without adding words.
    package mutating func addSubject(kind: String, name: String) {
      result.parts.append(.subject(kind: kind, name: name))
    }
  }
}
