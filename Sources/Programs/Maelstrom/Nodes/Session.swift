import Determinism
import OrreryBase
import OrreryDrivers
import OrreryServers
import ProtocolKit
import Supervisor

/// The processes of one run, and what is counted about it.
///
/// The machines of one world share it. That world is never copied, and one thread runs it.
final class Session: @unchecked Sendable {
  let options: ProgramOptions
  let directory: Directory
  /// What a node is sent after `init`, if anything.
  let topology: Topology?
  /// Whether the values of the workload are elements that must reach every node.
  let spreadsElements: Bool
  let silence: SilenceWatch
  var figures: Figures = Figures()
  var counts: RuleCounts<NodeRule> = RuleCounts()
  var logs: SortedMap<NodeID, StandardErrorLog> = SortedMap()
  var remarks: Remarks = Remarks()
  private(set) var refusals: Refusals = Refusals()
  /// How far all wall clocks are ahead in this run.
  var wallShift: Nanoseconds = .zero
  /// The nodes that run and have not answered their set-up messages.
  var booting: [NodeID] = []
  /// The node that logged the `leader` line last, in its present life.
  var leader: NodeID?
  private let instruments: Instruments
  private var programs: [(any ExternalProgram)?]
  private var directories: WorkingDirectories?
  private var pin: ProcessorPin?
  private lazy var clock: RealTimeClock = RealTimeClock()
  private var deliveries: Int = 0

  init(
    options: ProgramOptions, directory: Directory, workload: WorkloadOptions, in context: RunContext
  ) {
    instruments = context.instruments
    (self.options, self.directory) = (options, directory)
    silence = SilenceWatch(timeout: workload.timeout)
    topology = workload.workload == .broadcast ? workload.topology : nil
    spreadsElements = [.broadcast, .growOnlySet].contains(workload.workload)
    programs = Array(repeating: nil, count: directory.nodes.count + 2)
  }

  /// The programs end before their directories are removed.
  deinit { end() }

  /// Starts the program of a node, in the directory that its earlier lives had.
  func start(_ node: NodeID, seed: UInt64) throws(ProgramFailure) {
    let directories = if let directories { directories } else { try WorkingDirectories() }
    self.directories = directories
    let name: String = NodeNaming.maelstrom.name(of: node)
    var launch = Launch(
      command: options.command, directory: directories.directory(of: name), limits: options.limits)
    launch.node = name
    launch.instruments = instruments
    if pin == nil, options.realTimeReason == nil { pin = ProcessorPin() }
    programs[node.denseIndex] =
      options.realTimeReason == nil
      ? try launch.supervised(seed: seed, switching: options.switchingPerMillion)
      : try launch.unsupervised(by: clock)
  }

  func feed(_ packet: Packet, to node: NodeID) {
    programs[node.denseIndex]?.feed(packet.line(numbered: deliveries))
    deliveries += 1
  }

  func run(_ node: NodeID, at now: LocalTime, wallClock: LocalTime) -> ProgramStep? {
    let step: ProgramStep? = programs[node.denseIndex]?
      .run(at: now.nanoseconds, wallClock: (wallClock + wallShift).nanoseconds)
    refusals.add(step?.refusedCalls ?? [], to: node, at: now.nanoseconds, inLife: 1)
    return step
  }

  func kill(_ node: NodeID) {
    remarks.noteUnendedLine(programs[node.denseIndex]?.unendedLine ?? "", of: node)
    programs[node.denseIndex].take()?.kill()
    booting.removeAll { $0 == node }
  }

  /// Sends a message on its way, and counts it.
  func send(_ packet: Packet, with effects: inout Effects<Packet>) {
    guard let host = directory.host(of: packet.destination) else {
      preconditionFailure("a message has a known destination")
    }
    figures.count(packet)
    effects.send(packet, to: host)
  }

  func violation(_ misbehaviour: Misbehaviour, by node: NodeID) -> InvariantViolation {
    let log = logs[node] ?? StandardErrorLog()
    let isBeyond: Bool = misbehaviour.isBeyondSimulation
    let remedy: [String] = isBeyond && options.realTimeReason == nil ? [Remarks.realTime] : []
    var subject: FindingSubject = FindingSubject(
      node: node, clauses: ["\(node) \(misbehaviour.detail)"] + remedy)
    subject.symptom = misbehaviour.kind
    subject.log = log.quote(calling: "stderr")
    refusals.examine(&subject, failedLife: misbehaviour.rule == .initializes ? 1 : nil)
    var violation: InvariantViolation = InvariantViolation(
      of: misbehaviour.rule.rule, kind: "a node \(misbehaviour.kind)", subject: subject)
    violation.isBeyondSimulation = isBeyond
    if let (failure, place) = misbehaviour.end,
      var limit = failure.caveat(of: "\(node)", under: options.limits, place: place)
    {
      // A program that spins has been asked for its traceback.
      let quote: String? = failure.limit(among: options.limits) == .spin ? subject.log?.text : nil
      limit.text = ([limit.text] + remedy + [quote].compactMap(\.self)).joined(separator: "; ")
      violation.blame(limit)
    }
    return violation
  }

  func end() {
    for place in programs.indices { kill(NodeID(place)) }
  }
}
