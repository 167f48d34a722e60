package import OrreryCapture
package import OrreryTCP
import Synchronization

/// What a run of real servers leaves behind if it is asked to: logs, directories and traffic.
///
/// Another thread may read the logs while the run goes on.
package final class ServerRecording: @unchecked Sendable {
  /// One line of a node's log.
  package struct Line: Sendable {
    package let node: String
    /// When the line was written, on the programs' clock; nil for a line of a setup command, which has a clock of its
    /// own.
    let time: RawInstant?
    package let text: String
  }

  /// At least this many of the latest log lines are kept.
  private static let keptLines: Int = 500_000

  /// The run's simulated machines, one per node, which are kept alive because releasing one removes its directory.
  package var hosts: [any ServerHost] = [] {
    didSet {
      book.withLock { $0.nodes = hosts.map(\.name) }
      for host in hosts { host.capture = details }
    }
  }
  /// The time on the programs' clocks, in nanoseconds, at which the cluster had started up and the simulated run began;
  /// nil until then.
  package var lead: RawInstant? {
    get { book.withLock { $0.lead } }
    set { book.withLock { $0.lead = newValue } }
  }
  /// A function that is given each log line as it is written, on the thread of the run.
  package var follower: ((Line) -> Void)?
  /// The client operations that programs under test have reported to Orrery for checking, in the format of a history
  /// file.
  package var operations: [UInt8] = []
  /// What the wall clocks show when the boot begins, from which the times of captured packets count.
  package var epoch: RawInstant = CalendarTime.usual.nanoseconds
  private let book: Mutex<(nodes: [String], lead: RawInstant?, lines: [Line])> = Mutex(
    ([], nil, []))
  private var refusals: [(nodeIndex: Int, time: RawInstant, name: String)] = []
  private var capture: PacketCapture?

  /// The record of what programs sent, wrote and logged, from which failure explanations and HTML reports are made; nil
  /// if not requested.
  package let details: RunCapture?

  package init(capturing: Bool, details: RunCapture? = nil) {
    self.details = details
    capture = capturing ? PacketCapture() : nil
  }

  private var secrets: Secrets { hosts.first?.secrets ?? Secrets() }

  /// Adds a line to a node's log; a line of a setup command has no time.
  package func add(_ text: String, of nodeIndex: Int, at time: RawInstant?) {
    let line: Line = Line(node: hosts[nodeIndex].name, time: time, text: text)
    book.withLock { book in
      book.lines.append(line)
      if book.lines.count == 2 * Self.keptLines { book.lines.removeFirst(Self.keptLines) }
    }
    follower?(line)
  }

  /// The timestamp to print for a log line: seconds since the run began, or since the boot while the cluster starts up.
  package func stamp(of line: Line) -> String { Self.stamp(of: line, after: lead) }

  private static func stamp(of line: Line, after lead: RawInstant?) -> String {
    line.time.map { stamp(at: $0, after: lead) } ?? "setup"
  }

  /// The seconds of the run for a line of a log; `lead` is the length of the boot, once that is over.
  package static func stamp(at time: RawInstant, after lead: RawInstant?) -> String {
    (lead == nil ? "boot+" : "") + CallLog.seconds(of: time - (lead ?? 0))
  }

  package func add(refusal name: String, to nodeIndex: Int, at time: RawInstant) {
    refusals.append((nodeIndex, time, secrets.masking(name)))
  }

  /// A report with one line for the first time that each node met each feature that is not simulated.
  package var refused: String {
    refusals.map {
      "\(CallLog.seconds(of: $0.time - (lead ?? 0))) \(nodes[$0.nodeIndex]) \($0.name)\n"
    }
    .joined()
  }

  package func add(_ segment: Segment, at time: RawInstant) {
    guard capture != nil else { return }
    var masked: Segment = segment
    masked.payload = secrets.withoutWords.masking(segment.payload)
    capture?.add(masked, at: time, since: epoch)
  }

  /// All that the nodes sent to each other, as a pcap file, or as pcapng with their TLS keys.
  package var traffic: [UInt8] {
    capture?.file(embedding: details.map(TLSTraffic.publishableKeys) ?? []) ?? []
  }

  /// The names of the nodes.
  package var nodes: [String] { book.withLock { $0.nodes } }

  /// The log of the node with an index, with the seconds of the run before each line.
  package func log(of nodeIndex: Int) -> String {
    let (nodes, lead, lines) = book.withLock { $0 }
    return lines.filter { $0.node == nodes[nodeIndex] }
      .map { "\(Self.stamp(of: $0, after: lead)) \($0.text)\n" }.joined()
  }

  /// The history of operations that a node's test program has written, with secrets masked.
  package func history(of nodeIndex: Int) -> [UInt8]? {
    hosts[nodeIndex].history.map { secrets.masking($0) }
  }

  /// Copies the files that are kept of a node to a path; returns false if that fails.
  package func copyFiles(of nodeIndex: Int, to path: String) -> Bool {
    hosts[nodeIndex].export(to: path)
  }
}
