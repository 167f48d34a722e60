import Foundation
import Testing

/// `scripts/machine-can` decides which tests run, so Orrery must not think otherwise of a machine.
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
  func `without ptrace nothing is supervised`() throws {
    #expect(try expectAgreement(behind: "\(Workbench.python) no_ptrace.py") == [false, false])
  }

  /// A user without a mapping may not make a user namespace.
  @Test(.enabled(if: Workbench.canHost))
  func `without namespaces only nodes are supervised`() throws {
    #expect(try expectAgreement(behind: "unshare --user") == [true, false])
  }
}
