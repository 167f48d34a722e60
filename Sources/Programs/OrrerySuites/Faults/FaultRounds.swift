package import Determinism
package import Exploration
package import OrreryCapture

/// Deals the faults that suit each distinct request out to the tests that send it, one to a test in each round.
///
/// A round is one run. The faults that find the most come first, and each goes to the test that is free soonest, or to
/// the cheapest of those. The writes of services have the first rounds to themselves, since their damage may show only
/// in the next test, which therefore gets no fault. Consecutive seeds make the rounds in their order, and then
/// at least as many runs with random faults.
package struct FaultRounds: Sendable {
  package struct Aim: Equatable, Sendable {
    /// A place among the survey's requests.
    package let request: Int
    package let fault: RequestSurvey.Fault
  }

  /// The load of one round; a run tells only a hundred failures apart, and a runner may limit its whole time.
  private static let capacity: Int = 90
  /// The most rounds, so that a cycle divides the distance between two seeds with which a campaign begins.
  private static let mostRounds: Int = 2_048

  package let survey: RequestSurvey
  /// The aims of each round, by the places of their tests among the survey's courses.
  private var rounds: [SortedMap<Int, Aim>] = []

  package init(for survey: RequestSurvey) {
    self.survey = survey
    var senders: [[Int]] = survey.requests.map { _ in [] }
    for (test, course) in survey.courses.enumerated() {
      for request in course.requests where senders[request].last != test {
        senders[request].append(test)
      }
    }
    var (next, loads): ([Int], [Int]) = (survey.courses.map { _ in 0 }, [])
    let all: [Aim] = Self.aims(in: survey)
    let (first, rest): ([Aim], [Aim]) = (all.filter(isOfService), all.filter { !isOfService($0) })
    for aim in first + rest {
      if aim == rest.first { next = next.map { _ in rounds.count } }
      let choices: [(round: Int, cost: Int, test: Int)] = senders[aim.request].map { test in
        let round: Int? = loads.indices.dropFirst(next[test]).first {
          loads[$0] + aim.fault.load <= Self.capacity
            && (!isOfService(aim) || rounds[$0][test - 1] == nil && rounds[$0][test + 1] == nil)
        }
        return (round ?? loads.count, survey.courses[test].requests.count, test)
      }
      guard let (round, _, test) = choices.min(by: <), round < Self.mostRounds else { continue }
      if round == rounds.count {
        rounds.append(SortedMap())
        loads.append(0)
      }
      (rounds[round][test], next[test]) = (aim, round + 1)
      loads[round] += aim.fault.load
    }
  }

  package var count: Int { rounds.count }

  private func isOfService(_ aim: Aim) -> Bool {
    survey.requests[aim.request].faults.contains { $0 == .crash || $0 == .takeover }
  }

  private var cycle: UInt64 { sequence(first: 1) { $0 * 2 }.first { $0 >= 2 * count } ?? 1 }

  /// All aims, the likeliest to find a mistake first; the first site of each shape comes before any second one.
  private static func aims(in survey: RequestSurvey) -> [Aim] {
    var (ranked, seen): ([(rank: Int, aim: Aim)], SortedMap<UInt32, Bool>) = ([], SortedMap())
    for (place, request) in survey.requests.enumerated() where !request.faults.isEmpty {
      let isFirst: Bool = exchange(&seen[request.shape], with: true) == nil
      for fault in request.faults where isFirst || fault != .timeout {
        let rank: Int =
          switch fault {
          case .lostReply: request.effect == .unsafeWrite ? 0 : 2
          case .reset: request.effect == .read ? 3 : 1
          case .crash, .takeover: 4
          case .timeout: request.effect == .read ? 6 : 5
          }
        ranked.append((isFirst ? rank : rank + 4, Aim(request: place, fault: fault)))
      }
    }
    return ranked.sorted { $0.rank < $1.rank }.map(\.aim)
  }

  /// The aims of a seed by the names of their tests; nil if its faults are random.
  package func aims(of seed: UInt64) -> SortedMap<String, Aim>? {
    let (turn, number): (UInt64, Int) = (
      (seed &- 1) % (2 * UInt64(Self.mostRounds)) / cycle, Int((seed &- 1) % cycle)
    )
    guard number < count else { return nil }
    let draw: Draw = Randomness(seed: seed).draw(.swarm)
    let places: [Int] = Array(rounds[number].keys)
    // A fault can leave data that fails all later tests, so a round that comes again begins at another test.
    let planned: ArraySlice<Int> = places.dropFirst(
      turn == 0 ? 0 : Int(draw.below(UInt64(places.count))))
    var all: SortedMap<String, Aim> = SortedMap()
    for place in planned { all[survey.courses[place].test] = rounds[number][place] }
    guard !rounds[number].values.contains(where: isOfService) else { return all }
    // The later tests cannot spoil those, and may send the same requests from other code.
    let room: Int = Self.capacity - planned.map { rounds[number][$0]?.fault.load ?? 0 }.reduce(0, +)
    let later: [Int] = survey.courses.indices.dropFirst((planned.last ?? 0) + 1).map(\.self)
    let skipped: Int = Int(draw.purpose(0).below(UInt64(max(0, later.count - room) + 1)))
    for place in later.dropFirst(skipped).prefix(room) {
      let own: [Aim] = survey.courses[place].requests.flatMap { request in
        survey.requests[request].faults.filter { $0.load == 1 }.map {
          Aim(request: request, fault: $0)
        }
      }
      all[survey.courses[place].test] = draw.purpose(UInt64(place + 1)).element(of: own)
    }
    return all
  }

  /// What a run counts once an aim has hit; nil if its request is tested without it.
  package func trial(of aim: Aim) -> RequestTrial? {
    guard ![.timeout, .takeover].contains(aim.fault) else { return nil }
    return RequestTrial(
      of: aim.request, isWrite: survey.requests[aim.request].effect != .read, by: aim.fault.rawValue
    )
  }

  package var trials: [RequestTrial] { Self.aims(in: survey).compactMap(trial) }
}

extension RequestSurvey.Fault {
  /// How much of a round it takes up, by its virtual and its real time.
  fileprivate var load: Int {
    switch self {
    case .lostReply, .reset: 1
    case .timeout: 5
    case .crash, .takeover: 10
    }
  }
}
