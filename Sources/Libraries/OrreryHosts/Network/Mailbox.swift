import OrreryConcurrency

/// What has arrived for the tasks of one host, and the tasks that wait for it.
final class Mailbox<Element: Sendable>: @unchecked Sendable {
  private var elements: ArraySlice<Element> = []
  private var waiting: [Wait<Void>] = []
  private var end: Result<Void, any Error>?

  func put(_ element: Element) {
    guard end == nil else { return }
    elements.append(element)
    wake()
  }

  /// What has arrived can still be taken.
  func finish(_ result: Result<Void, any Error> = .success(())) {
    if end == nil { end = result }
    wake()
  }

  /// The next element if one has arrived.
  func poll() -> Element? {
    defer { if elements.isEmpty { elements = [] } }
    return elements.popFirst()
  }

  /// An element stays here until a task has it, so a cancelled task loses none.
  func next() async throws -> Element? {
    while true {
      try Task.checkCancellation()
      if let element = poll() { return element }
      if let end { return try end.map { nil }.get() }
      let wait: Wait<Void> = Wait()
      waiting.removeAll(where: \.isFinished)
      waiting.append(wait)
      try await wait.value
    }
  }

  private func wake() {
    for wait in waiting { wait.finish(.success(())) }
    waiting = []
  }
}

/// The iterator of a simulated socket, listener or connection.
public struct Arrivals<Element: Sendable>: AsyncIteratorProtocol {
  let take: @Sendable () async throws -> Element?

  /// What arrives next; it throws when the task is cancelled.
  @concurrent public func next() async throws -> Element? { try await take() }
}
