package import OrreryTCP

extension ServerHost {
  /// Returns the requests that the node's programs have made to Orrery's control interface since the last call.
  package func takeControlCalls() -> [ControlCall] {
    #if os(Linux)
    if let host = self as? Host { return host.stack.control.takeCalls() }
    #endif
    return []
  }

  /// Whether a one-time connection fault is set up on this node and has not been triggered yet.
  package var hasArmedFault: Bool {
    #if os(Linux)
    if let host = self as? Host {
      return host.middlebox.orders.contains { !$0.hasStruck && !$0.fault.isRepeated }
    }
    #endif
    return false
  }
}
