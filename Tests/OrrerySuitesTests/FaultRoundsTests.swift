import Determinism
import OrreryCapture
import Testing

@testable import OrrerySuites

struct FaultRoundsTests {
  private func survey(of seed: UInt64) -> RequestSurvey {
    let draw = Randomness(seed: seed).draw(.swarm)
    var survey = RequestSurvey()
    survey.requests = (0..<40).map { number in
      RequestSurvey.Request(
        shape: number, site: number, effect: number % 2 == 0 ? .read : .unsafeWrite,
        faults: number % 10 == 9
          ? [] : number % 2 == 0 ? [.reset, .timeout] : [.lostReply, .reset, .crash])
    }
    survey.courses = (0..<UInt64(1 + seed % 30)).map { test in
      RequestSurvey.Course(
        of: "test \(test)", length: 1,
        requests: (0..<5).map { Int(draw.purpose(test * 8 + $0).below(40)) })
    }
    return survey
  }

  @Test(arguments: 1...UInt64(40))
  func theRoundsGiveEachRequestAllOfItsFaultsInATestThatSendsIt(seed: UInt64) throws {
    let survey = survey(of: seed)
    let rounds = FaultRounds(for: survey)
    var made: [FaultRounds.Aim] = []
    for round in 1...rounds.count {
      let aims = try #require(rounds.aims(of: UInt64(round)))
      for course in survey.courses {
        guard let aim = aims[course.test] else { continue }
        #expect(course.requests.contains(aim.request))
        #expect(survey.requests[aim.request].faults.contains(aim.fault))
        made.append(aim)
      }
    }
    for request in survey.courses.flatMap(\.requests) {
      for fault in survey.requests[request].faults {
        #expect(made.contains(FaultRounds.Aim(request: request, fault: fault)))
      }
    }
    #expect(rounds.aims(of: UInt64(rounds.count + 1)) == nil)
  }
}
