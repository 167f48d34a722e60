import CSupervisor
import OrreryLinux
import OrreryPlatform

/// The check of whether this machine can run programs under ptrace, on virtual time.
package enum Supervision {
  /// Why programs cannot be supervised on this machine, as a clause for an error message; nil if they can.
  ///
  /// It is determined once, by supervising a shell that exits immediately.
  package static let obstacle: String? = {
    #if os(Linux)
    if orrery_can_supervise != 0 { return Architecture.obstacle ?? obstacleToShell() }
    #endif
    return "supervision needs Linux on x86-64 or arm64"
  }()

  #if os(Linux)
  private static func obstacleToShell() -> String? {
    let launch = Launch(command: ["/bin/sh", "-c", "exit 7"], directory: "/", limits: .init())
    do throws(ProgramFailure) {
      let program = try SupervisedProgram(launch, seed: 0, switching: 0)
      var step = program.run(at: 0, wallClock: 0)
      while let wake = step.wake { step = program.run(at: wake, wallClock: wake) }
      return step.failure == .exited(code: 7) ? nil : "a supervised shell did not run to its end"
    } catch {
      guard case .notStarted(let call, let code) = error else { return "\(error)" }
      return "\(call) failed (\(String(cString: strerror(code)))): "
        + Remedy().text(for: call, code: code)
    }
  }
  #endif
}
