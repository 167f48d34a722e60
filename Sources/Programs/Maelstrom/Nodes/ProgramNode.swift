import Determinism
import Histories
import OrreryDrivers
import OrreryServers
import ProtocolKit
import Supervisor
import Text

/// The machine of a server: it starts a program, sets it up, and connects its streams to the network.
struct ProgramNode: StateMachine {
  typealias Rules = NodeRules

  enum Timer: UInt64 {
    /// A sleep or timeout of the program ends.
    case wakeUp
    /// Other nodes' messages no longer wait for the set-up, which may depend on them.
    case release
    case initDeadline
    /// A violation is thrown in an event of its own, so that the last lines of stderr are recorded.
    case failure
    /// The program starts, a while after its node.
    case launch
  }

  private static let initTimeout: Nanoseconds = .seconds(10)

  private let id: NodeID
  private let name: String
  private let session: Session
  /// The set-up requests that have not been answered; the first one has been sent.
  private var setUp: [JSON] = []
  /// The `msg_id` of that one.
  private var setUpID: Int64 = 1
  private var deadline: LocalTime = LocalTime(nanoseconds: 0)
  /// The messages that wait for the end of the set-up.
  private var held: [(packet: Packet, sender: NodeID)] = []
  private var isLaunched: Bool = false
  private var holdsPeers: Bool = true
  private var mentions: Mentions = Mentions()
  private var misbehaviour: Misbehaviour?

  init(id: NodeID, configuration: Session, recovery: Recovery) {
    (self.id, name, session) = (id, NodeNaming.maelstrom.name(of: id), configuration)
  }

  func name(of timer: Timer) -> String {
    ["wake-up", "release", "init", "failure", "launch"][Int(timer.rawValue)]
  }

  mutating func start(_ effects: inout Effects<Packet>) {
    session.booting.append(id)
    if session.leader == id { session.leader = nil }
    let spread: Nanoseconds = session.options.startSpread
    guard spread > .zero else { return launch(with: &effects) }
    effects.setTimer(Timer.launch, after: effects.choose().between(Nanoseconds(1), spread))
  }

  private mutating func launch(with effects: inout Effects<Packet>) {
    isLaunched = true
    do throws(ProgramFailure) {
      try session.start(id, seed: effects.choose().bits)
    } catch {
      return fail(Misbehaviour(error, limits: session.options.limits), with: &effects)
    }
    let nodes = session.directory.nodes
    let fields = [("node_id", JSON.text(name)), ("node_ids", .list(nodes.map(JSON.text)))]
    setUp = [.body("init", with: fields)] + (session.topology.map { [$0.body(for: nodes)] } ?? [])
    effects.setTimer(Timer.release, after: .seconds(1))
    sendSetUp(with: &effects)
    run(with: &effects)
  }

  var isLeading: Bool { session.leader == id }

  mutating func receive(_ packet: Packet, from sender: NodeID, _ effects: inout Effects<Packet>) {
    if effects.isNarrated, session.spreadsElements,
      let note = mentions.firstSight(in: packet, at: id, operations: session.figures.operations)
    {
      effects.note(note)
    }
    held.append((packet, sender))
    run(with: &effects)
  }

  mutating func timerFired(
    _ timer: Timer, _ effects: inout Effects<Packet>
  ) throws(InvariantViolation) {
    switch timer {
    case .launch: launch(with: &effects)
    case .wakeUp: run(with: &effects)
    case .release:
      holdsPeers = false
      run(with: &effects)
    case .initDeadline:
      guard let type = setUp.first?["type"]?.string else { return }
      // A late timer means that the node was paused, which is not the program's fault.
      guard effects.now - deadline < .milliseconds(1) else { return setDeadline(with: &effects) }
      let detail = "did not answer \(type) within 10 s"
      fail(Misbehaviour(rule: .initializes, kind: detail, detail: detail), with: &effects)
    case .failure:
      guard let misbehaviour else { preconditionFailure("the timer is set with its reason") }
      throw session.violation(misbehaviour, by: id)
    }
  }

  private mutating func setDeadline(with effects: inout Effects<Packet>) {
    deadline = effects.now + Self.initTimeout
    effects.setTimer(Timer.initDeadline, after: Self.initTimeout)
  }

  private mutating func sendSetUp(with effects: inout Effects<Packet>) {
    guard let request = setUp.first else {
      effects.cancelTimer(Timer.initDeadline)
      effects.cancelTimer(Timer.release)
      session.booting.removeAll { $0 == id }
      session.counts[.initializes] += 1
      return
    }
    let body = request.adding("msg_id", value: .integer(setUpID))
    let packet = Packet(from: Directory.setUpClient, to: name, body: body)
    session.figures.count(packet)
    session.feed(packet, to: id)
    setDeadline(with: &effects)
  }

