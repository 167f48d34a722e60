public import Histories
import ProtocolKit

/// What can be an argument or a result in a history.
public protocol HistoryValue {
  /// The value as models see it.
  var historyValue: Value { get }
}

extension SimulatedHost {
  /// Makes a call, and records it in the history as an operation of the model, such as `read` or `write`.
  ///
  /// If the call throws, its outcome is unknown: it may take effect at any later time. `failsOn` names the
  /// errors after which it certainly has no effect. The error is thrown on.
  @discardableResult
  public func record<Result: HistoryValue>(
    _ function: String, _ input: any HistoryValue = Value.none, key: any HistoryValue = Value.none,
    failsOn isDefinite: (any Error) -> Bool = { _ in false }, _ call: () async throws -> Result
  ) async throws -> Result {
    let caller: ProcessID = process.takeCaller()
    let operation: OperationID = process.effects.invoke(
      Invocation(
        process: caller, function: function, key: key.historyValue, input: input.historyValue))
    do {
      let result: Result = try await call()
      process.complete(operation, of: caller, as: .ok(result.historyValue))
      return result
    } catch {
      process.complete(operation, of: caller, as: isDefinite(error) ? .fail : .info)
      throw error
    }
  }

  /// The same for a call without a result.
  ///
  /// It is disfavoured, or a call that is a closure's only statement would drop its result.
  @_disfavoredOverload
  public func record(
    _ function: String, _ input: any HistoryValue = Value.none, key: any HistoryValue = Value.none,
    failsOn isDefinite: (any Error) -> Bool = { _ in false }, _ call: () async throws -> Void
  ) async throws {
    try await record(function, input, key: key, failsOn: isDefinite) {
      try await call()
      return Value.none
    }
  }
}

extension HostProcess {
  /// A logical process has one operation at a time, and none after one with an unknown outcome.
  fileprivate func takeCaller() -> ProcessID {
    if let caller = idleCallers.popLast() { return caller }
    world.processCount += 1
    return ProcessID(world.processCount - 1)
  }

  fileprivate func complete(_ operation: OperationID, of caller: ProcessID, as end: Completion) {
    effects.complete(operation, as: end)
    if end != .info { idleCallers.append(caller) }
    if case .ok = end { world.successes += 1 }
  }
}

extension Value: HistoryValue {
  /// Itself.
  public var historyValue: Value { self }
}

extension Int: HistoryValue {
  /// An integer.
  public var historyValue: Value { .integer(Int64(self)) }
}

extension Bool: HistoryValue {
  /// A boolean.
  public var historyValue: Value { .boolean(self) }
}

extension String: HistoryValue {
  /// A string.
  public var historyValue: Value { .text(self) }
}

extension Optional: HistoryValue where Wrapped: HistoryValue {
  /// The wrapped value, or `nil`.
  public var historyValue: Value { self?.historyValue ?? Value.none }
}

extension Array: HistoryValue where Element: HistoryValue {
  /// A list, such as the `[expected, new]` of a compare-and-set.
  public var historyValue: Value { .list(map(\.historyValue)) }
}
