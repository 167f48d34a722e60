import Determinism
import OrreryCapture
import ProtocolKit

/// The exchanges and faults of one test in one pass, beside its course in the run without faults.
struct TestTraffic {
  /// A shorter delay or wait than this explains no failure; it is far more than a retry without a backoff takes.
  private static let shortestDelay: Nanoseconds = .milliseconds(20)
  /// How much longer than its usual length a test must go on after a delay, for the delay not to explain its failure.
  private static let slack: Nanoseconds = .milliseconds(200)
  private static let firstTimeoutOfTCP: Nanoseconds = .seconds(1)

  let episodes: ArraySlice<TestEpisodes.Episode>
  /// Those of any node that were sent or have ended during the test, in the order in which they were sent.
  let exchanges: [Exchange]
  /// The shapes of its work without faults; nil if they are not known.
  let calmShapes: [UInt32]?
  /// Whether several threads or tests may have been at work, so that a request does not follow from the one before.
  let isConcurrent: Bool
  /// The last place before the test has its outcome.
  private let outcome: Exchange.Place
  private let calmLength: Nanoseconds
  private let suite: TestEpisodes

  /// Takes the name that the runner has announced; a test without an episode of its own has all of the present pass.
  init(of name: String?, in suite: TestEpisodes) {
    let own: [Int] = name.map(suite.places) ?? []
    // A parallel test is announced again when it goes on, and may then outlast all later ones.
    let span: ClosedRange<Int> =
      own.count == 1
      ? own[0]...own[0] : (own.first ?? suite.startOfPass)...(suite.episodes.count - 1)
    (self.suite, episodes) = (suite, suite.episodes[span])
    let all: [Exchange] = suite.traffic.exchanges
    let sent: Range<Int> =
      suite.episodes[span.lowerBound]
      .firstExchange..<(suite.episodes.dropFirst(span.upperBound + 1).first?.firstExchange
      ?? all.count)
    let earlier: [Int] = suite.traffic.troubles.filter {
      $0 < sent.lowerBound && span.contains(all[$0].end?.place.episode ?? -1)
    }
    exchanges = earlier.sorted().map { all[$0] } + all[sent]
    outcome = Exchange.Place(episode: span.upperBound, phase: .body)
    let course: RequestSurvey.Course? =
      own.count == 1 || suite.options.count == 0
      ? suite.course(of: own.isEmpty ? "" : name ?? "") : nil
    (calmShapes, calmLength) = (course.map(suite.shapes), Nanoseconds(course?.length ?? 0))
    isConcurrent = own.count != 1 && name != nil || episodes.contains(where: \.isConcurrent)
  }

  var fault: String? { episodes.lazy.compactMap(\.fault).first }

  /// The exchange at a place among all of the run.
  func recorded(_ index: Int) -> Exchange { suite.traffic.exchanges[index] }

  func isOwn(_ exchange: Exchange) -> Bool { suite.isOfTests(exchange.link) }

  func isCalled(_ node: NodeID) -> Bool { suite.monitor.graph.isCalled(node) }

  /// The places of the exchanges that have gone wrong before the test had its outcome, and not before its fault.
  var troubles: [Int] {
    let start: Instant = episodes.lazy.compactMap(\.hit).first ?? .start
    return exchanges.indices.filter { place in
      exchanges[place].isTrouble
        && exchanges[place].end.map { $0.place <= outcome && $0.time >= start } == true
    }
  }

  /// The work of an exchange's caller that has got a reply after its end, and before the test had its outcome.
  private func work(after place: Int) -> [Exchange] {
    exchanges[(place + 1)...].filter {
      $0.isWork && [.answered, .refused].contains($0.end?.how)
        && $0.link.caller == exchanges[place].link.caller
        && $0.sent.place <= outcome && $0.sent.time >= exchanges[place].end?.time ?? .start
    }
  }

  func successes(after place: Int) -> [Exchange] { work(after: place).filter(\.isAnswered) }

  func attempts(of shape: UInt32) -> Int { exchanges.count { $0.isWork && $0.shape == shape } }

