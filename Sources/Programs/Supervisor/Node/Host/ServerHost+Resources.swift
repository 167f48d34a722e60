package import OrreryTCP

/// The failures that a node's programs have met since it last ran, such as a lack of descriptors or a retry storm.
package struct Setbacks: Sendable {
  /// The name of the first call that failed because a fault denied it a descriptor.
  package var deniedCall: String?
  package var spinsOnAccept: Bool = false
  package var deniedConnections: [ConnectionLimit.Hit] = []
  package var storm: RetryChain?
  package var hiddenErrors: [HiddenError] = []
  /// The broken connections, failed look-ups and HTTP errors that the node has met since it last lost power.
  package var disruptions: Disruptions = Disruptions()
}

extension ServerHost {
  func setLimits(ofConnections limits: [ConnectionLimit], lacksDescriptors: Bool) {
    #if os(Linux)
    guard let host = self as? Host else { return }
    host.stack.limits = limits
    defer { host.descriptorLimit.isInEffect = lacksDescriptors }
    guard lacksDescriptors, !host.descriptorLimit.isInEffect else { return }
    for case let kernel? in [host.program?.kernel, host.instances.old?.kernel] {
      for thread in kernel.table.oneThreadOfEachProcess {
        thread.process.traits.mostDescriptors = kernel.descriptorsInUse(by: thread)
      }
    }
    #endif
  }

  func expect(_ error: HiddenError) {
    #if os(Linux)
    (self as? Host)?.stack.attempts.expect(error)
    #endif
  }
}

#if os(Linux)
extension Host {
  func takeSetbacks() -> Setbacks {
    let attempts: AttemptLog = stack.attempts
    if descriptorLimit.failedCall != nil { attempts.disruptions.note(at: stack.now) }
    defer { (descriptorLimit.isSpinning, stack.limitHits, attempts.hiddenErrors) = (false, [], []) }
    return Setbacks(
      deniedCall: descriptorLimit.failedCall.take(), spinsOnAccept: descriptorLimit.isSpinning,
      deniedConnections: stack.limitHits, storm: attempts.storm.take(),
      hiddenErrors: attempts.hiddenErrors, disruptions: attempts.disruptions)
  }
}
#endif
