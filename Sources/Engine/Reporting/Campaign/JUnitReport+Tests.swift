import Exploration
import Terminal

extension JUnitReport {
  /// A suite with a case for each test that the test programs of a scenario have reported; none without any.
  static func tests(of judged: CampaignResult.Judged, in review: CampaignReview) -> [JUnitSuite] {
    guard let tests = judged.tally?.tests?.filter({ !$0.name.isEmpty }), !tests.isEmpty else {
      return []
    }
    let groups: [CampaignResult.Group] = review.result.groups.filter {
      $0.scenario == judged.scenario && $0.example.property == "test-passes"
    }
    let cases: [JUnitSuite.Case] = tests.map { test in
      var testCase: JUnitSuite.Case = JUnitSuite.Case(
        name: test.name,
        elements: [element(of: test, in: judged, among: groups, of: review)])
      testCase.group = test.group.isEmpty ? nil : test.group
      return testCase
    }
    return [JUnitSuite(name: "\(judged.scenario) tests", cases: cases)]
  }

  private static func element(
    of test: TestTally, in judged: CampaignResult.Judged, among groups: [CampaignResult.Group],
    of review: CampaignReview
  ) -> JUnitSuite.Element {
    let runs: String = TextLayout.counted(
      max(judged.tally?.runs ?? 0, test.passed, test.failed), noun: "run")
    guard let failure = test.failure else {
      return test.passed > 0
        ? .init(.output, message: "passed in \(test.passed) of \(runs)")
        : .init(.skipped, message: "skipped in every run")
    }
    let own: [CampaignResult.Group] = groups.filter { test.isSubject(of: $0.example) }
    let isKnown: Bool =
      !own.isEmpty && own.allSatisfy(review.isTolerated)
    return JUnitSuite.Element(
      isKnown ? .skipped : .failure, message: (isKnown ? "known: " : "") + failure.message,
      text:
        "failed in \(test.failed) of \(runs)\n\(review.replayOfRun(judged.scenario, failure.seed))")
  }
}
