/// When something happened in a run of real servers.
package struct Moment: Comparable, Sendable {
  /// The number of the world's event; zero while the cluster boots.
  package let event: Int
  /// Nanoseconds since the boot ended; during the boot, since it began.
  package let time: Int64
  /// Orders all that a capture holds, also within one event.
  package let serial: Int

  package init(event: Int, time: Int64, serial: Int) {
    (self.event, self.time, self.serial) = (event, time, serial)
  }

  package static func < (left: Moment, right: Moment) -> Bool {
    (left.event, left.serial) < (right.event, right.serial)
  }
}

/// What the programs of one run sent, wrote and logged; nodes are known by their dense index.
///
/// The run only adds to it and never reads it, so a captured run has the digest of any other.
/// One thread fills it, and it is read once that has finished.
package final class RunCapture: @unchecked Sendable {
  package struct Line: Sendable {
    package let node: Int
    package let moment: Moment
    package let text: String
    /// Whether its level is that of an error, or worse.
    package let isError: Bool
    /// Whether it is a warning by its level, or has the words of a complaint; never an error too.
    package let isComplaint: Bool
    /// Whether it is a line of a stack trace other than the error's message; then it is neither.
    package let isFrame: Bool
  }

  package enum NodeState: String, Sendable {
    case starting, ready, down
  }

  /// What each entry counts against the limit, beside its bytes.
  private static let overhead: Int = 64

  package private(set) var flows: [CapturedFlow] = []
  package private(set) var disks: [CapturedDisk] = []
  package private(set) var lines: [Line] = []
  package private(set) var states: [(node: Int, moment: Moment, state: NodeState)] = []
  /// From when on no traffic and no write was kept, because they had reached the limit.
  package private(set) var overflow: Moment?
  /// How long the boot took.
  private var bootTime: Int64 = 0
  package var strikes: [CapturedStrike] = []
  package var volumes: CapturedVolumes = CapturedVolumes()
  package var stalls: [CapturedStall] = []
  package var waits: [CapturedWaits] = []
  /// The drivers that were judged to hang, each with the time of the operation that it never answered.
  package var hangs: [(node: Int, since: Int64)] = []
  package var secrets: Secrets = Secrets()
  package var tls: TLSTraffic = TLSTraffic()
  /// One decryption serves all flows.
  private(set) lazy var plainRecords: [Int: [TLSTraffic.Record]] = tls.records(of: flows)
  package var failedTests: [FailedTestRecord] = []
  private var present: (event: Int, time: Int64) = (0, 0)
  /// Set while the cluster boots, which takes one event of the world.
  package var timeOfBoot: Int64?
  private var serial: Int = 0
  private var room: Int
  private var places: [CapturedFlow.Key: Int] = [:]
  private var lastStates: [Int: NodeState] = [:]

  package init(limit: Int = 256 << 20) { room = limit }

  package func begin(event: Int, at time: Int64) { present = (event, time) }

  package func endBoot(after duration: Int64) { (bootTime, timeOfBoot) = (duration, nil) }

  /// Nanoseconds since the boot ended, which are negative during it.
  package func time(of moment: Moment) -> Int64 { moment.time - (moment.event == 0 ? bootTime : 0) }

  package func stamp() -> Moment {
    serial += 1
    return timeOfBoot.map { Moment(event: 0, time: $0, serial: serial) }
      ?? Moment(event: present.event, time: present.time, serial: serial)
  }

  /// The present, if there is room for so many bytes; after one refusal there is none, so no stream has a gap.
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

  package func note(_ state: NodeState, of node: Int) {
    if lastStates.updateValue(state, forKey: node) != state {
      states.append((node, stamp(), state))
    }
  }

  /// Both ends of a connection get the same flow.
  package func flow(_ key: CapturedFlow.Key) -> CapturedFlow {
    if let place = places[key] { return flows[place] }
    places[key] = flows.count
    flows.append(CapturedFlow(key, number: flows.count, in: self))
    return flows[flows.count - 1]
  }

  package func disk(of node: Int) -> CapturedDisk {
    while disks.count <= node { disks.append(CapturedDisk(in: self)) }
    return disks[node]
  }

  /// Kafka names a topic on one connection, and uses its ID on others.
  private(set) lazy var topics: KafkaDecoder.Topics = CapturedFlow.topics(in: flows)

  /// All requests and replies, decoded, in the order in which they were sent.
  package private(set) lazy var messages: [CapturedMessage] = flows.flatMap(\.messages)
    .sorted { ($0.sent, $0.bytes.startIndex) < ($1.sent, $1.bytes.startIndex) }
}
