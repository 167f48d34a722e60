import Checking
import Determinism
import Histories
import SystemKit

extension System.Judge {
  static let oneLeader: Self = Self(
    "one-leader", summary: "no two nodes go on leading together, and fencing tokens grow")
  static let leaderElected: Self = Self(
    "leader-elected", summary: "a node leads after the faults have healed")
}

/// Decides the properties of `leader-election`.
struct ElectionJudge {
  private typealias Report = Observations.Report
  /// Reports of one node without a silence between them; a pause ends it, and so never counts as leading.
  private typealias Tenure = (first: Report, last: Report)

  private let seen: Observations
  private let workload: ObservedWorkload

  init(of history: History, under workload: ObservedWorkload) {
    seen = Observations(history, expecting: "lead")
    self.workload = workload
  }

  var safety: Assessment {
    let tenures: [Tenure] = longTenures(in: seen.reports)
    let blindness: String =
      "no node led for longer than clients.overlap, so two leaders would not show; "
      + "let a leader report every \(workload.every.inMilliseconds), or set clients.every"
    return seen.assess(
      [twoLeaders(among: tenures), sharedToken, staleToken],
      doubting: tenures.isEmpty ? blindness : nil)
  }

  var liveness: Assessment {
    guard let end = seen.ending, let last = seen.reports.last,
      last.time < end.time - workload.finalWatch
    else { return seen.assess([]) }
    let text: String =
      "\(last.node) led until \(last.time.inMilliseconds), and no node from then until "
      + "\(end.time.inMilliseconds); a leader was due at \(end.deadline.inMilliseconds) (deadline)"
    return seen.assess(absences: [
      Anomaly("no-leader", operations: [last.operation, end.operation], text: text)
    ])
  }

  /// Those that outlast the allowed overlap, in the order in which they begin.
  private func longTenures(in reports: [Report]) -> [Tenure] {
    var all: [Tenure] = []
    var latest: SortedMap<String, Int> = SortedMap()
    for report in reports {
      if let place = latest[report.node],
        report.time - all[place].last.time <= workload.longestSilence
      {
        all[place].last = report
      } else {
        latest[report.node] = all.count
        all.append((report, report))
      }
    }
    return all.filter { $0.last.time - $0.first.time > workload.overlap }
  }

  private func twoLeaders(among tenures: [Tenure]) -> Anomaly? {
    for (old, new) in zip(tenures, tenures.dropFirst()) {
      let limit: Nanoseconds = new.first.time + workload.overlap
      guard old.last.time > limit else { continue }
      let proofs: [Report] = [old.first.node, new.first.node].compactMap { node in
        seen.reports.first { $0.node == node && $0.time > limit }
      }
      // The fault that made the second leader lies before its tenure.
      let before: Report? = seen.reports.last { $0.operation < old.first.operation }
      let text: String =
        "\(old.first.node) and \(new.first.node) both led from \(new.first.time.inMilliseconds) to "
        + "\(min(old.last.time, new.last.time).inMilliseconds); "
        + "clients.overlap allows \(workload.overlap.inMilliseconds)"
      let starts: [Report?] = [before, old.first, new.first]
      return Anomaly("two-leaders", shownBy: starts.compactMap(\.self) + proofs, text: text)
    }
    return nil
  }

  private var sharedToken: Anomaly? {
    var owners: SortedMap<Int64, Report> = SortedMap()
    for report in seen.reports {
      guard let token = report.number else { continue }
      if let owner = owners[token], owner.node != report.node {
        let text: String = "the token \(token) was used \(owner.words), and \(report.words)"
        return Anomaly("shared-token", shownBy: [owner, report], text: text)
      }
      owners[token] = report
    }
    return nil
  }

  /// A single stale report shows nothing: a leader may be paused before it first uses its token.
  private var staleToken: Anomaly? {
    var highest: Int64 = .min
    let stale: [Report] = seen.reports.filter { report in
      guard let token = report.number else { return false }
      highest = max(highest, token)
      return token < highest
    }
    guard let (first, last) = longTenures(in: stale).first, let token = first.number,
      let newer = seen.reports.first(where: { ($0.number ?? token) > token })
    else { return nil }
    let text: String =
      "\(first.node) led with the token \(token) from \(first.time.inMilliseconds) to "
      + "\(last.time.inMilliseconds), although \(newer.number ?? token) was used \(newer.words)"
    return Anomaly("stale-token", shownBy: [newer, first, last], text: text)
  }
}
