package import OrreryTCP

extension ServerHost {
  /// Returns the requests that the node's programs have made to Orrery's control interface since the last call.
  package func takeControlCalls() -> [ControlCall] {
    #if os(Linux)
    if let host = self as? Host { return host.stack.control.takeCalls() }
    #endif
    return []
  }
}
