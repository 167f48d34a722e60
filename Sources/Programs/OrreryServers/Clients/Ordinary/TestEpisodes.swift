import Determinism
import Exploration
import OrreryBase
import OrreryCapture
import OrrerySuites
import OrreryTCP
import ProtocolKit
import Simulation
import Supervisor

/// Follows a suite of ordinary tests under faults, test by test, and holds it until the servers have recovered.
///
/// Without that, all tests after a crash would fail in the instant in which its server is down. It follows only the
/// events of the run, so a script of faults gives the same run as the nemesis that placed them.
final class TestEpisodes {
  /// What has happened from the beginning of one test to that of the next.
  struct Episode {
    /// The name that the runner has announced; empty for the stretch before the first test.
    let name: String
    /// Whether a fault has begun in the run up to its end.
    var followsFault: Bool
    /// The sum of the weights of its injection points so far.
    var activity: UInt64 = 0
    /// The first fault that has hit, in words.
    var fault: String?
    /// When that was.
    var hit: Instant?
    let start: Instant
    /// When the test had its outcome; only its teardown is left then.
    var end: Instant?
    /// The place of its first exchange in `Traffic.exchanges`.
    var firstExchange: Int
    /// Whether no earlier fault can still tell: none has stopped a server, and no connection is missing.
    var beginsWell: Bool = true
    /// Whether the test program has started a thread, or has awaited two replies at once.
    var isConcurrent: Bool = false
    /// When the servers worked again after an outage.
    var endOfOutage: Instant?
    /// Whether they did not yet when the test had its outcome.
    var isDisturbedAtEnd: Bool = false
  }

  /// An injection point, with the activity of its episode up to and including it.
  typealias Occasion = (point: InjectionPoint, activity: UInt64)

  /// How many times its usual weight a request has that changes data; faults there find the most.
  private static let changeFactor: UInt64 = 3
  /// How often a held test program looks at the servers.
  static let pollInterval: Nanoseconds = .milliseconds(50)

  let options: OrdinaryTests
  let monitor: ActivityMonitor
  let traffic: Traffic
  private(set) var recovery: RecoveryWatch = RecoveryWatch()
  private(set) var episodes: [Episode] = [
    Episode(name: "", followsFault: false, start: .start, firstExchange: 0)
  ]
  /// The first episode of the present pass.
  private(set) var startOfPass: Int = 0
  /// The trials that a nemesis has begun, each with the exchange that has to be cut off for it to count.
  var trials: [(trial: RequestTrial, exchange: Int?)] = []
  /// Whether a nemesis takes the injection points.
  var isWatched: Bool = false
  /// Whether the first pass of the suite is over.
  private(set) var isOver: Bool = false
  unowned let cluster: Cluster
  /// The episodes of the present pass, by their names.
  private var placesByName: SortedMap<String, [Int]> = SortedMap()
  /// Whether the runner tells where a test's fixtures end.
  private var hasPhases: Bool = false
  /// The last request that the test program has sent.
  private var latestOwn: Int?
  private var occasions: [Occasion] = []
  /// How often each kind of point has occurred in the present episode.
  private var repeats: SortedMap<UInt64, UInt64> = SortedMap()
  /// The places in the plan of the faults that have begun and not ended.
  private var active: [Int] = []
  /// The faults that have begun, in words, by their places in the plan.
  private var begun: SortedMap<Int, String> = SortedMap()
  /// Whether a fault may have left traces that no exchange shows, and whether the servers have yet to recover.
  private var (hasHiddenTraces, isInOutage): (Bool, Bool) = (false, false)
  /// The faults that delay an exchange, and leave no sign of that in it, by their places in the plan.
  private var silent: [Int] = []
  private var hold: (since: Instant, rest: Nanoseconds)?

  init(under options: OrdinaryTests, in cluster: Cluster) {
    (self.options, self.cluster) = (options, cluster)
    monitor = ActivityMonitor(nodeCount: cluster.nodes.count)
    traffic = Traffic(in: cluster)
    for trial in options.rounds.trials { cluster.reach.expect(trial.name) }
  }

  private var now: Instant { cluster.verdicts.now }
  private var last: Int { episodes.count - 1 }
  private var isCalm: Bool {
    active.isEmpty
      && cluster.servers.allSatisfy { !$0.owesReadiness || $0.isUp && !$0.faults.isStopping }
  }

  /// Returns the injection points of the present test since the last call, and forgets them.
  func takeOccasions() -> [Occasion] { exchange(&occasions, with: []) }

  /// Whether the present test is in its body, and is not needed to show whether a program has recovered.
  var acceptsFault: Bool {
    !isOver && hold == nil && traffic.place.phase == .body && !recovery.isInDoubt
  }

