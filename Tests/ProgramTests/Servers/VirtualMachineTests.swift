import Foundation
import OrreryLinux
import Testing

/// The seed decides a program's addresses, and neither the real kernel nor the real processor shows.
@Suite(.enabled(if: Workbench.canHost)) struct VirtualMachineTests {
  private func bench(_ file: String = "machine.c", flags: String) throws -> Workbench {
    let bench = try Workbench(withScenarios: false)
    let source = Workbench.nodes.appending(path: file).path
    let built = try bench.shell("${CC:-clang} \(flags) -o machine '\(source)'")
    try #require(built.code == 0, "\(built.errors)")
    try bench.write(
      """
      { orrery: 1, name: "s",
        system: { protocol: "programs", roles: { idle: 1 },
          options: { programs: { idle: { command: ["sleep", "1000"] } } } },
        clients: { command: ["env", "./machine"] }, phases: { chaos: "1s", quiet: "1s" } }
      """, to: "s.json5")
    return bench
  }

  private func addresses(in bench: Workbench, seed: Int, niceness: Int = 0) throws -> [Substring] {
    let result = try bench.shell(
      "nice -n \(niceness) '\(Workbench.program.path)' run s.json5 --seed \(seed) "
        + "--allow-scenario --keep --no-story")
    try #require(result.code == 0, "\(result.output)\(result.errors)")
    let log = try bench.read(".orrery/runs/s@0x\(seed)/n2.log")
    return try #require(log.firstMatch(of: /addresses (.*)/)).1.split(separator: " ")
  }

  @Test(arguments: ["-O2 -fPIE -pie", "-O2 -fPIE -static-pie -fuse-ld=bfd", "-O0 -static"])
  func `only the addresses vary, and only with the seed`(flags: String) throws {
    let bench = try bench(flags: flags)
    let (first, other) = (try addresses(in: bench, seed: 1), try addresses(in: bench, seed: 2))
    #expect(zip(first, other).map { $0 != $1 } == [true, true, true, true, flags.contains("pie")])
    #expect(try addresses(in: bench, seed: 1, niceness: 3) == first)
    let facts = [
      "model 306c1 apic 0", "further 0", "caches 256 16384",
      "keys 33 51 16 6 17 3 4 5 7 8 9 11 12 13 14 23 25 26 31 15", "signal stack 3632",
      "errors \(ENOSYS) \(EINVAL) \(EINVAL) \(EINVAL) \(EINVAL) \(ENOSPC)", "niceness 0 2 2 2",
    ]
    #expect(try bench.logged("fact", by: "n2") == facts)
  }

  #if arch(x86_64)
    @Test(arguments: 1...3)
    func `the code that a JVM generates sees the virtual processor`(shape: Int) throws {
      let bench = try bench("assembler.c", flags: "-DSHAPE=\(shape)")
      let result = try bench.orrery("run s.json5 --seed 1 --allow-scenario --keep --no-story")
      try #require(result.code == 0, "\(result.output)\(result.errors)")
      #expect(try bench.logged("fact", by: "n2") == ["brand virt constant a20f"])
    }
  #endif

  @Test func `a machine is described by its first processor`() {
    let flags = "fpu sse4_2 sse4_1 ssse3 popcnt pclmulqdq xsave avx abm f16c movbe bmi1 bmi2 rtm"
    let machine = RealMachine(
      kernel: "6.1.0-9\n",
      cpuinfo: "model\t: 6\nmodel name\t: Old  CPU\nflags\t\t: \(flags)\n\nflags\t: aes\n")
    #expect(machine.kernel == "6.1.0-9" && machine.processor == "Old CPU")
    #expect(machine.missingFeatures == ["aes", "avx2", "fma"])
    #expect(machine.features.first == "abm" && !machine.features.contains("rtm"))
    #expect(RealMachine.current.kernel.contains(".") && !RealMachine.current.processor.isEmpty)
  }
}
