/// A result for which one task waits, and of which the first one counts; cancellation is one such result.
package final class Wait<Value: Sendable>: @unchecked Sendable {
  private var result: Result<Value, any Error>?
  private var continuation: UnsafeContinuation<Value, any Error>?

  package init() {}

  package var isFinished: Bool { result != nil }

  package func finish(_ result: Result<Value, any Error>) {
    guard self.result == nil else { return }
    self.result = result
    continuation.take()?.resume(with: result)
  }

  package var value: Value {
    get async throws {
      try await withTaskCancellationHandler {
        try await withUnsafeThrowingContinuation { continuation in
          guard let result else { return self.continuation = continuation }
          continuation.resume(with: result)
        }
      } onCancel: {
        finish(.failure(CancellationError()))
      }
    }
  }
}
