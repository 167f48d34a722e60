import Determinism
import OrreryLinux
package import OrreryTCP

/// The counts of the sockets, descriptors, threads and children of one process at an instant, from which leaks are
/// found.
package struct Holdings: Sendable {
  package enum Kind: Int, CaseIterable, Sendable {
    case brokenSockets, abandonedConnections, outgoingConnections, acceptedConnections
    /// The open descriptors, other than those of TCP connections.
    case descriptors
    /// The threads that are in a short sleep, as in a loop of heartbeats; an idle worker waits in other ways.
    case sleepingThreads
    case threads
    /// The child processes, including zombies.
    case children
  }

  /// The process's virtual ID, as its own `getpid` returns it.
  package let process: Int32
  /// How many resources of each category (sockets, descriptors, threads, children) the process holds, indexed by the
  /// raw value of `Kind`.
  package fileprivate(set) var counts: [Int] = Array(repeating: 0, count: Kind.allCases.count)
  /// The remote addresses of the process's sockets, each listed once per category of socket (outgoing, accepted and so
  /// on).
  ///
  /// A client that has connected to the process is listed with port zero.
  package fileprivate(set) var peers: [(kind: Kind, end: Endpoint)] = []

  package var socketCount: Int { counts[..<Kind.descriptors.rawValue].reduce(0, +) }
}

extension ServerHost {
  /// The resource counts of each living process of the node's program, leaving out the commands that run beside it.
  func holdings(at now: RawInstant) -> [Holdings] {
    #if os(Linux)
    if let kernel = (self as? Host)?.program?.kernel, kernel.failure == nil {
      return kernel.table.oneThreadOfEachProcess.filter { $0.process.traits.command == nil }
        .map { Holdings(seenBy: $0, in: kernel.table, at: now) }
    }
    #endif
    return []
  }
}

#if os(Linux)
extension Holdings {
  /// The longest remaining sleep with which a thread counts as sleeping in a loop; heartbeats are seldom further apart.
  private static let longestSleep: RawDuration = 5_000_000_000

  fileprivate init(seenBy thread: TracedThread, in table: ProcessTable, at now: RawInstant) {
    let own: TracedProcess = thread.process
    self.init(process: own.virtualIdentifier)
    for case let file as SocketFile in own.files.all.values {
      guard let (standing, peer) = file.socket.standing(at: now) else { continue }
      let kind: Kind =
        switch standing {
        case .broken: .brokenSockets
        case .abandoned: .abandonedConnections
        case .outgoing: .outgoingConnections
        case .accepted: .acceptedConnections
        }
      counts[kind.rawValue] += 1
      if !peers.contains(where: { $0.kind == kind && $0.end == peer }) {
        peers.append((kind, peer))
      }
    }
    counts[Kind.descriptors.rawValue] = thread.descriptorCount - socketCount
    counts[Kind.children.rawValue] = table.processes.count { $0.parent === own && table.exists($0) }
    for other in table.threads where other.process === own {
      counts[Kind.threads.rawValue] += 1
      guard let call = other.call, call.deadline?.raw ?? .max <= now + Self.longestSleep else {
        continue
      }
      let isEmptySelect: Bool =
        ["select", "pselect6"].contains(call.row.name)
        && Int32(truncatingIfNeeded: other.registers[0]) == 0
      if isEmptySelect || call.row.name.hasSuffix("nanosleep") {
        counts[Kind.sleepingThreads.rawValue] += 1
      }
    }
  }
}
#endif