  func isOfTests(_ link: CallGraph.Link) -> Bool { cluster[link.caller].isClient }

  /// Whether its caller is a service that nobody calls, and whose work another replica can take over.
  func isOfReplicatedWorker(_ link: CallGraph.Link) -> Bool {
    !isOfTests(link) && !monitor.graph.isCalled(link.caller)
      && cluster.servers.count { $0.role == cluster[link.caller].role } > 1
  }

  func places(of name: String) -> [Int] { placesByName[name] ?? [] }

  func course(of name: String) -> RequestSurvey.Course? {
    options.courses[name].map { options.rounds.survey.courses[$0] }
  }

  func shapes(in course: RequestSurvey.Course) -> [UInt32] {
    course.requests.map { options.rounds.survey.requests[$0].shape }
  }

  /// When the caller of an exchange that went wrong next got anything from that server; nil if it never did.
  func comeback(after trouble: Exchange) -> Instant? {
    traffic.exchanges[episodes[trouble.sent.place.episode].firstExchange...].first {
      $0.link == trouble.link && $0.isAnswered && $0.sent.time >= trouble.end?.time ?? .start
    }?.end?.time
  }

  /// Takes in what a node sends during the boot, which belongs to no test.
  func see(ofBoot segments: [Segment], of node: HostedNode) {
    traffic.see(segments, of: node)
    episodes[0].firstExchange = traffic.exchanges.count
    _ = traffic.takeNews()
  }

  /// Takes in a step of any node.
  func see(_ activity: NodeRunner.Activity, of node: HostedNode) {
    follow(activity.step.segments, of: node)
    if node.isClient, !activity.step.program.runtimes.isEmpty { episodes[last].isConcurrent = true }
    if !isOver {
      monitor.see(activity, of: node)
      // The runner's own output and files are no work of the application.
      for point in monitor.takePoints() where point.link != nil || !node.isClient { add(point) }
    }
    if isInOutage, isCalm {
      (isInOutage, traffic.isInOutage) = (false, false)
      if episodes[last].end == nil { episodes[last].endOfOutage = now }
    }
    for stage in node.isClient ? activity.step.program.testStages : [] { follow(stage, of: node) }
  }

  private func follow(_ segments: [Segment], of node: HostedNode) {
    guard !segments.isEmpty else { return }
    let known: Int = traffic.exchanges.count
    traffic.see(segments, of: node)
    for index in known..<traffic.exchanges.count
    where node.isClient && traffic.exchanges[index].isWork {
      if let other = exchange(&latestOwn, with: index).map({ traffic.exchanges[$0] }),
        other.end == nil,
        other.port != traffic.exchanges[index].port
      {
        episodes[last].isConcurrent = true
      }
    }
    let (losses, replied): ([Traffic.Loss], [Int]) = traffic.takeNews()
    for index in replied { recovery.note(replyTo: traffic.exchanges[index]) }
    for loss in losses where episodes[last].followsFault {
      // Before the first test, only a runner that tells of its fixtures is known to be importing the application.
      let isOfFixture = { (place: Exchange.Place) in
        place.phase != .body || place.episode == 0 && !self.hasPhases
      }
      recovery.note(
        loss, in: last,
        isOfFixture: isOfTests(loss.link)
          && (isOfFixture(loss.opened.place) || loss.transaction.map(isOfFixture) == true))
    }
  }

  private func follow(_ stage: TestStage, of node: HostedNode) {
    var rest: Nanoseconds = .zero
    switch stage {
    case .setup:
      return (hasPhases, traffic.place) = (true, Exchange.Place(episode: last, phase: .setup))
    case .body: return traffic.place = Exchange.Place(episode: last, phase: .body)
    case .teardown: endTest()
    case .test(let name):
      rest = beginEpisode(named: cluster.verdicts.secrets.withoutWords.masking(name))
    }
    guard options.activity != nil, node.hasProgram,
      rest > .zero || !isCalm && !cluster.heal.isInEffect
    else { return }
    hold = (hold?.since ?? now, max(rest, hold?.rest ?? .zero))
    node.pause.hold()
  }

  /// Returns how long the suite is to rest before it.
  private func beginEpisode(named name: String) -> Nanoseconds {
    endTest()
    let expected: [UInt32]? =
      options.courses.isEmpty ? nil : course(of: episodes[last].name).map(shapes) ?? []
    let rest: Nanoseconds = recovery.endEpisode(last, expecting: expected)
    episodes.append(
      Episode(
        name: name, followsFault: episodes[last].followsFault, start: now,
        firstExchange: traffic.exchanges.count))
    episodes[last].beginsWell = !hasHiddenTraces && recovery.lapses.allSatisfy(\.isOver)
    placesByName[name, default: []].append(last)
    (repeats, traffic.place) = (SortedMap(), Exchange.Place(episode: last, phase: .body))
    return isOver ? .zero : rest
  }

