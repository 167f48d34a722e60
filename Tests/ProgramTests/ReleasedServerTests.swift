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

  @Test func `the seed in the stored results loses a write`() throws {
    let run = "run power-loss.json5 --seed 0xf332ebe51dc1fa33"
    let finding = try report(run, in: workbench(of: "9a96c779"))["finding"]
    #expect((finding as? [String: Any])?["property"] as? String == "linearizable")
  }

  /// The faults of a preset move with the kernel's revision, so its stored seed is another run.
  @Test func `the scenario with a preset loses a write within a few runs`() throws {
    let result = try workbench(of: "ae69bd2b").start(
      "fuzz store.json5 --seed 2 --runs 8 --jobs 1 --max-failures 1 --allow-scenario --no-story --plain",
      environment: ["PATH": "/usr/bin:/bin"]
    ).result()
    #expect(result.code == 1 && result.output.contains("\tlinearizable\t"), "\(result.output)")
  }
}
