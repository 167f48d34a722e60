import OrreryCapture
import ProtocolKit
import Testing

@testable import OrrerySuites

struct RivalryTests {
  private func actor(_ functions: [String], during span: ClosedRange<Int>) -> CapturedActor {
    var actor: CapturedActor = CapturedActor(seenAt: 0)
    (actor.functions, actor.span) = (functions, span)
    return actor
  }

  @Test(arguments: [("example.com/shop.", ".func1"), ("shop::", "::{{closure}}")])
  func `a rival overlaps the test, and the one that shares a function comes first`(
    prefix: String, closure: String
  ) {
    let tests: [TestName] = ["early", "idle", "victim", "rival"].map { TestName($0) }
    let rivalry: Rivalry = Rivalry(
      of: tests,
      among: [
        actor([prefix + "early", prefix + "add"], during: 1...2),
        actor([prefix + "idle"], during: 3...6),
        actor([prefix + "victim", prefix + "add"], during: 4...9),
        actor([prefix + "rival" + closure, prefix + "add"], during: 7...8),
      ])
    #expect(
      rivalry.rivals(of: tests[2]) == [
        Rivalry.Rival(test: tests[3], sharedFunction: prefix + "add"),
        Rivalry.Rival(test: tests[1]),
      ])
  }

  @Test func `the functions of runners and standard libraries are not the user's`() {
    let foreign: [String] = [
      "testing.tRunner", "test::run_test", "<alloc::Box as core::Drop>::drop",
    ]
    #expect(!foreign.contains(where: CapturedActor.isOwn))
    #expect(["shop.TestA", "tests::adds", "test_a"].allSatisfy(CapturedActor.isOwn))
  }
}
