import Determinism
package import Histories
import OrreryBase

/// One operation as machines read it.
package struct OperationReport: Encodable, Sendable {
  /// The place of the operation in the history, from zero.
  package var position: Int
  /// The process that asked.
  package var process: Int64
  /// The name of that process, if the file gives it one.
  package var process_name: String?
  /// What it asked for.
  package var function: String
  /// The object.
  package var key: String?
  /// The arguments, and the result unless the operation did not happen or its outcome is unknown.
  private let values: (input: Value, output: Value?)
  /// The place of the invocation among the history's events, from zero.
  package var invoked_at: Int
  /// The place of the completion.
  package var completed_at: Int?
  /// Where the invocation stands in the file.
  package var invoked: PlaceReport?
  /// Where the completion stands in the file.
  package var completed: PlaceReport?

  private enum CodingKeys: CodingKey {
    case position, process, process_name, function, key, input, output, invoked_at, completed_at
    case invoked, completed
  }

  /// Describes an operation of a history.
  package init(_ id: OperationID, in history: History) {
    let operation = history.operations[id.position]
    position = id.position
    process = operation.invocation.process.number
    function = operation.invocation.function
    key = operation.invocation.key == .none ? nil : operation.invocation.key.description
    var output: Value?
    if case .ok(let value) = operation.completion { output = value }
    values = (operation.invocation.input, output)
    invoked_at = operation.invokedAt
    completed_at = operation.completedAt
  }

  /// Writes arguments and result as EDN has them, whole: machines do not mind long ones.
  package func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(position, forKey: .position)
    try container.encode(process, forKey: .process)
    try container.encodeIfPresent(process_name, forKey: .process_name)
    try container.encode(function, forKey: .function)
    try container.encodeIfPresent(key, forKey: .key)
    try container.encode(values.input.description, forKey: .input)
    try container.encodeIfPresent(values.output?.description, forKey: .output)
    try container.encode(invoked_at, forKey: .invoked_at)
    try container.encodeIfPresent(completed_at, forKey: .completed_at)
    try container.encodeIfPresent(invoked, forKey: .invoked)
    try container.encodeIfPresent(completed, forKey: .completed)
  }

  /// Whether the operation returned to its client.
  var isCompleted: Bool { values.output != nil }

  /// The operation in words; long values are cut to what a person reads.
  package var text: String {
    let target = key.map { " of key \($0)" } ?? ""
    let (input, output) = values
    let argument = input == .none ? "" : " \(input.excerpt)"
    // A write returns nothing worth saying; a read of nothing is worth it.
    let isSilent = input != .none && (output == input || output == Value.none)
    let result = output.map { isSilent ? "" : " -> \($0.excerpt)" } ?? " -> ?"
    return "process \(process_name ?? "\(process)") \(function)\(argument)\(target)\(result)"
  }

  /// A transaction in words: its process, its line and its micro-operations with their results.
  var transactionText: String {
    let line = (completed ?? invoked)?.line.map { ", line \($0)" } ?? ""
    let steps = values.output.flatMap { $0 == .none ? nil : $0 } ?? values.input
    return
      "process \(process_name ?? "\(process)")\(line)\(isCompleted ? "" : ", not acknowledged"): "
      + steps.excerpt
  }

  /// Where the operation stands in its file, in words.
  package var placeText: String {
    let end = completed ?? invoked
    guard let invoked, let end, let line = invoked.line, let lastLine = end.line else {
      let index = Self.span(invoked?.index, to: end?.index)
      if let index { return ":index \(index)" }
      return completed_at.map { "events \(invoked_at) to \($0)" } ?? "event \(invoked_at)"
    }
    var text = line == lastLine ? "line \(line)" : "lines \(line) to \(lastLine)"
    if let index = Self.span(invoked.index, to: end.index) { text += ", :index \(index)" }
    if let start = invoked.time, let stop = end.time {
      text += ", \(Self.seconds(start)) to \(Self.seconds(stop)) s"
    }
    return text
  }

  private static func span(_ first: Int64?, to last: Int64?) -> String? {
    guard let first, let last else { return nil }
    return first == last ? "\(first)" : "\(first) to \(last)"
  }

  /// Seconds with three decimals.
  static func seconds(_ nanoseconds: UInt64) -> String {
    let milliseconds = nanoseconds / 1_000_000
    return "\(milliseconds / 1_000).\(String(milliseconds % 1_000, width: 3))"
  }
}

extension OperationWords {
  /// Takes an operation of a history.
  package init(_ operation: Operation) {
    self.init(operation.invocation, completion: operation.completion)
  }
}
