import Determinism
import ProtocolKit

/// What committed entries make of an application: the definition that servers are held to.
///
/// Commands happen in the order of the log, each once, and only under a session that the service still
/// knows (dissertation, section 6.3). It is written without a look at how servers do it.
struct ReferenceState<Application: ReplicatedApplication>: Sendable {
  private struct Session: Sendable {
    let id: SessionID
    var lastSequence: UInt64 = 0
    var lastUse: Int
    var response: Application.Response?
  }

  private var application: Application
  private var sessions: [Session] = []
  private let maxSessions: Int

  /// Begins with what servers begin with.
  init(_ application: Application, maxSessions: Int) {
    self.application = application
    self.maxSessions = maxSessions
  }

  /// Replaces what servers begin with.
  mutating func begin(with application: Application) {
    self.application = application
  }

  /// What the application looks like by now.
  var digest: Digest {
    var digest = Digest()
    digest.absorb(application)
    return digest
  }

  /// What the sessions look like by now.
  var sessionsDigest: Digest {
    var digest = Digest()
    for session in sessions {
      digest.absorb(
        SavedSession<Application>(
          id: session.id, sequence: session.lastSequence, response: session.response,
          lastUse: LogIndex(session.lastUse)))
    }
    return digest
  }

  /// Takes in the next committed entry.
  mutating func apply(_ payload: RaftEntry<Application>.Payload, at index: Int) {
    switch payload {
    case .noop, .configuration: return
    case .openSession:
      if sessions.count == maxSessions, let idle = sessions.map({ $0.lastUse }).min() {
        sessions.removeAll { $0.lastUse == idle }
      }
      sessions.append(Session(id: SessionID(UInt64(index)), lastUse: index))
    case .command(.none, _, let command): _ = application.apply(command)
    case .command(let id, let sequence, let command):
      guard let place = sessions.firstIndex(where: { $0.id == id }),
        sequence > sessions[place].lastSequence
      else { return }
      sessions[place].lastSequence = sequence
      sessions[place].lastUse = index
      sessions[place].response = application.apply(command)
    }
  }
}
