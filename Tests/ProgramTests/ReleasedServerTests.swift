import Foundation
import Testing

/// The files of real servers that 9a96c779 stored still show their bug.
///
/// Their digests depend on the build of Python, so these tests pin none.
@Suite(.enabled(if: Workbench.canHost)) struct ReleasedServerTests {
  private let bench: Workbench

  init() throws {
    bench = try Workbench(withScenarios: false)
    for name in ["lost-write.capsule", "power-loss.json5", "server.py", "driver.py"] {
      try FileManager.default.copyItem(
        at: Workbench.repository.appending(path: "Tests/Released/9a96c779/\(name)"),
        to: bench.folder.appending(path: name))
    }
  }

  /// The files name `python3`, which must not be the shim of a version manager.
  private func report(_ line: String) throws -> [String: Any] {
    try bench.start(
      "\(line) --allow-scenario --no-story --json", environment: ["PATH": "/usr/bin:/bin"]
    ).result().record()
  }

  @Test func `the capsule loses a write, until the server syncs`() throws {
    let failing = try report("replay lost-write.capsule")
    #expect(failing["state"] as? String == "STILL FAILING")
    #expect((failing["detail"] as? String)?.hasPrefix("linearizable: no order allows") == true)
    try bench.edit("lost-write.capsule", #""server.py""#, #""server.py", "--fsync""#)
    #expect(try report("run lost-write.capsule")["verdict"] as? String == "valid")
  }

  @Test func `the seed in the stored results loses a write`() throws {
    let finding = try report("run power-loss.json5 --seed 0xf332ebe51dc1fa33")["finding"]
    #expect((finding as? [String: Any])?["property"] as? String == "linearizable")
  }
}
