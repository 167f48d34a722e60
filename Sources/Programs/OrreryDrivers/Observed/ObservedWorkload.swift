package import Determinism
package import Exploration
import Scenarios
import SystemKit
package import Text

/// The section `clients` of a workload without clients: the servers act on their own, and report what they do.
package struct ObservedWorkload: Sendable {
  package enum Name: String, CaseIterable, Sendable {
    case election = "leader-election"
    case schedule = "scheduled-jobs"
  }

  /// What a scheduler promises for each firing while faults last.
  enum Guarantee: String, CaseIterable {
    case atMostOnce = "at-most-once"
    case atLeastOnce = "at-least-once"
    case exactlyOnce = "exactly-once"
  }

  package let name: Name
  /// The time between two reports.
  package var every: Nanoseconds = .seconds(1)
  package var deadline: Nanoseconds = .seconds(120)
  var overlap: Nanoseconds = .seconds(30)
  var guarantee: Guarantee = .atMostOnce
  /// Whether a scheduler may rest for as long as its wall clock has stepped back.
  package var waitsForClock: Bool = false

  package init(_ name: Name) {
    self.name = name
  }

  package mutating func read(_ section: inout StrictObject) throws(ScenarioError) {
    if let count = section.optional("count"), count.value.kind != .integer(0) {
      throw count.failure("\(name.rawValue) has no clients", hint: "remove count")
    }
    deadline = try section.value("deadline", default: .duration(deadline)).period()
    switch name {
    case .election:
      every = try section.value("every", default: .duration(every)).period()
      overlap = try section.value("overlap", default: .duration(overlap)).period()
    case .schedule:
      every = try section.required("every", example: #""2s""#).period()
      guarantee = try section.value("guarantee", default: .text(guarantee.rawValue)).choice(
        of: "guarantee")
      let policy: String = try section.value("clock_back", default: .text("continue")).choice(
        of: "policy", among: ["continue", "wait"])
      waitsForClock = policy == "wait"
    }
  }

  /// After so long without a report a node no longer leads, or a schedule has stopped.
  package var longestSilence: Nanoseconds {
    name == .election ? every * 3 : max(every * 3, .seconds(20))
  }

  /// How long the run goes on after the deadline.
  ///
  /// It spans several periods, so that one late report or firing is not taken for a lasting silence.
  package var finalWatch: Nanoseconds {
    name == .election ? overlap + every * 6 : max(every * 5, .seconds(30))
  }

  package var judges: [HistoryJudge] {
    switch name {
    case .election:
      [
        HistoryJudge(System.Judge.oneLeader.name, needsWholeRun: true) {
          ElectionJudge(of: $0, under: self).safety
        },
        HistoryJudge(System.Judge.leaderElected.name, needsWholeRun: true) {
          ElectionJudge(of: $0, under: self).liveness
        },
      ]
    case .schedule:
      [
        HistoryJudge(System.Judge.scheduleRuns.name, needsWholeRun: true) {
          ScheduleJudge(of: $0, under: self).liveness
        },
        HistoryJudge(System.Judge.scheduleRunsOnce.name, needsWholeRun: true) {
          ScheduleJudge(of: $0, under: self).safety
        },
      ]
    }
  }
}

extension StrictValue {
  fileprivate func period() throws(ScenarioError) -> Nanoseconds {
    let span: Nanoseconds = try duration()
    guard span >= .milliseconds(10), span <= .seconds(86_400) else {
      throw failure("\(label) must be between 10ms and 24h")
    }
    return span
  }
}
