import Checking
import Histories
import OrreryPlatform
import PropertyCheckers

/// What the run of Jepsen or Maelstrom that recorded a history says about how to judge it.
extension HistoryFile {
  /// Whether the test is Maelstrom's on registers, whose nodes often answer 0 for a missing key.
  var isOfMaelstromRegisters: Bool { testName == "txn-rw-register" }

  /// The file with the name and the levels of its test, and read by that test's conventions.
  func inRun(of input: CheckInputs.Input, arguments: ParsedArguments) -> HistoryFile {
    guard arguments[.export] == nil, let path = input.paths.first else { return self }
    var file = self
    if format != .store, let stored = StoreFolder.storedTest(beside: path),
      transactionWorkload != nil
    {
      do {
        try file.describeTest(
          storedIn: CheckInputs.read(CheckInputs.Input(name: stored, paths: [stored])))
      } catch {
        file.note("the test.jepsen beside this file cannot be read, nor can the level of its test")
      }
    }
    file.testName = file.testName ?? StoreFolder.testName(of: path)
    let setsInitial = [arguments[.model], arguments[.checker]].contains {
      $0?.contains("initial=") == true
    }
    if file.isOfMaelstromRegisters, !setsInitial { file.readZerosAsNil() }
    return file
  }
}
