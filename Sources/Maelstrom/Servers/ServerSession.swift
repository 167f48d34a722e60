import Determinism
import ProtocolKit
import Simulation
import Supervisor

/// The nodes of one run of real servers, and what is counted about it.
///
/// The machines of one world share it. That world is never copied, and one thread runs it.
final class ServerSession: @unchecked Sendable {
  let options: ServerOptions
  let randomness: Randomness
  let recording: ServerRecording? = ServerRecording.takeRequest()
  /// Empty if the hosts could not be made.
  private(set) var nodes: [HostedNode] = []
  /// How long the start of the cluster took: the programs' clocks are that far ahead of the world's.
  var lead: Int64?
  /// The first violation; it is thrown in an event of its own, so that the last log lines are recorded.
  var failure: InvariantViolation?
  /// Of all log lines, and of the traffic before time zero; every segment carries it into the run's digest.
  var digest: Digest = Digest()
  var workload: (any Workload)?
  var counts: RuleCounts<ServerRule> = RuleCounts()
  var assertions: Assertions = Assertions()
  var doubts: [Caveats.Claim] = []
  var figures: Figures = Figures()
  var hasHealed: Bool = false
  /// Whether a server has answered an operation that began after the heal.
  var hasServed: Bool = false
  /// For each kind of operation that has been tried, how many have succeeded.
  var successes: SortedMap<String, Int> = SortedMap()
  /// How long the clients have worked on after the heal; their rest and their final reads come that much later.
  var postponement: Nanoseconds = .zero
  var hasEnded: Bool = false
  /// What has kept a server from recovering without being its fault.
  var waiver: String?
  var historyWaiver: String?
  /// The node of each role that logged its `leader` line last.
  var leaders: SortedMap<Int, NodeID> = SortedMap()
  var remarks: Remarks = Remarks(doubt: Remarks.serverDoubt)
  var marks: [String] = []
  /// What a nemesis has not been shown yet; nil unless one has asked.
  var logShapes: [UInt64]?
  var pin: ProcessorPin?

  init(_ options: ServerOptions, seed: UInt64) {
    (self.options, randomness) = (options, Randomness(seed: seed))
    workload = options.workload?.makeWorkload(nodeCount: options.servers.count, forDrivers: true)
    let ids: [NodeID] = options.cluster.servers + options.cluster.clients
    let programs: [ServerProgram] = ids.map { options.programs[options.role(of: $0)] }
    do throws(ProgramFailure) {
      let hosts = try options.plan.makeHosts(users: programs.map(\.user), seed: seed)
      nodes = ids.map { id in
        HostedNode(
          id, program: programs[id.denseIndex], host: hosts[id.denseIndex],
          isClient: id.denseIndex >= options.cluster.serverCount)
      }
      recording?.hosts = hosts
    } catch {
      failure = ServerRule.starts.broken(
        "a node could not be made", detail: "a node \(error); none of your programs has run")
      failure?.isBeyondSimulation = true
    }
  }

  deinit {
    for node in nodes { node.host.stop() }
  }

  /// Records a violation by a node, with the end of its log.
  func fail(
    _ rule: ServerRule, _ kind: String, at node: HostedNode, detail: String,
    cause: ProgramFailure? = nil
  ) {
    guard failure == nil else { return }
    let role: String = options.cluster.roles[options.role(of: node.id)].name
    let log: String = node.log.words(calling: "log")
    failure = rule.broken("\(role) \(kind)", detail: "\(node.id) \(detail); \(log)")
    failure?.isBeyondSimulation = cause?.isBeyondSimulation == true
  }
}

extension ServerSession: Hosts {
  /// A fault may come before the first event of any machine.
  private func booted(_ id: NodeID) -> HostedNode? {
    boot()
    return failure == nil ? nodes[id.denseIndex] : nil
  }

  func stopPrograms(of id: NodeID) {
    guard let node = booted(id), node.state != .finished else { return }
    node.stop(as: .stopped)
  }

  func startPrograms(of id: NodeID, release: Int) -> Bool {
    guard let node = booted(id), node.state == .stopped else { return false }
    (node.state, node.release) = (.due(at: 0), release)
    return true
  }

  func losePower(of id: NodeID, seed: UInt64, tears: Bool) -> HostLoss {
    guard let node = booted(id) else { return HostLoss(items: [], isTorn: false) }
    if let file = node.host.mappedFile {
      node.damage = "a power loss under a writable shared mapping of \(file)"
      (historyWaiver, waiver) = (node.damage, node.damage)
    }
    stopPrograms(of: id)
    let (items, isTorn) = node.host.losePower(seed: seed, tears: tears)
    return HostLoss(items: items, isTorn: isTorn)
  }

  func wipe(_ id: NodeID) {
    guard let node = booted(id) else { return }
    installFiles(of: node)
    node.damage = "wipe"
  }

  func setDisk(of id: NodeID, isFull: Bool, failureDropsPages: Bool?) {
    booted(id)?.host.setDisk(isFull: isFull, failureDropsPages: failureDropsPages)
  }

  func flipBit(of id: NodeID, at place: UInt64) -> String? {
    guard let node = booted(id), let name = node.host.flipBit(at: place) else { return nil }
    node.damage = "bit-rot"
    return name
  }

  func takeDiskErrors(of id: NodeID) -> (full: Int, failed: Int) {
    guard let node = booted(id) else { return (0, 0) }
    let (all, counted) = (node.host.diskErrors, node.countedErrors)
    node.countedErrors = all
    return (all.full - counted.full, all.failed - counted.failed)
  }

  func takeMarks() -> [String] {
    defer { marks = [] }
    return marks
  }

  func takeLogShapes() -> [UInt64] {
    defer { logShapes = [] }
    return logShapes ?? []
  }
}
