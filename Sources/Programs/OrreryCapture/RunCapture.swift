/// A time or a duration in simulated nanoseconds.
///
/// This module depends on no other, and so cannot use `Nanoseconds`.
package typealias NanosecondCount = Int64

/// The point in a run of real servers at which something happened; moments are ordered as things happened.
package struct Moment: Comparable, Sendable {
  /// The number of the simulation's event during which it happened; zero while the cluster boots.
  package let event: Int
  /// The time since the boot ended; for a moment during the boot, the time since the boot began.
  package let time: NanosecondCount
  /// A counter that orders everything in a capture, also within one event.
  package let serial: Int

  package init(event: Int, time: NanosecondCount, serial: Int) {
    (self.event, self.time, self.serial) = (event, time, serial)
  }

  package static func < (left: Moment, right: Moment) -> Bool {
    (left.event, left.serial) < (right.event, right.serial)
  }
}

/// A record of what the programs of one run sent, wrote and logged; nodes are identified by their dense index.
///
/// The run only adds to the record and never reads it, so capturing does not change the run. One thread fills the
/// record, and others read it after the run has finished.
package final class RunCapture: @unchecked Sendable {
  /// One line that a program has logged.
  package struct Line: Sendable {
    package let node: Int
    package let moment: Moment
    package let text: String
    /// Whether the line's log level is error or worse.
    package let isError: Bool
    /// Whether the line is a warning by its level, or contains words that report trouble; false for an error.
    package let isComplaint: Bool
    /// Whether the line is a frame of a stack trace; such a line is neither an error nor a complaint.
    package let isFrame: Bool
  }

  package enum NodeState: String, Sendable {
    case starting, ready, down
  }

  /// The bytes that each entry counts against the size limit beside its data, so that many tiny entries are limited
  /// too.
  private static let overhead: Int = 64
  /// How many bytes of traffic and writes a capture keeps, which bounds the memory for telling the story of a long run.
  package static let defaultLimit: Int = 256 << 20

  package private(set) var flows: [CapturedFlow] = []
  package private(set) var disks: [CapturedDisk] = []
  package private(set) var lines: [Line] = []
  package private(set) var states: [(node: Int, moment: Moment, state: NodeState)] = []
  /// The moment at which the size limit was reached, after which no traffic and no writes were kept.
  package private(set) var overflow: Moment?
  /// How long the boot of the cluster took.
  private var bootTime: NanosecondCount = 0
  package var strikes: [CapturedStrike] = []
  /// The sentences of those strikes in which a fault found nothing to act on.
  package var misses: [String] = []
  /// Each time that a program ended, deadlocked or ran out of time, with the sentence that says so.
  package private(set) var exits: [(node: Int, moment: Moment, text: String)] = []
  /// How many system calls have taken virtual time, outside of `setup`; a deterministic measure of a run's cost.
  package var timedCalls: Int = 0
  package var volumes: CapturedVolumes = CapturedVolumes()
  package var stalls: [CapturedStall] = []
  /// Nil unless stacks are wanted, since reading them slows a run down.
  package private(set) var origins: CapturedOrigins?
  /// The command that decodes the scenario's own protocol, with the folder in which it runs.
  package var decoder: (words: [String], folder: String)?
  /// Empty unless the scenario has variations.
  package var actors: [CapturedActor] = []
  package var waits: [CapturedWaits] = []
  /// The drivers that were judged to hang, each with the start of the operation that it never answered.
  package var hangs: [(node: Int, since: NanosecondCount)] = []
  package var secrets: Secrets = Secrets()
  package var tls: TLSTraffic = TLSTraffic()
  /// The decrypted TLS records of each flow, by the flow's number; all flows are decrypted together on first use.
  private(set) lazy var plainRecords: [Int: [TLSTraffic.Record]] = tls.records(of: flows)
  package var failedTests: [FailedTestRecord] = []
  package internal(set) var historyMarks: [HistoryMark] = []
  package var anomalies: [CapturedAnomaly] = []
  private var present: (event: Int, time: NanosecondCount) = (0, 0)
  /// The time since the boot began, or nil once it is over.
  ///
  /// The boot needs its own clock, since the whole of it is one event of the simulation.
  package var timeOfBoot: NanosecondCount?
  private var serial: Int = 0
  /// How many more bytes fit within the size limit.
  private var room: Int
  private var flowIndices: [CapturedFlow.Key: Int] = [:]
  private var lastStates: [Int: NodeState] = [:]

  package init(limit: Int = RunCapture.defaultLimit) { room = limit }

  package func begin(event: Int, at time: NanosecondCount) { present = (event, time) }

  package func endBoot(after duration: NanosecondCount) { (bootTime, timeOfBoot) = (duration, nil) }

  /// The time of a moment since the boot ended; it is negative for a moment during the boot.
  package func time(of moment: Moment) -> NanosecondCount {
    moment.time - (moment.event == 0 ? bootTime : 0)
  }

  /// Returns the present moment, with a new serial number.
  package func stamp() -> Moment {
    serial += 1
    return timeOfBoot.map { Moment(event: 0, time: $0, serial: serial) }
      ?? Moment(event: present.event, time: present.time, serial: serial)
  }

  /// Reserves room for `count` bytes and returns the present moment; nil if the size limit is reached.
  ///
  /// After one refusal every later call is refused too, so that no stream has a gap.
  func stamp(keeping count: Int) -> Moment? {
    guard overflow == nil else { return nil }
    room -= count + Self.overhead
    if room < 0 { overflow = stamp() }
    return overflow == nil ? stamp() : nil
  }

  package func add(
    line text: String, of node: Int, isError: Bool, isComplaint: Bool = false, isFrame: Bool = false
  ) {
    lines.append(
      Line(
        node: node, moment: stamp(), text: text, isError: isError, isComplaint: isComplaint,
        isFrame: isFrame))
  }

  /// A capture with all that a story needs.
  package static func forStory() -> RunCapture {
    let capture: RunCapture = RunCapture()
    capture.origins = CapturedOrigins()
    return capture
  }

  package var hasBooted: Bool { timeOfBoot == nil && present.event > 0 }

  /// Notes that a node begins a system call with these frames; it takes no serial number, and so parts no two writes.
  package func note(origin frames: [String], at node: Int) {
    guard overflow == nil, !frames.isEmpty || origins?.isOpen(at: node) == true else { return }
    origins?.add(
      frames, at: node, since: Moment(event: present.event, time: present.time, serial: serial))
  }

  package func note(exit text: String, of node: Int) { exits.append((node, stamp(), text)) }

  package func note(_ state: NodeState, of node: Int) {
    if lastStates.updateValue(state, forKey: node) != state {
      states.append((node, stamp(), state))
    }
  }

  /// Returns the flow for a key, and creates it on first use, so that both ends of a connection share one flow.
  package func flow(_ key: CapturedFlow.Key) -> CapturedFlow {
    if let index = flowIndices[key] { return flows[index] }
    flowIndices[key] = flows.count
    flows.append(CapturedFlow(key, number: flows.count, in: self))
    return flows[flows.count - 1]
  }

  package func disk(of node: Int) -> CapturedDisk {
    while disks.count <= node { disks.append(CapturedDisk(in: self)) }
    return disks[node]
  }

  /// The names of Kafka's topics by their IDs, from all flows: a broker names a topic on one connection, and others use
  /// only its ID.
  private(set) lazy var topics: KafkaDecoder.Topics = CapturedFlow.topics(in: flows)

  /// All requests and replies, decoded, in the order in which they were sent.
  package private(set) lazy var messages: [CapturedMessage] = flows.flatMap(\.messages)
    .sorted { ($0.sent, $0.bytes.startIndex) < ($1.sent, $1.bytes.startIndex) }
}
