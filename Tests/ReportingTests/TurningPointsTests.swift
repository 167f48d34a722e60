import Determinism
import ProtocolKit
import Testing

@testable import Exploration
@testable import Reporting
@testable import Simulation

/// What a violation turned on, by counts that a test makes up.
@Suite struct TurningPointsTests {
  /// A run of a message, a fault and a client's question that led to a violation.
  private func points(tries: Int = 20) throws -> TurningPoints {
    var run = ScriptedRun(servers: 2, clients: 1)
    for time in Int64(1)...8 { run.timer(time, at: 2) }
    _ = run.fault(.crash(CrashFault(node: NodeID(0))), from: 10, to: 12)
    let asked = run.timer(20, at: 1, .told("n1 decides"))
    run.message(25, from: 1, to: 2, sentBy: asked, .told("n2 is wrong"))
    return try #require(TurningPoints(run.record, named: "s@0x1", tries: tries))
  }

  /// The counts of all questions, by whether the event is left out.
  private func answered(_ counts: (UInt64, Bool) -> Int) throws -> TurningPoints {
    var points = try points()
    for question in points.questions {
      guard case .futures(let turn, _) = question.matter else { continue }
      points.note(counts(turn.event.number, turn.isSkipped), for: question)
    }
    return points
  }

  @Test func `every event that led there is asked about with and without it`() throws {
    let points = try points()
    let asked = points.questions.compactMap { question -> String? in
      guard case .futures(let turn, _) = question.matter else { return nil }
      return "\(turn.event.number)\(turn.isSkipped ? "-" : "+")"
    }
    let told = points.moments.filter { !$0.text.isEmpty }
    #expect(told.map(\.kind) == [.fault, .timer, .message])
    #expect(Array(asked.suffix(6)) == ["9+", "9-", "10+", "10-", "11+", "11-"])
    #expect(asked.count == points.moments.count + told.count)
  }

  @Test func `roles follow from the counts, and so does the point of no return`() throws {
    let points = try answered { event, isSkipped in
      switch (event, isSkipped) {
      case (10, true): 0
      case (9, true): 12
      case (..<10, _): 13
      default: 20
      }
    }
    let roles = points.moments.map(\.role)
    #expect(roles.suffix(3) == [.needless, .needed, .needless])
    #expect(points.inevitable?.event == 10)
    let text = TurningPointsText(points, width: 80).lines
    #expect(text.contains("needed") && text.contains("no effect"))
    #expect(text.contains { $0.contains("From 20.0 ms on, every continuation reaches it") })
    #expect(text.allSatisfy { $0.count <= 80 })
    #expect(TurningPointsText(points, width: 80).chart.svg.contains("<polyline"))
  }

  @Test func `what only the violation itself decides was open to the end`() throws {
    let points = try answered { event, _ in event == 11 ? 20 : 15 }
    #expect(points.inevitable == nil)
    #expect(TurningPointsText(points, width: 80).lines.contains { $0.contains("never inevitable") })
  }

  @Test(arguments: [
    (6, 0, 6, Ablation.Role.needed), (3, 0, 6, .unclear), (2, 0, 6, .unclear),
    (6, 5, 6, .needless),
    (6, 3, 6, .unclear), (6, 2, 6, .likelier), (4, 2, 6, .unclear), (20, 14, 20, .likelier),
    (18, 16, 20, .needless),
    (9, 0, 20, .likelier), (12, 8, 20, .unclear), (5, 19, 20, .needless), (0, 0, 20, .unclear),
  ])
  func `a role is more than chance`(with: Int, without: Int, tries: Int, role: Ablation.Role) {
    #expect(Ablation.Role(with: with, without: without, of: tries) == role)
  }
}
