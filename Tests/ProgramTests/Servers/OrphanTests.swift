import Foundation
import Testing

/// Linux charges a command with the CPU time of the descendants that it has reaped, so none may escape it.
@Suite(.enabled(if: Workbench.canHost)) struct OrphanTests {
  /// Runs a command as a subreaper, and prints its exit code and how many processes it has left.
  private static let counter = """
    import contextlib, ctypes, os, subprocess, sys
    assert ctypes.CDLL(None).prctl(36, 1) == 0
    code, left = subprocess.call(sys.argv[1:], stdout=sys.stderr), 0
    with contextlib.suppress(ChildProcessError):
        while os.wait(): left += 1
    print(code, left)
    """
  /// Leaves a daemon, an orphan that ends, a zombie whose parent ends, and a child.
  private static let family =
    "(sleep 999 &); (sleep 0.1 &); (true & exec sleep 0.1); sleep 999 & sleep 0.3"

  private func workbench() throws -> Workbench {
    let bench = try Workbench.withNodes()
    try bench.write(Self.counter, to: "counter.py")
    try bench.write("\(Self.family); \(Workbench.python) $1 wall_clock; true", to: "node.sh")
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { store: 1 }, options: { programs: { store: {
          setup: ["sh", "-c", "\(Self.family)"], ready: { log: "up" },
          command: ["sh", "-c", "\(Self.family); echo up; sleep 1; \(Self.family); wait"] } } } },
        clients: { command: ["sleep", "4"] }, phases: { chaos: "5s", quiet: "1s" },
        faults: { script: [{ at: "2s", for: "500ms", do: "crash", node: "n1" }] } }
      """, to: "s.json5")
    return bench
  }

  @Test(arguments: [
    "run s.json5 --allow-scenario", "run s.json5 --allow-scenario --in-process",
    "fuzz s.json5 --allow-scenario --runs 2 --jobs 2",
    "fuzz s.json5?system.options.runs_per_boot=4 --allow-scenario --runs 4 --jobs 1",
    "maelstrom test -w echo --node-count 1 --time-limit 2 --rate 2 --bin /bin/sh node.sh echo.py",
  ])
  func `a command reaps all of its descendants`(line: String) throws {
    let words = [Workbench.program.path] + line.split(separator: " ").map(String.init)
    let result = try workbench()
      .start("counter.py", by: URL(filePath: Workbench.python), followedBy: words).result()
    #expect(result.output == "0 0\n", "\(result.errors)")
  }

  @Test func `it reaps the programs of the workers that it kills`() throws {
    let bench = try workbench()
    try bench.edit("s.json5", "echo up;", "echo up; sleep 1; while :; do /bin/true; done;")
    try bench.edit("s.json5", #"["sleep", "4"]"#, #"["sleep", "3000"]"#)
    try bench.edit("s.json5", #"chaos: "5s""#, #"chaos: "1h""#)
    let result = try bench.shell(
      "\(Workbench.python) counter.py \(Workbench.program.path) fuzz s.json5 --allow-scenario "
        + "--runs 1 --run-timeout 1s")
    #expect(result.output == "2 0\n", "\(result.errors)")
  }
}
