#if os(Linux)
import OrreryTCP

/// How a node interacts with the others through shared volumes and shared network namespaces.
extension Host {
  /// How often a program that waits on a shared volume checks again by itself.
  ///
  /// A node that goes down alerts nobody, although that releases its locks and closes its Unix sockets.
  private static let pollInterval: RawDuration = 50_000_000

  /// Registers the node with the state that all nodes share, and lets its TCP stack find listeners on nodes in the same
  /// network namespace.
  ///
  /// Call it for each new TCP stack.
  func joinCommons() {
    commons?.add(self)
    guard plan.layouts.contains(where: { $0.settings.networkOwner != nil }) else { return }
    stack.findListener = { [unowned self] node, port in
      let group: [Host] =
        commons?.hosts.filter { $0.networkOwner == commons?[node]?.networkOwner } ?? []
      guard commons?[node]?.isListening(on: port) == false else { return nil }
      return group.first { $0.isListening(on: port) }?.nodeIndex
    }
  }

  private var networkOwner: Int { layout.settings.networkOwner ?? nodeIndex }

  /// Whether a program of this node may be waiting for another node to act on a shared volume, as by releasing a lock
  /// or writing to a pipe.
  private var awaitsVolume: Bool {
    guard !mounts.isEmpty, let kernel = program?.kernel else { return false }
    return mounts.contains { $0.volume.hasChannels }
      || kernel.table.threads.contains {
        $0.call?.usesVolume == true && $0.call?.request == nil && $0.call?.sync == nil
          && !$0.isRunnable
      }
  }

  /// Wakes the other nodes that wait on a volume which this one mounts; call it after activity that may end their
  /// waits.
  func wakeSharers() {
    for volume in volumes {
      for other in volume.hosts where other !== self && other.awaitsVolume {
        other.wakeProgram()
        links.alerted.append(other.nodeIndex)
      }
    }
  }

  func takeSharedInput(at now: RawInstant) {
    for segment in links.inbox { deliver(segment) }
    links.inbox = []
    guard links.nextPoll <= now, awaitsVolume else { return }
    links.nextPoll = now + Self.pollInterval
    wakeProgram()
  }

  /// Adds the node's NFS messages to its output, and directly delivers the segments for nodes that share its network.
  ///
  /// It returns when the node has to run again for NFS or a shared volume.
  func sendShared(from step: inout HostStep, at now: RawInstant) -> RawInstant {
    step.segments.removeAll { segment in
      guard let other = segment.destination.node.flatMap({ commons?[$0] }),
        other.networkOwner == networkOwner
      else { return false }
      other.links.inbox.append(segment)
      links.alerted.append(other.nodeIndex)
      return true
    }
    let clients: [NFSClient] = mounts.compactMap(\.client)
    step.segments += links.outbox + clients.flatMap { $0.takeSegments(ofNode: nodeIndex, at: now) }
    (step.alerted, step.deeds) = (links.alerted, links.deeds)
    (links.outbox, links.alerted, links.deeds) = ([], [], [])
    let poll: RawInstant = awaitsVolume ? max(links.nextPoll, now + 1) : .max
    return clients.reduce(poll) { min($0, $1.deadline(ofNode: nodeIndex)) }
  }

  /// Receives a simulated network packet with an NFS request or answer; the node's NFS server answers only while the
  /// node's program runs.
  func receive(fileCall segment: Segment, at now: RawInstant) {
    guard segment.destination.port == NFSServer.port else {
      if mounts.contains(where: { $0.client?.take(answer: segment) == true }) { wakeProgram() }
      return
    }
    guard program != nil, !instances.arePaused, let client = segment.source.node else { return }
    for volume in commons?.volumes ?? [] where volume.server?.node == nodeIndex {
      volume.server?.locks.renew(ofNode: client, at: now)
    }
    links.outbox.append(segment.echoed)
  }
}
#endif