  func calmCount(of shape: UInt32) -> Int? { calmShapes?.count { $0 == shape } }

  /// Whether an exchange that went wrong was repeated with success.
  ///
  /// A retry comes at once, or within the next transaction; a test that goes on after an error may send the same later.
  /// So may the clean-up, which shows as the end of the course without faults.
  func isMended(_ place: Int) -> Bool {
    let own: Exchange = exchanges[place]
    guard !isConcurrent, own.isWork, let request = own.request else { return false }
    // A new connection may begin with queries of the client library's own.
    let next: [Exchange] = work(after: place).filter {
      $0.link.server == own.link.server && calmShapes?.contains($0.shape) != false
    }
    let isOfTransaction: Bool = own.isInTransaction || request.meaning.effect == .commits
    let later: [Exchange] = next.prefix(isOfTransaction ? .max : 1).filter(\.isAnswered)
    let shapes = { (some: ArraySlice<Exchange>) in
      some.filter { $0.isWork && !$0.isTrouble }.map(\.shape)
    }
    if later.contains(where: { $0.shape == own.shape }),
      shapes(exchanges[...]).count(where: { $0 == own.shape }) >= calmCount(of: own.shape) ?? .max
    {
      return true
    }
    guard later.contains(where: { $0.request?.text == request.text }) else { return false }
    guard var usual = calmShapes?.dropFirst(shapes(exchanges[..<place]).count + 1) else {
      return true
    }
    let rest: [UInt32] = shapes(exchanges[(place + 1)...])
    guard !usual.reversed().starts(with: rest.reversed()) else { return false }
    if later.first?.request?.text == request.text, usual.first != own.shape { return true }
    // A test that goes on after an error sends only what it would have sent anyway.
    return !rest.allSatisfy { shape in
      usual = usual.drop { $0 != shape }
      return usual.popFirst() != nil
    }
  }

  /// The places of the test's own exchanges that went wrong and were not made good.
  ///
  /// A failure to connect or to log in is made good with the request that it has delayed.
  var unmended: [Int] {
    let own: [Int] = troubles.filter { isOwn(exchanges[$0]) }
    let work: [Int] = own.filter { exchanges[$0].isWork }
    guard !work.isEmpty else { return own }
    let lastMended: Instant? = work.last.flatMap {
      isMended($0) ? successes(after: $0).first?.sent.time : nil
    }
    return own.filter { place in
      exchanges[place].isWork ? !isMended(place) : exchanges[place].sent.time > lastMended ?? .start
    }
  }

  /// Whether a fault has delayed the test, which then ended before it had its usual time against working servers.
  var isShortOfTime: Bool {
    guard let hit = episodes.lazy.compactMap(\.hit).first, let end = episodes.last?.end,
      end - hit >= Self.shortestDelay
    else { return false }
    let comebacks: [Instant?] = troubles.filter { exchanges[$0].request != nil }.map {
      suite.comeback(after: exchanges[$0])
    }
    guard !episodes.contains(where: \.isDisturbedAtEnd), !comebacks.contains(nil) else {
      return true
    }
    let recovery: Instant =
      (episodes.map(\.endOfOutage) + comebacks).compactMap(\.self).max() ?? hit
    // After an outage, a client or its TCP may back off for as long again.
    let backoff: Nanoseconds = hasOutage ? recovery - hit + Self.firstTimeoutOfTCP : .zero
    return recovery - hit >= Self.shortestDelay
      && end - recovery <= calmLength + Self.slack + backoff
  }

  var hasOutage: Bool { episodes.contains { $0.isDisturbedAtEnd || $0.endOfOutage != nil } }

  /// Whether a write has taken effect without its client's knowledge, and was then sent again.
  var hasRepeatedBlindly: Bool {
    troubles.contains { place in
      exchanges[place].isApplied && exchanges[place].isWrite
        && exchanges[place].request?.meaning.effect.isUnsafeToRepeat == true
        && exchanges[place].request?.isOfStore == true && isMended(place)
    }
  }
}
