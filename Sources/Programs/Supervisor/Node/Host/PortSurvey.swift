package import OrreryTCP

extension ServerHost {
  /// Where the node listens now, and whose connections it has refused; taking the survey changes nothing.
  package var ports: PortSurvey {
    #if os(Linux)
    if let host = self as? Host { return host.stack.portSurvey }
    #endif
    return PortSurvey()
  }
}
