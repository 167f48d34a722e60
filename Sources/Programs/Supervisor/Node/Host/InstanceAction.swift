import OrreryCapture

/// What a fault does to a whole running instance of a node's program, of which there are two during a deployment.
package enum InstanceAction: Hashable, Sendable {
  /// Stops or continues all processes of the node, while its network stack and disk go on.
  case pause, resume
  /// Makes the running program the old instance of a rolling deployment, so that a new one can start beside it.
  case retireProgram
  /// Kills the current program, but not the old instance of a deployment.
  case killProgram
  case signalOldInstance(StopSignal)
  case killOldInstance
}

extension ServerHost {
  func perform(_ action: InstanceAction) {
    #if os(Linux)
    guard let host = self as? Host else { return }
    switch action {
    case .pause, .resume: host.instances.arePaused = action == .pause
    case .retireProgram: host.retireProgram()
    case .killProgram: host.stopProgram()
    case .signalOldInstance(let signal): host.asOldInstance { send(signal) }
    case .killOldInstance:
      host.instances.old.take()?.kill()
      if host.program == nil { host.capture?.note(.down, of: host.nodeIndex) }
      host.wakeProgram()
    }
    #endif
  }
}
