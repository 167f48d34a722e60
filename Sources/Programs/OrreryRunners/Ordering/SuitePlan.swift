import OrreryBase
package import ProtocolKit
import Text

/// The order in which a runner runs its tests.
package enum RunOrder: Hashable, Sendable {
  case usual, reversed
  /// A shuffle, whose seed is in `1...99_999`, the range that GoogleTest accepts.
  case hashed(seed: UInt32)

  /// The seed of the shuffle that stands in for `reversed` in a runner that cannot reverse.
  private static let seedForReversed: UInt32 = 1

  /// The seed for a runner that can only shuffle; nil for the usual order.
  var shuffleSeed: UInt32? {
    switch self {
    case .usual: nil
    case .reversed: Self.seedForReversed
    case .hashed(let seed): seed
    }
  }
}

/// Which tests of a suite a run executes, and in which order.
package struct SuitePlan: Hashable, Sendable {
  /// The folder of the test node in which runners look for `files`.
  package static let folder: String = "/orrery/out/suite"

  package var order: RunOrder = .usual
  package var runsPackagesAtOnce: Bool = false
  /// The tests to run, by their names in the log; empty for all tests.
  package var selection: [TestName] = []
  /// How often each test runs, unless it fails earlier.
  package var laps: Int = 1

  package init() {}

  /// The files that must be in `folder` before the command starts; none for the usual plan.
  ///
  /// The Python hook and the listeners read `order`, which holds `reversed` or a seed, and `selection`, which has a
  /// line for each test with its group and its name, separated by a tab, and `laps`. `LaunchScript` reads a file of
  /// its own.
  package var files: [(name: String, text: String)] {
    guard self != SuitePlan() else { return [] }
    var all: [(name: String, text: String)] = [LaunchScript.settings(for: self)]
    if let seed = order.shuffleSeed {
      all.append(("order", order == .reversed ? "reversed\n" : "\(seed)\n"))
    }
    if laps > 1 { all.append(("laps", "\(laps)\n")) }
    // Only the log tells namesakes apart, so a runner selects them all.
    let lines: [String] = selection.flatMap { test in
      [test.name, test.unnumberedName].compactMap(\.self).map { "\(test.group)\t\($0)\n" }
    }
    return lines.isEmpty ? all : all + [("selection", lines.joined())]
  }

  /// The variables that order the tests of a runner behind `make` or a script; none for the usual order.
  package var variables: [RunnerVariable] {
    guard let seed = order.shuffleSeed else { return [] }
    return [
      RunnerVariable(name: "GOFLAGS", value: "-shuffle=\(seed)"),
      RunnerVariable(name: "GTEST_SHUFFLE", value: "1", separator: nil),
      RunnerVariable(name: "GTEST_RANDOM_SEED", value: "\(seed)", separator: nil),
    ]
  }

  /// Returns a run's command with the options that the order and the selection need.
  package func adjusting(_ command: [String]) -> [String] {
    guard !command.isEmpty else { return command }
    let wrapped: WrappedCommand = WrappedCommand(command)
    var wrappers: [String] = []
    for wrapper in wrapped.wrappers {
      wrappers += wrapper.words
      if case .environment(let change) = wrapper.kind { wrappers += assignments(after: change) }
    }
    let inner: [String] = Array(command.dropFirst(wrapped.wrappers.flatMap(\.words).count))
    if ["make", "gmake"].contains(inner[0].fileName) {
      let change: EnvironmentChange = EnvironmentChange(setting: inner.filter { $0.contains("=") })
      return wrappers + inner + assignments(after: change)
    }
    let filter: [String] = NameFilter(for: inner)?.words(selecting: selection) ?? []
    guard let options = OrderOptions(for: inner, in: order) else {
      return wrappers + inner + filter
    }
    return EnvironmentChange(setting: options.assignments).words + wrappers + options.command
      + filter
  }

  /// Whether the runner of a command obeys `selection`, and keeps the selected tests in their relative order.
  ///
  /// Rust's shuffle depends on the set of tests, so Cargo does that only in the usual order. Behind a script, a
  /// runner is known only by the options that Orrery has added.
  package static func canSelect(in typed: [String], under order: RunOrder = .reversed) -> Bool {
    guard !typed.isEmpty else { return false }
    let wrapped: WrappedCommand = WrappedCommand(typed)
    let inner: [String] = wrapped.inner
    if GoTest.isStarted(by: inner) || order == .usual && CargoTest.isStarted(by: inner) {
      // Behind other wrappers the tests are not built once, so no `LaunchScript` starts them.
      return wrapped.environment != nil
    }
    return Pytest.isStarted(by: inner) || Unittest.isStarted(by: inner)
      || NameFilter(for: inner) != nil
      || Listener.isLoaded(by: wrapped.innerNamingEveryTest { _ in nil })
  }

  /// Whether the runner of a command obeys `selection` and `laps`.
  package static func canRepeat(in typed: [String]) -> Bool {
    canSelect(in: typed) && NameFilter(for: WrappedCommand(typed).inner) != .jest
  }

  /// The assignments that join `variables` to the values with which a command replaces them.
  private func assignments(after change: EnvironmentChange) -> [String] {
    let own = { (name: String) -> String? in change.value(of: name, inheriting: nil) }
    return RunnerVariable.assignments(of: variables.filter { own($0.name) != nil }, own: own)
  }
}

extension TestName {
  /// The unit that can be ordered and selected, which for a subtest of Go is its top-level test.
  package var selectable: TestName {
    guard let parent = name.before("/"), ["Test", "Fuzz"].contains(where: parent.hasPrefix),
      parent.allSatisfy({ $0.isLetter || $0.isNumber || $0 == "_" }), !name.has(" "),
      !name.has(".py::"), !group.hasSuffix(".rb")
    else { return self }
    return TestName(parent, in: group)
  }

  /// The name without the number that tells it from its namesakes, as in `adds (2)`; nil if it has none.
  var unnumberedName: String? {
    guard name.hasSuffix(")"), let start = name.ranges(of: " (").last,
      UInt32(name[start.upperBound...].dropLast()) != nil
    else { return nil }
    return String(name[..<start.lowerBound])
  }
}
