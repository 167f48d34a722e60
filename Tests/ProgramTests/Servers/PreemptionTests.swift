import Foundation
import Testing

/// A thread that spins lets others run, and neither that nor the processor's random numbers change a seed's run.
@Suite(.enabled(if: Workbench.canHost)) struct PreemptionTests {
  /// Compiles `spins.c` and runs it on Linux; a scenario then runs it as its test program.
  private func bench(_ mode: String, flags: String = "-O2", limit: String = "10s") throws
    -> Workbench
  {
    let bench = try Workbench(withScenarios: false)
    let source = Workbench.nodes.appending(path: "spins.c").path
    let native = try bench.shell(
      "${CC:-clang} \(flags) -pthread -o spins '\(source)' && ./spins \(mode)")
    try #require(native.code == 0, "\(native.errors)")
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { idle: 1 },
          options: { spin_limit: "\(limit)", programs: { idle: { command: ["sleep", "1000"] } } } },
        clients: { command: ["./spins", "\(mode)"] }, phases: { chaos: "1s", quiet: "1s" } }
      """, to: "s.json5")
    return bench
  }

  /// What a passing run has printed after a word.
  private func printed(_ word: String, in bench: Workbench, seed: Int = 1) throws -> String {
    let result = try bench.orrery("run s.json5 --seed \(seed) --allow-scenario --keep --no-story")
    try #require(result.code == 0, "\(result.output)\(result.errors)")
    let log = try bench.read(".orrery/runs/s@0x\(seed)/n2.log")
    return String(try #require(log.split(separator: word + " ").last).prefix { $0 != "\n" })
  }

  @Test(arguments: ["pause", "mutex", "backoff", "counts", "signal", "process", "stat", "rdtsc"])
  func `a spin ends soon after what it waits for, at the same time in each run`(mode: String) throws
  {
    let bench = try bench(mode)
    let times = try (1...2).map { _ in try #require(Int(try printed("took", in: bench))) }
    #expect(times[0] == times[1] && (30_000_000...200_000_000).contains(times[0]), "\(times)")
  }

  @Test func `any other computation is preempted at the spin limit`() throws {
    let time = try #require(Int(try printed("took", in: try bench("hashes", limit: "300ms"))))
    #expect((30_000_000...50_000_000).contains(time))
  }

  @Test(arguments: ["-O0", "-O2"])
  func `a loop that ends by itself takes no time`(flags: String) throws {
    let time = try #require(Int(try printed("took", in: try bench("computes", flags: flags))))
    #expect(time < 50_000)
  }

  @Test func `a calibration of rdtsc against the clock converges`() throws {
    #expect(try #require(Int(try printed("rounds", in: try bench("calibrates")))) <= 5)
  }

  @Test func `the speed check of getcpu that dotnet makes ends after short loops`() throws {
    #expect(try printed("longest", in: try bench("compares")) == "16")
  }

  @Test(arguments: ["-O0", "-O2", "-O2 -static"])
  func `the seed decides rdrand and rdseed`(flags: String) throws {
    let bench = try bench("draws", flags: flags)
    let draws = try [1, 1, 2].map { try printed("drew", in: bench, seed: $0).split(separator: " ") }
    #expect(draws[0].count == 3 && draws[0] == draws[1])
    #expect(zip(draws[0], draws[2]).allSatisfy { $0 != $1 })
  }
}
