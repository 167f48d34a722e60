import Determinism
import Exploration
import OrreryBase
import OrreryCapture
import OrreryTCP
import ProtocolKit
import Supervisor
import Text

/// What the world learns from the log lines of all nodes: their digest, marks, leaders and shapes.
final class ClusterLog {
  /// What keeps logs, files and traffic for the user; nil unless a command has asked for them.
  let recording: ServerRecording?
  /// Of all output, and of the traffic before time zero.
  ///
  /// The run's digest absorbs it at the end. Every segment carries it too, so that runs diverge near the cause.
  private(set) var digest: Digest = Digest()
  /// The digests of each node's output and traffic, which locate a difference between two runs.
  private(set) var nodeDigests: [NodeDigest]
  /// The node of each role that logged its `leader` line last.
  private var leaders: SortedMap<Int, NodeID> = SortedMap()
  /// How often each of those had started by then.
  private var livesOfLeaders: SortedMap<Int, UInt64> = SortedMap()
  let reach: Reach = Reach()
  private(set) var certificateError: CertificateError?
  private var isBooting: Bool = true
  private var marks: [String] = []
  /// What a nemesis has not been shown yet; nil unless one has asked.
  private var shapes: [UInt64]?
  /// Of each node's log; only a captured run uses them.
  private var readers: [LogReader]
  private let heal: Heal
  /// The lines that no status has carried yet.
  private var unreported: [(node: NodeID, time: Int64, text: String)] = []
  private var lineCount: Int = 0

  /// A status carries at least so many of the last lines, and at most twice as many; more would slow a chatty run.
  private static let linesPerStatus: Int = 1_000

  private enum Stream: Int, CaseIterable {
    case setup, output, traffic

    var words: String {
      switch self {
      case .setup: "the output of the setup command of"
      case .output: "the output of"
      case .traffic: "the data sent by"
      }
    }
  }

  init(of nodes: [NodeID], recording: ServerRecording?, heal: Heal) {
    nodeDigests = nodes.flatMap { node in
      Stream.allCases.map { NodeDigest(name: "\($0.words) \(node)") }
    }
    readers = nodes.map { _ in LogReader() }
    self.recording = recording
    self.heal = heal
  }

  /// Takes in a step of a node, with those of its lines that belong to the log.
  func add(_ step: HostStep, lines: [String], of node: HostedNode, at now: Int64) {
    for line in lines { recording?.add(line, of: node.id.denseIndex, at: now) }
    for segment in step.segments {
      recording?.add(segment, at: now)
      add(Digest(of: segment.payload).value, to: .traffic, of: node, at: now)
    }
    if node.client?.isAskedForTraceback != true {
      add(output: step.program.checksum, of: node, at: now)
      for line in lines {
        add(line, of: node, at: now)
        match(step.program.unmasked(line), of: node)
      }
    }
    noteCertificateErrors(in: lines + step.program.output, of: node)
    for (name, isPreempted) in step.program.runtimes {
      reach.count("\(ReachTally.preemption)\(name) on \(node.id)", by: isPreempted ? 1 : 0)
    }
    for hit in step.program.failpoints { add(mark: hit.mark, of: node, kind: hit.kind) }
  }

  private func add(_ line: String, of node: HostedNode, at now: Int64) {
    node.log.add(line, at: now)
    if unreported.count == 2 * Self.linesPerStatus { unreported.removeFirst(Self.linesPerStatus) }
    unreported.append((node.id, now, line))
    lineCount += 1
    if let details = recording?.details, !line.trimmed.isEmpty {
      let text: String = line.readableLogLine
      let severity: Severity = readers[node.id.denseIndex].read(text)
      details.add(
        line: text, of: node.id.denseIndex, isError: severity >= .error,
        isComplaint: severity == .warning || severity == .complaint, isFrame: severity == .frame)
    }
    noteShape(of: line)
  }

  /// Returns the lines since the last call; `lead` is the length of the boot, once that is over.
  func takeLines(ofSeed seed: UInt64, lead: Int64?) -> [ClusterFeed.LogLine] {
    let first: Int = lineCount - unreported.count
    return exchange(&unreported, with: []).enumerated().map { index, line in
      ClusterFeed.LogLine(
        seed: seed, number: first + index, node: "\(line.node)",
        text: "\(ServerRecording.stamp(at: line.time, after: lead)) \(line.text)")
    }
  }

  func noteCertificateErrors(in lines: [String], of node: HostedNode) {
    for line in lines where certificateError?.isCertain != true {
      certificateError = CertificateError(in: line, of: node.id) ?? certificateError
    }
  }

  /// Looks for the texts that the node's role awaits.
  private func match(_ line: String, of node: HostedNode) {
    let program: ServerProgram = node.program
    node.health.read(line)
    if program.leaderLine.map(line.has) == true { note(leader: node) }
    node.marks += program.marks.filter { line.has($0.text) }.map(\.name)
  }

  /// Whether the node logged its role's `leader` line last.
  ///
  /// The claim ends with its process.
  func isLeader(_ node: HostedNode) -> Bool {
    leaders[node.role] == node.id && livesOfLeaders[node.role] == node.lives
  }

  /// Some servers repeat their line for as long as they lead, which is no change.
  private func note(leader node: HostedNode) {
    if !isLeader(node), !isBooting { reach.count(ReachTally.Measure.leaderChanges.rawValue) }
    leaders[node.role] = node.id
    livesOfLeaders[node.role] = node.lives
  }

  func endBoot(of nodes: [HostedNode]) {
    isBooting = false
    guard nodes.contains(where: { $0.program.leaderLine != nil }) else { return }
    reach.expect(ReachTally.Measure.leaderChanges.rawValue)
  }

  private func add(_ checksum: UInt64, to stream: Stream, of node: HostedNode, at now: Int64) {
    nodeDigests[node.id.denseIndex * Stream.allCases.count + stream.rawValue].add(checksum, at: now)
  }

  func add(output checksum: UInt64, of node: HostedNode, at now: Int64, isOfSetup: Bool = false) {
    guard checksum != Digest().value else { return }
    add(checksum, to: isOfSetup ? .setup : .output, of: node, at: now)
    digest.absorb(UInt64(node.id.index), UInt64(now))
    digest.absorb(checksum)
  }

  /// Takes in a mark that an assertion or a failpoint has reached.
  func add(mark: String, of node: HostedNode, kind: String? = nil) {
    node.marks.append(mark)
    noteShape(of: kind ?? mark)
  }

  /// No event of the world carries such a segment, so only this digest can tell of it.
  func add(segmentOfBoot segment: Segment, at now: Int64) {
    digest.absorb(UInt64(now), Digest(of: segment.payload).value)
  }

  /// Makes the marks of a node those of its present event; false if it has none.
  func publishMarks(of node: HostedNode) -> Bool {
    guard !node.marks.isEmpty else { return false }
    (marks, node.marks) = (marks + node.marks, [])
    return true
  }

  func takeMarks() -> [String] {
    defer { marks = [] }
    return marks
  }

  func takeShapes() -> [UInt64] {
    defer { shapes = [] }
    return shapes ?? []
  }

  /// No nemesis acts after the heal, so nobody would take the shapes.
  private func noteShape(of line: String) {
    if !heal.hasHappened { shapes?.append(LogShape.of(line)) }
  }
}
