package import OrreryTCP

extension ServerHost {
  /// The ports on which the node listens, and whose connections it has refused; reading this does not affect the run.
  package var ports: PortSurvey {
    #if os(Linux)
    if let host = self as? Host { return host.stack.portSurvey }
    #endif
    return PortSurvey()
  }
}
