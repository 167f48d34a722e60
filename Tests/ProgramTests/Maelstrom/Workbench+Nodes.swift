import Foundation
import Testing

/// The nodes in `Tests/Nodes`, which need Python.
extension Workbench {
  static let python = "/usr/bin/python3"
  static let nodes = repository.appending(path: "Tests/Nodes")
  static let machineCan = repository.appending(path: "scripts/lib/machine-can").path
  static let canSupervise = can("supervise")

  /// Asks the kernel, not the code under test; only a plain "no" switches tests off.
  static func can(_ feature: String) -> Bool {
    guard FileManager.default.isExecutableFile(atPath: python) else { return false }
    let answer = try? Workbench(withScenarios: false)
      .start("", by: URL(filePath: python), followedBy: [machineCan, feature]).result()
    return answer?.code != 1 || answer?.output == ""
  }

  /// A workbench with the nodes in its folder.
  static func withNodes() throws -> Workbench {
    let bench = try Workbench(withScenarios: false)
    for name in try FileManager.default.contentsOfDirectory(atPath: nodes.path)
    where name.hasSuffix(".py") {
      try FileManager.default.copyItem(
        at: nodes.appending(path: name), to: bench.folder.appending(path: name))
    }
    return bench
  }

  /// Runs `maelstrom test` on a node with its arguments.
  func test(_ node: String, _ flags: String) throws -> Result {
    try orrery("maelstrom test --bin \(Self.python) \(node) \(flags)")
  }

  /// Runs another verb with the permission to start a node.
  func orrery(_ line: String, allowing node: String) throws -> Result {
    try start(line, followedBy: ["--allow", "\(Self.python) \(node)"]).result()
  }

  /// Writes a test of one node of `echo.py` with a few operations as `test.json5`.
  func saveEcho(_ mode: String, flags: String = "") throws {
    let line = "-w echo --node-count 1 --time-limit 1 --rate 2 \(flags) -o test.json5"
    try #require(try test("echo.py \(mode)", line).code == 0)
  }
}

extension Workbench.Result {
  /// A value in the first record, by its path.
  func value<Value>(_ path: String, as type: Value.Type = Value.self) throws -> Value? {
    try path.split(separator: ".").reduce(record() as Any?) { ($0 as? [String: Any])?[String($1)] }
      as? Value
  }
}
