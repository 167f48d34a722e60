import Determinism
import OrreryCapture
import ProtocolKit

/// A request and what became of it; without a request, an attempt to connect or the loss of an idle connection.
struct Exchange {
  enum End {
    case answered
    /// The reply is an error about the request or the data, or says what to send instead.
    case refused
    /// The reply is any other error.
    case failed
    /// The server's side has reset or closed the connection, or has refused it.
    case cutOff
    /// The client has waited, and has then closed the connection.
    case abandoned
    /// Its test has had its outcome first. A client may give up without a sign, as while it connects.
    case unanswered
    /// The client has closed the connection without waiting.
    case dropped
  }

  /// Where in a suite something has happened.
  struct Place: Comparable {
    enum Phase: Comparable { case setup, body, teardown }

    let episode: Int
    let phase: Phase

    static func < (left: Place, right: Place) -> Bool {
      (left.episode, left.phase) < (right.episode, right.phase)
    }
  }

  let link: CallGraph.Link
  /// The caller's port, which tells the connection from its others.
  let port: UInt16
  let request: ExchangeReader.Request?
  let sent: (time: Instant, place: Place)
  /// See `RequestSurvey.Request`.
  var shape: UInt32 = 0
  var site: UInt32 = 0
  /// Whether it only takes effect with a later commit.
  var isInTransaction: Bool = false
  /// For a commit, the places in `Traffic.exchanges` of its transaction's writes.
  var committed: [Int] = []
  /// Whether it has taken effect, whatever its client knows.
  var isApplied: Bool = false
  var end: (how: End, time: Instant, place: Place)?

  /// Whether it reads or writes data.
  var isWork: Bool { request?.meaning.effect ?? .upkeep > .upkeep }
  /// A commit writes only if its transaction has.
  var isWrite: Bool {
    request?.meaning.effect == .commits
      ? !committed.isEmpty : request?.meaning.effect.mayWrite == true
  }
  var isAnswered: Bool { end?.how == .answered }
  /// Whether its client has got an error, or no reply.
  var isTrouble: Bool { [.failed, .cutOff, .abandoned, .unanswered].contains(end?.how) }
}
