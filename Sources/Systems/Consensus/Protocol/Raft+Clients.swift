import Determinism
public import ProtocolKit

/// How clients are served: dissertation, chapter 6.
extension Raft {
  /// Takes a client's request if we lead, and otherwise says who might.
  mutating func receive(
    _ request: ServiceRequest<Application>, from client: NodeID,
    _ effects: inout Effects<Message>
  ) {
    guard role.isLeader else {
      var hint: NodeID?
      if case .follower(let leader) = role { hint = leader }
      if features.followerReads, let hint, case .query(let query) = request.body {
        return forward(query, of: client, request: request.id, to: hint, &effects)
      }
      return reply(.notLeader(hint: hint), to: client, request: request.id, &effects)
    }
    switch request.body {
    case .openSession: propose(.openSession, for: client, request: request.id, &effects)
    case .command(let session, let sequence, let command):
      propose(
        .command(session, sequence: sequence, command), for: client, request: request.id, &effects)
    case .query(let query): read(query, for: client, request: request.id, &effects)
    }
  }

  /// The application as this server has applied the log to it.
  public var application: Application { state.application }

  /// Puts a command of the leader's own behind the log; no client waits for its response.
  public mutating func propose(_ command: Application.Command, _ effects: inout Effects<Message>) {
    guard role.isLeader else { return }
    append(RaftEntry(term: term, payload: .command(.none, sequence: 0, command)), &effects)
    replicate(&effects)
    finishStep(&effects)
  }

  private mutating func propose(
    _ payload: RaftEntry<Application>.Payload, for client: NodeID, request: RequestID,
    _ effects: inout Effects<Message>
  ) {
    // The target of a transfer must catch up with a log that stands still.
    guard tenure.transfer == nil else {
      return reply(.notLeader(hint: nil), to: client, request: request, &effects)
    }
    let entry = RaftEntry(term: term, payload: payload)
    append(entry, &effects)
    effects.note("\(id) appends entry \(log.lastIndex) in term \(term): \(entry.words)")
    role.updateLeadership { [index = log.lastIndex] in
      $0.waiting[index] = RaftLeadership.WaitingClient(client: client, request: request)
    }
    replicate(&effects)
  }

  /// Advances the commit index, applies what is new and answers any client that waits for it.
  mutating func commit(upTo index: LogIndex, _ effects: inout Effects<Message>) {
    guard index > commitIndex else { return }
    if role.isLeader { effects.note(committing(index)) }
    commitIndex = index
    while appliedIndex < commitIndex {
      appliedIndex = appliedIndex.next
      let earlier = effects.isNarrated && role.isLeader ? application : nil
      let outcome = state.apply(log[appliedIndex].payload, at: appliedIndex)
      if let earlier, let told = telling(of: log[appliedIndex], to: earlier, outcome: outcome) {
        effects.note(told)
      }
      answer(outcome, at: appliedIndex, &effects)
    }
    answerReads(&effects)
  }

  /// A commit in words; that an entry is of an earlier term is what figure 3.7 turns on.
  private func committing(_ index: LogIndex) -> Sentence {
    let origin = log[index].term
    let holders = configuration.members.nodes.filter {
      ($0 == id ? durableIndex : role.leadership?.followers[$0].matchIndex ?? .zero) >= index
    }
    let entry: Sentence =
      origin == term ? "entry \(index)" : "entry \(index) of the earlier term \(origin)"
    let subjects = log.entries(
      from: commitIndex.next, atMost: min(64, index.number - commitIndex.number)
    ).flatMap(\.words.subjects)
    let copies = Sentence(Sentence.list(holders.map(\.description)), about: subjects)
    return "\(id), leader of term \(term), commits \(entry), counting copies on \(copies)"
  }

  /// What an entry has done to the application, in words.
  private func telling(
    of entry: RaftEntry<Application>, to earlier: Application,
    outcome: SessionedApplication<Application>.Outcome
  ) -> Sentence? {
    guard case .command(_, _, let command) = entry.payload, case .response(let response) = outcome
    else { return nil }
    return application.telling(of: command, to: earlier, response: response)
  }

  private mutating func answer(
    _ outcome: SessionedApplication<Application>.Outcome, at index: LogIndex,
    _ effects: inout Effects<Message>
  ) {
    guard let waiting = role.leadership?.waiting[index] else { return }
    role.updateLeadership { $0.waiting[index] = nil }
    switch outcome {
    case .nothing: break
    case .sessionOpened(let session):
      reply(.sessionOpened(session), to: waiting.client, request: waiting.request, &effects)
    case .response(let response):
      reply(.response(response), to: waiting.client, request: waiting.request, &effects)
    case .sessionExpired:
      reply(.sessionExpired, to: waiting.client, request: waiting.request, &effects)
    }
  }

  func reply(
    _ body: ServiceReply<Application>.Body, to client: NodeID, request: RequestID,
    _ effects: inout Effects<Message>
  ) {
    effects.send(.reply(ServiceReply(id: request, body: body)), to: client)
  }
}

extension RaftEntry {
  /// The entry in words, about what clients know its command by.
  fileprivate var words: Sentence {
    guard case .command(_, _, let command) = payload else { return Sentence(description) }
    return Sentence(description, about: Application.subjects(of: command))
  }
}
