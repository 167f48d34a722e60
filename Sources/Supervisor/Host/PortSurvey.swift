extension ServerHost {
  /// Looks at its ports without changing them.
  package var ports: PortSurvey {
    #if os(Linux) && arch(x86_64)
    if let host = self as? Host { return host.stack.portSurvey }
    #endif
    return PortSurvey()
  }
}