  /// Runs the program on all input that it may have, again whenever the set-up has advanced.
  private mutating func run(with effects: inout Effects<Packet>) {
    var stage: Int?
    while isLaunched, stage != setUp.count, misbehaviour == nil {
      stage = setUp.count
      held.removeAll { [setUp, holdsPeers, session, id] packet, sender in
        let mustWait =
          sender == Directory.clientHost || holdsPeers && sender != Directory.serviceHost
        guard setUp.isEmpty || !mustWait else { return false }
        session.feed(packet, to: id)
        return true
      }
      guard let step = session.run(id, at: effects.now, wallClock: effects.wallClock) else {
        return
      }
      do throws(Misbehaviour) {
        try carryOut(step, with: &effects)
      } catch {
        fail(error, with: &effects)
      }
    }
  }

  private mutating func carryOut(
    _ step: ProgramStep, with effects: inout Effects<Packet>
  ) throws(Misbehaviour) {
    for (time, line) in step.errors {
      session.logs[id, default: StandardErrorLog()].add(line)
      if session.options.leaderLine.map(line.has) == true { session.leader = id }
      effects.note(StandardErrorLog.note(line, of: id, at: time))
    }
    for line in step.output {
      session.counts[.wellFormed] += 1
      let packet = try Packet(line: line, in: session.directory)
      if packet.destination == Directory.setUpClient {
        try acceptSetUp(packet, with: &effects)
      } else {
        session.send(packet, with: &effects)
      }
    }
    session.counts[.keepsRunning] += 1
    session.counts[.withinLimits] += 1
    if let failure = step.failure {
      throw Misbehaviour(failure, limits: session.options.limits, place: step.spinningPlace)
    }
    guard let wake = step.wake else { return effects.cancelTimer(Timer.wakeUp) }
    effects.setTimer(Timer.wakeUp, after: LocalTime(nanoseconds: wake) - effects.now)
  }

  private mutating func acceptSetUp(
    _ packet: Packet, with effects: inout Effects<Packet>
  ) throws(Misbehaviour) {
    session.figures.count(packet)
    let body = packet.body
    guard let type = setUp.first?["type"]?.string else {
      guard !["init_ok", "topology_ok"].contains(body["type"]?.string) else { return }
      return session.remarks.note(
        .replyToSetUpClient,
        "\(id) sent \(packet.text.clipped(to: 200)) to c0, which only sets nodes up; "
          + "the dest of a reply must be the src of its request")
    }
    guard body["in_reply_to"]?.integer == setUpID else {
      guard body["type"]?.string == "\(type)_ok" else { return }
      throw Misbehaviour(
        rule: .initializes, kind: "answered \(type) without its msg_id in in_reply_to",
        detail: "answered \(type) with \(packet.text.clipped(to: 200)), in which in_reply_to "
          + "should be \(setUpID)")
    }
    guard body["type"]?.string == "\(type)_ok" else {
      throw Misbehaviour(
        rule: .initializes, kind: "did not answer \(type) with \(type)_ok",
        detail: "answered \(type) with \(packet.text.clipped(to: 200))")
    }
    setUp.removeFirst()
    setUpID += 1
    sendSetUp(with: &effects)
  }

  private mutating func fail(_ reason: Misbehaviour, with effects: inout Effects<Packet>) {
    misbehaviour = reason
    session.kill(id)
    effects.setTimer(Timer.failure, after: .zero)
  }
}

extension Packet {
  /// Reads a line of a node's stdout.
  fileprivate init(line: String, in directory: Directory) throws(Misbehaviour) {
    let malformed = { (kind: String, why: String) in
      Misbehaviour(
        rule: .wellFormed, kind: kind,
        detail: "wrote [\(line.clipped(to: 200))] to stdout: \(why)")
    }
    let message: JSON
    do throws(HistoryError) {
      message = try JSON(parsing: line)
    } catch {
      throw malformed("wrote a line that is not JSON", "\(error.message) (column \(error.column))")
    }
    guard let source = message["src"]?.string, let destination = message["dest"]?.string,
      let body = message["body"], body.members != nil
    else {
      throw malformed(
        "wrote JSON that is not a message", "it needs the strings src and dest and the object body")
    }
    for (field, name) in [("src", source), ("dest", destination)]
    where directory.host(of: name) == nil {
      throw malformed("wrote a message with an unknown \(field)", "its \(field) is nobody's name")
    }
    self.init(from: source, to: destination, body: body)
  }
}
