import OrreryLinux

/// The ports of a node at one instant: where it listens, and whom it has turned away.
package struct PortSurvey: Sendable {
  /// A port that takes connections or datagrams.
  package struct Listener: Equatable, Sendable {
    package let port: UInt16
    /// Whether no other node can reach it.
    package let isLoopbackOnly: Bool
  }

  /// The attempts of one node to reach a port at which nothing listened for it.
  package struct Rejection: Sendable {
    /// The place of the node that tried; nil if that is this one, on loopback.
    package let sender: Int?
    package let port: UInt16
    /// Whether the port was open, but on loopback only.
    package let wasLoopbackOnly: Bool
    package fileprivate(set) var count: Int = 0
    /// When it last tried.
    package fileprivate(set) var time: Int64 = 0
  }

  /// In ascending order.
  package var listeners: [Listener]
  /// Since the node last lost power.
  package var rejections: [Rejection]

  package init(listeners: [Listener] = [], rejections: [Rejection] = []) {
    self.listeners = listeners
    self.rejections = rejections
  }
}

#if os(Linux)
extension NetworkStack {
  /// A port scan must not make the list endless.
  private static let mostRejections: Int = 256

  package var portSurvey: PortSurvey { PortSurvey(listeners: openPorts, rejections: rejections) }

  /// The sockets of a UDP client have ports too, but not of its choice.
  private var openPorts: [PortSurvey.Listener] {
    let open: [Socket] = sockets.filter { $0.isStream ? $0.backlog != nil : $0.hasChosenPort }
      .filter { $0.options.instance == instance }
    let numbers: [UInt16] = open.map(\.local.port).sorted().reduce(into: []) {
      if $0.last != $1 { $0.append($1) }
    }
    return numbers.map { port in
      let isHidden: Bool = open.allSatisfy { $0.local.port != port || $0.local.isLoopback }
      return PortSurvey.Listener(port: port, isLoopbackOnly: isHidden)
    }
  }

  /// Remembers a SYN or a datagram that no socket takes.
  func noteRejection(of segment: Segment) {
    // A sidecar has reached the loopback that it shares.
    guard segment.source.holder == nil || !segment.source.isLoopback else { return }
    let (sender, port): (Int?, UInt16) = (segment.source.node, segment.destination.port)
    let isHidden: Bool = openPorts.contains { $0.port == port && $0.isLoopbackOnly }
    let known: Int? = rejections.firstIndex {
      $0.sender == sender && $0.port == port && $0.wasLoopbackOnly == isHidden
    }
    if known == nil {
      guard rejections.count < Self.mostRejections else { return }
      rejections.append(PortSurvey.Rejection(sender: sender, port: port, wasLoopbackOnly: isHidden))
    }
    rejections[known ?? rejections.count - 1].count += 1
    rejections[known ?? rejections.count - 1].time = now
  }
}
#endif
