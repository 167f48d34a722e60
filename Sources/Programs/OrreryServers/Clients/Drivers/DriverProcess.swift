import Histories
import ProtocolKit

/// One running copy of a driver: the program of its node, or a stand-in that works while that is overdue.
final class DriverProcess {
  /// When it exceeded the timeout.
  enum Lateness {
    case duringFaults, afterHeal
  }

  var link: DriverLink
  /// The type of the request that it has not answered yet.
  var request: String? = "init"
  var askedAt: LocalTime = LocalTime(nanoseconds: 0)
  /// Nil unless that request is overdue.
  var lateness: Lateness?
  /// Whether its failure to answer has been judged or excused, so that its end hides nothing.
  var isJudged: Bool = false
  /// The body of its reply in the last step, unless that was to `init`.
  var reply: JSON?

  init(link: DriverLink) {
    self.link = link
  }

  var command: Int? { link.command }
  var isStarting: Bool { request == "init" }

  func becomeIdle() {
    request = nil
    lateness = nil
    isJudged = false
  }
}
