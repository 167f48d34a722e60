package import OrreryTCP

extension ServerHost {
  /// The requests that have arrived since this was asked last.
  package func takeControlCalls() -> [ControlCall] {
    #if os(Linux)
    if let host = self as? Host { return host.stack.control.takeCalls() }
    #endif
    return []
  }

  /// Whether a fault of a connection still waits for its chance here.
  package var hasArmedFault: Bool {
    #if os(Linux)
    if let host = self as? Host {
      return host.middlebox.orders.contains { !$0.hasStruck && !$0.fault.isRepeated }
    }
    #endif
    return false
  }
}
