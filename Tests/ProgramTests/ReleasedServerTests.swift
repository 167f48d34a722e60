import Foundation
import Testing

/// The files of real servers that releases stored still show their bug.
///
/// Their digests depend on the build of Python and on the kernel's revision, so these tests pin none.
@Suite(.enabled(if: Workbench.canHost)) struct ReleasedServerTests {
  private func workbench(of release: String) throws -> Workbench {
    let bench = try Workbench(withScenarios: false)
    let copy = try bench.shell("cp -R '\(Workbench.repository.path)/Tests/Released/\(release)'/* .")
    try #require(copy.code == 0, "\(copy.errors)")
    return bench
  }

  /// The files name `python3`, which must not be the shim of a version manager.
  private func report(_ line: String, in bench: Workbench) throws -> [String: Any] {
    let result = try bench.start(
      "\(line) --allow-scenario --no-story --json", environment: ["PATH": "/usr/bin:/bin"]
    ).result()
    return try result.record(result.lines.last)
  }

  @Test(arguments: ["9a96c779", "ae69bd2b", "4f44580c", "3d23df12"])
  func `the capsule loses a write, until the server syncs`(release: String) throws {
    let bench = try workbench(of: release)
    let failing = try report("replay lost-write.capsule", in: bench)
    #expect(failing["state"] as? String == "STILL FAILING")
    #expect((failing["detail"] as? String)?.hasPrefix("linearizable") == true)
    try bench.edit("lost-write.capsule", #""server.py"]"#, #""server.py", "--fsync"]"#)
    #expect(try report("run lost-write.capsule", in: bench)["verdict"] as? String == "valid")
  }

  /// The stored seeds give other runs today, so this is a campaign.
  @Test(arguments: [
    ("9a96c779", "power-loss.json5"), ("ae69bd2b", "store.json5"), ("4f44580c", "store.json5"),
  ])
  func `the scenario loses the write that its results know`(release: String, scenario: String)
    throws
  {
    let options = "--seed 2 --runs 20 --jobs 1 --max-failures 1 --baseline servers.jsonl"
    let last = try report("fuzz \(scenario) \(options)", in: workbench(of: release))
    #expect(last["kind"] as? String == "since" && last["state"] as? String == "ongoing", "\(last)")
  }
}
