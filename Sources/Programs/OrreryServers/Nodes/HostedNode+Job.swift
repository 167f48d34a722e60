import OrreryTCP
import Supervisor

/// Compose does not say which containers are one-shot jobs, so Orrery goes by what they do.
extension HostedNode {
  /// Whether its role leaves open that it is a job.
  var mayBeJob: Bool {
    program.isLikeContainer && !program.readiness.isStated && !program.readiness.isServer
      && program.published.isEmpty && !program.restartsAfterSuccess
  }

  func noteSignsOfServer(in step: HostStep) {
    guard !hasServed, mayBeJob else { return }
    hasSent = hasSent || !step.segments.isEmpty
    hasServed =
      health.isProven && program.readiness.hasCheck
      || host.ports.listeners.contains { !$0.isLoopbackOnly }
  }
}
