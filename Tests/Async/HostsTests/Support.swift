import OrreryHosts
import Synchronization

/// What a test counts across hosts and runs.
final class Shared<Value: Sendable>: Sendable {
  private let state: Mutex<Value>

  init(_ value: Value) { state = Mutex(value) }

  var value: Value { state.withLock { $0 } }

  func update(_ change: (inout Value) -> Void) { state.withLock { change(&$0) } }
}

/// The one issue that some work records, with its comments on one line.
func issue(
  sourceLocation: SourceLocation = #_sourceLocation, of work: () -> Void
) throws -> (words: String, line: Int?) {
  let found = Shared<[Issue]>([])
  withKnownIssue(isIntermittent: true, work, when: { true }) { issue in
    found.update { $0.append(issue) }
    return true
  }
  try #require(found.value.count == 1, sourceLocation: sourceLocation)
  let words = found.value[0].comments.flatMap { $0.rawValue.split(whereSeparator: \.isWhitespace) }
  return (words.joined(separator: " "), found.value[0].sourceLocation?.line)
}

func sleep(_ milliseconds: Int) async throws {
  try await VirtualClock().sleep(for: .milliseconds(milliseconds))
}
