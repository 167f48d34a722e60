package import OrreryTCP

extension ServerHost {
  /// Looks at its ports without changing them.
  package var ports: PortSurvey {
    #if os(Linux)
    if let host = self as? Host { return host.stack.portSurvey }
    #endif
    return PortSurvey()
  }
}
