import Foundation
import Testing

/// `scripts/lib/machine-can` decides which tests run, so Orrery must not think otherwise of a machine.
@Suite(.enabled(if: FileManager.default.isExecutableFile(atPath: Workbench.python)))
struct MachineTests {
  /// Asks both, behind a command that may take something away from the machine.
  private func expectAgreement(behind confinement: String) throws -> [Bool] {
    let bench = try Workbench.withNodes()
    let doctor = try bench.shell(
      "\(confinement) \(Workbench.program.path) doctor --scenarios nowhere")
    return try [("supervise", "external programs"), ("host", "real servers")].map { feature, text in
      let answer = try bench.shell(
        "\(confinement) \(Workbench.python) \(Workbench.machineCan) \(feature)")
      let line = try #require(doctor.lines.first { $0.contains(text) }, "\(doctor.output)")
      #expect(answer.code == (line.hasPrefix("ok") ? 0 : 1), "\(line)\n\(answer.output)")
      #expect(answer.output.isEmpty == (answer.code == 0), "\(answer.errors)")
      return answer.code == 0
    }
  }

  @Test func `the doctor agrees with the kernel about this machine`() throws {
    #expect(try expectAgreement(behind: "") == [Workbench.canSupervise, Workbench.canHost])
  }

  @Test(.enabled(if: Workbench.canSupervise))
  func `the doctor warns of a JVM from which it cannot hide the processor`() throws {
    let bench = try Workbench.withNodes()
    let doctor = "PATH=. \(Workbench.program.path) doctor --scenarios nowhere"
    #expect(try !bench.shell(doctor).output.contains("JVM"))
    #expect(try bench.shell("ln -s /bin/true java; \(doctor)").output.contains("warn  the JVM"))
    #if arch(x86_64)
      let jdk = """
        mkdir -p jdk/bin jdk/lib/server; cp /bin/true jdk/bin/java; ln -sf jdk/bin/java java
        ${CC:-clang} -o jdk/lib/server/libjvm.so '\(Workbench.nodes.path)/assembler.c'
        """
      #expect(try !bench.shell("\(jdk); \(doctor)").output.contains("JVM"))
      #expect(try bench.shell("strip jdk/lib/server/libjvm.so; \(doctor)").output.contains("JVM"))
    #endif
  }

  @Test(.enabled(if: Workbench.canSupervise))
  func `without ptrace nothing is supervised`() throws {
    #expect(try expectAgreement(behind: "\(Workbench.python) no_ptrace.py") == [false, false])
  }

  @Test(.enabled(if: Workbench.canHost))
  func `the doctor fails on request where real servers cannot run`() throws {
    let bench = try Workbench.withNodes()
    let doctor = "\(Workbench.program.path) doctor --scenarios nowhere"
    #expect(try bench.shell("\(doctor) --require-servers").code == 0)
    #expect(try bench.shell("unshare --user \(doctor)").code == 0)
    let refused = try bench.shell("unshare --user \(doctor) --require-servers")
    #expect(refused.code == 2 && refused.output.contains("FAIL  real servers cannot run"))
  }

  @Test func `without an argument it prints a short help`() throws {
    let result = try Workbench.withNodes().shell(Workbench.program.path)
    #expect(result.code == 64 && result.lines.count < 20)
    #expect(result.output.contains("orrery new cluster app"))
  }

  /// A user without a mapping may not make a user namespace.
  @Test(.enabled(if: Workbench.canHost))
  func `without namespaces only nodes are supervised`() throws {
    #expect(try expectAgreement(behind: "unshare --user") == [true, false])
  }
}