  /// Counts the trials of a pass, and ends its last episode, whose test may be the last witness of a stuck program.
  func closePass() {
    for (trial, index) in exchange(&trials, with: [])
    where index.map({ traffic.exchanges[$0].end?.how == .cutOff }) != false {
      cluster.reach.count(trial.name)
    }
    guard !episodes[last].name.isEmpty || startOfPass > 0 else { return endTest() }
    _ = beginEpisode(named: "")
    endTest()
  }

  func beginSecondPass() {
    (isOver, placesByName, startOfPass) = (true, SortedMap(), last)
  }

  /// Repeats of one kind count for ever less, so that polls do not absorb the faults.
  private func add(_ point: InjectionPoint) {
    guard hold == nil, traffic.place.phase == .body else { return }
    repeats[point.kind, default: 0] += 1
    episodes[last].activity +=
      point.weight * (point.isChange ? Self.changeFactor : 1) / (repeats[point.kind] ?? 1)
    if isWatched, acceptsFault { occasions.append((point, episodes[last].activity)) }
  }

  private func endTest() {
    guard episodes[last].end == nil else { return }
    if episodes[last].hit != nil || isInOutage {
      traffic.giveUp(from: episodes[last].firstExchange)
    }
    (episodes[last].end, episodes[last].isDisturbedAtEnd) = (
      now, episodes[last].isDisturbedAtEnd || isInOutage
    )
    (occasions, traffic.place) = ([], Exchange.Place(episode: last, phase: .teardown))
  }

  /// Lets a held test program go on if the servers have recovered, or have had their time; returns whether it is held.
  func keepsHolding(_ node: HostedNode) -> Bool {
    guard let (since, rest) = hold else { return false }
    guard now - since >= rest,
      isCalm || cluster.heal.isInEffect || now - since > cluster.options.patience
    else {
      return true
    }
    hold = nil
    node.pause.release()
    return false
  }

  /// Follows the faults of the world.
  func follow(_ state: ChaosState) {
    for place in state.active where !active.contains(place) {
      let entry: FaultPlan.Entry = state.plan.entries[place]
      episodes[last].followsFault = true
      begun[place] = words(for: entry)
      if entry.fault.kind.layer.picksConnections, entry.fault.kind.has(.delaysReplies) {
        silent.append(place)
      }
      guard !entry.fault.kind.layer.picksConnections else { continue }
      (isInOutage, traffic.isInOutage) = (true, true)
      // What the tests have stored may be forgotten or expire; a worker is expected to take up its work again.
      if entry.fault.victims.contains(where: monitor.graph.isCalled) { hasHiddenTraces = true }
      noteHit(by: place)
    }
    active = state.active
    if state.isChaosOver { isWatched = false }
  }

  /// Notes that the fault at a place in the plan has had an effect.
  func noteHit(by place: Int) {
    guard !isOver else { return }
    (episodes[last].fault, episodes[last].hit) = (
      episodes[last].fault ?? begun[place], episodes[last].hit ?? now
    )
    if silent.contains(place) { (episodes[last].isDisturbedAtEnd, hasHiddenTraces) = (true, true) }
  }

  /// Describes a fault by roles, as in `lost-reply at db, to COMMIT from web`.
  private func words(for entry: FaultPlan.Entry) -> String {
    let roles = { [cluster] (nodes: [NodeID]) -> String in
      Sentence.list(
        nodes.map {
          cluster[$0].isClient ? "the tests" : cluster.options.cluster.roles[cluster[$0].role].name
        }.withoutRepeats)
    }
    var (victims, peers, request): ([NodeID], [NodeID], String?) = (entry.fault.victims, [], nil)
    for (name, value) in entry.scripted {
      if name == "group", case .nodes(let nodes) = value { victims = nodes }
      if name == "peer", case .nodes(let nodes) = value { peers = nodes }
      if name == "request", case .text(let text) = value { request = text }
    }
    // A fault that is aimed at one connection names its port, and is meant for the request that is on its way.
    if case .integer(let port)? = entry.scripted.first(where: { $0.name == "port" })?.value,
      let aimed = traffic.exchanges[episodes[last].firstExchange...].last(where: { $0.port == port }
      )?.request
    {
      request = aimed.shape
    }
    let link: String = request.map { ", to \($0) from " } ?? ", on a connection with "
    return entry.fault.kind.rawValue + (victims.isEmpty ? "" : " at \(roles(victims))")
      + (peers.isEmpty ? "" : link + roles(peers))
  }
}
