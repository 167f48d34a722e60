package import ProtocolKit

/// The order in which a runner runs its tests.
package enum RunOrder: Hashable, Sendable {
  case usual, reversed
  /// A shuffle, whose seed is in `1...99_999`, the range that GoogleTest accepts.
  case shuffled(seed: UInt32)
}

/// Which tests of a suite a run executes, and in which order.
package struct SuitePlan: Hashable, Sendable {
  /// The folder of the test node in which runners look for `files`.
  package static let folder: String = "/orrery/out/suite"

  package var order: RunOrder = .usual
  package var runsPackagesAtOnce: Bool = false
  /// The tests to run, by their names in the log; empty for all tests.
  package var selection: [TestName] = []

  package init() {}

  package var files: [(name: String, text: String)] { [] }
  package var variables: [RunnerVariable] { [] }
  package func adjusting(_ command: [String]) -> [String] { command }
  package func nativeCommand(
    for typed: [String], running tests: [TestName], isPath: (String) -> Bool
  ) -> [String]? { nil }
  package static func canSelect(in typed: [String]) -> Bool { false }
}

extension TestName {
  package var selectable: TestName { self }
}
