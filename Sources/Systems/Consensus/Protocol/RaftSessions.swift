import Determinism
import ProtocolKit

/// The application with the sessions that make commands happen once: all that entries act upon.
///
/// Ongaro, dissertation, section 6.3. The table is part of the replicated state, so every server
/// recognises the same duplicates and lets the same sessions expire.
struct SessionedApplication<Application: ReplicatedApplication>: Sendable {
  /// What applying an entry gives its client.
  enum Outcome: Sendable {
    case nothing
    case sessionOpened(SessionID)
    case response(Application.Response)
    case sessionExpired
  }

  private struct Session: Sendable {
    var sequence: UInt64
    var response: Application.Response?
    var lastUse: LogIndex
  }

  private(set) var application: Application
  /// The application before the first entry.
  private let beginning: Application
  private var sessions = SortedMap<SessionID, Session>()
  private let maxSessions: Int

  init(_ beginning: Application, maxSessions: Int) {
    application = beginning
    self.beginning = beginning
    self.maxSessions = maxSessions
  }

  /// The state after the last applied entry; nil if the application or its responses cannot be written down.
  func snapshot(at index: LogIndex, term: RaftTerm) -> LogSnapshot<Application>? {
    guard sessions.isEmpty || SavedSession<Application>.responseType != nil,
      let summary = application.summary
    else { return nil }
    return LogSnapshot(index: index, term: term, summary: summary, sessions: savedSessions)
  }

  /// The open sessions, oldest first.
  private var savedSessions: [SavedSession<Application>] { sessions.keys.indices.map(savedSession) }

  /// The fingerprint of `savedSessions`; rules ask after every entry, so it builds no list.
  var sessionsDigest: Digest {
    var digest = Digest()
    for place in sessions.keys.indices { digest.absorb(savedSession(at: place)) }
    return digest
  }

  @inline(__always)
  private func savedSession(at place: Int) -> SavedSession<Application> {
    let session = sessions.values[place]
    return SavedSession(
      id: sessions.keys[place], sequence: session.sequence, response: session.response,
      lastUse: session.lastUse)
  }

  /// Replaces the whole state by that of a snapshot.
  mutating func restore(_ snapshot: LogSnapshot<Application>) {
    (application, sessions) = (beginning, SortedMap())
    for command in snapshot.summary { _ = application.apply(command) }
    for saved in snapshot.sessions {
      sessions[saved.id] = Session(
        sequence: saved.sequence, response: saved.response, lastUse: saved.lastUse)
    }
  }

  /// Applies the entry at an index; must be called once for each index, in order.
  mutating func apply(
    _ payload: RaftEntry<Application>.Payload, at index: LogIndex
  ) -> Outcome {
    switch payload {
    case .noop, .configuration: return .nothing
    case .openSession: return .sessionOpened(openSession(at: index))
    case .command(let id, let sequence, let command):
      guard id != .none else { return .response(application.apply(command)) }
      guard let session = sessions[id] else { return .sessionExpired }
      if sequence <= session.sequence {
        // A client has one command under way, so an older one is answered or abandoned already.
        return session.response.map(Outcome.response) ?? .nothing
      }
      let response = application.apply(command)
      sessions[id] = Session(sequence: sequence, response: response, lastUse: index)
      return .response(response)
    }
  }

  private mutating func openSession(at index: LogIndex) -> SessionID {
    if sessions.count >= maxSessions,
      let leastRecent = sessions.min(by: { $0.value.lastUse < $1.value.lastUse })
    {
      sessions[leastRecent.key] = nil
    }
    let id = SessionID(UInt64(index.number))
    sessions[id] = Session(sequence: 0, response: nil, lastUse: index)
    return id
  }
}
