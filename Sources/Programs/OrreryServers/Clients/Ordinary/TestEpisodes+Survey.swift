import Determinism
import OrreryBase
import OrreryCapture
import ProtocolKit
import Simulation
import Supervisor

/// What the first pass of a run without faults tells the runs with faults.
extension TestEpisodes {
  /// A reply that takes longer than this is that of a long poll, and would outlast a fault that waits for it.
  private static let longestReply: Nanoseconds = .milliseconds(200)

  func report(to log: TestUseLog) {
    // A pass of announced tests ends with an episode of its own.
    log.activities = episodes.dropLast(episodes.count > 1 ? 1 : 0).map(\.activity)
    let work: [Exchange] = traffic.exchanges[episodes[0].firstExchange...].filter(\.isWork)
    log.survey = survey(of: work)
    let writes: [Exchange] = work.filter {
      $0.isWrite && $0.sent.place.phase == .body
        && ($0.sent.place.episode > 0 || episodes.count == 1)
    }
    log.commitsNothing = !writes.isEmpty && !writes.contains(where: \.isApplied)
    let called: [NodeID] = traffic.exchanges.map(\.link.server).withoutRepeats
    log.calledRoles = called.map { cluster.options.cluster.roles[cluster[$0].role].name }
  }

  private func survey(of work: [Exchange]) -> RequestSurvey {
    var survey: RequestSurvey = RequestSurvey()
    var (requests, courses): (SortedMap<UInt32, Int>, SortedMap<String, Int>) = (
      SortedMap(), SortedMap()
    )
    // A fault of the tests' own HTTP requests mostly shows only that tests do not retry.
    let isOwnHTTP = { (exchange: Exchange) in
      self.isOfTests(exchange.link) && exchange.request?.isHTTP == true
    }
    let sparesOwnHTTP: Bool = !work.allSatisfy(isOwnHTTP)
    // What precedes the first test, such as a migration, gets no fault.
    for exchange in work where exchange.sent.place.episode > 0 || episodes.count == 1 {
      if requests[exchange.site] == nil {
        requests[exchange.site] = survey.requests.count
        let isSpared: Bool =
          exchange.sent.place.phase != .body || sparesOwnHTTP && isOwnHTTP(exchange)
        let isUnsafe: Bool = exchange.request?.meaning.effect.isUnsafeToRepeat == true
        survey.requests.append(
          RequestSurvey.Request(
            shape: exchange.shape, site: exchange.site,
            effect: !exchange.isWrite ? .read : isUnsafe ? .unsafeWrite : .write,
            faults: isSpared ? [] : faults(for: exchange)))
      }
      let episode: Episode = episodes[exchange.sent.place.episode]
      if courses[episode.name] == nil {
        courses[episode.name] = survey.courses.count
        survey.courses.append(
          RequestSurvey.Course(
            of: episode.name, length: ((episode.end ?? episode.start) - episode.start).count,
            requests: []))
      }
      if let course = courses[episode.name], let request = requests[exchange.site] {
        survey.courses[course].requests.append(request)
      }
    }
    return survey
  }

  /// Inside a transaction, a lost reply and a crash of the sender do no more than a reset does.
  private func faults(for exchange: Exchange) -> [RequestSurvey.Fault] {
    guard let end = exchange.end, end.time - exchange.sent.time <= Self.longestReply else {
      return [.reset]
    }
    guard exchange.isWrite else { return [.reset, .timeout] }
    let takeover: [RequestSurvey.Fault] = isOfReplicatedWorker(exchange.link) ? [.takeover] : []
    guard !exchange.isInTransaction else { return [.reset] + takeover + [.timeout] }
    return [.lostReply, .reset] + (isOfTests(exchange.link) ? [] : [.crash]) + takeover + [.timeout]
  }
}
