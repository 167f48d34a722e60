import Determinism
import OrreryLinux
import OrreryPlatform
import OrreryRunners
import OrreryServers
import OrrerySuites
import ProtocolKit
import Supervisor
import Terminal

/// The command line of `orrery test`, as the search for causes sees it.
struct TypedSuiteCommand: SuiteCommand {
  let faults: SuiteFaults
  let hasServers: Bool
  private let typed: [String]

  init(_ arguments: ParsedArguments) {
    faults = arguments[.faults].map { $0 == TestScenario.aimedPreset ? .aimed : .planned } ?? .none
    (hasServers, typed) = (arguments[.with] != nil, arguments.words)
  }

  var reseedsAtEveryChange: Bool { isGo }
  private var isGo: Bool {
    RunnerCommands.runner(of: typed) == RunnerCommands.runner(of: ["go", "test"])
  }

  func canSelect(under order: RunOrder) -> Bool { TestRunner.canSelect(in: typed, under: order) }

  func nativeCommand(running tests: [TestName], with varied: [Variation], of machine: VariedMachine)
    -> String?
  {
    // Go reads the clock without the C library, in which faketime replaces it.
    let possible: [Variation] =
      [.order, .timeZone, .processors] + (isGo ? [] : [.date, .timeOfDay])
    guard varied.allSatisfy(possible.contains), !varied.isEmpty || !tests.isEmpty,
      !hasServers
    else { return nil }
    let isPath = { (word: String) in MachinePath.isFile(word) || UserPath.isFolder(word) }
    let isWhole: Bool = tests.isEmpty && !varied.contains(.order)
    let named: [String] = TestRunner.namingEveryTest(typed)
    let known: [String] = JestShuffle.isMarked(named) ? named : typed
    guard
      let command = isWhole
        ? typed : machine.suite.nativeCommand(for: known, running: tests, isPath: isPath)
    else { return nil }
    var words: [String] = machine.conditions.timeZone.map { ["env", "TZ=\($0)"] } ?? []
    // Go would otherwise print the result of its last run.
    if isGo, isWhole { words += (words.isEmpty ? ["env"] : []) + ["GOFLAGS=-count=1"] }
    words += machine.conditions.processors.map { ["taskset", "-c", "0-\($0 - 1)"] } ?? []
    if machine.conditions.dateShift > .zero { words += ["faketime", machine.start.description] }
    return (words + command).map(CommandSecrets.current.typed).joined(separator: " ")
  }
}
