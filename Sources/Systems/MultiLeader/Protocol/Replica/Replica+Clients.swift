import Determinism
import ProtocolKit

/// How clients are served.
extension Replica {
  /// What a client is shown of a key.
  func contents(of key: UInt64) -> [Int64] { configuration.schema.contents(of: store[key]) }

  /// Answers a request, hands it on to the leader, or lets it wait for what its client has seen.
  mutating func receive(
    _ request: ClientRequest, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    guard isLeading || request.action.isRead else {
      var request = request
      request.client = sender
      return effects.send(.ask(request), to: links.leader)
    }
    guard store.known.covers(request.seen) else {
      effects.mark("request-waits")
      effects.note(
        """
        \(id) defers \(request.words): the client has seen \(request.seen), and its own version \
        vector is \(store.known)
        """)
      if waiting.count == configuration.maxWaiting { waiting.removeFirst() }
      return waiting.append(WaitingRequest(request: request, sender: sender))
    }
    let body = answer(to: request, &effects)
    let reply = ClientReply(id: request.id, body: body, seen: store.known)
    effects.observe(.answered(request, reply))
    promise(.reply(reply), to: request.client ?? sender, &effects)
  }

  /// Looks again at the requests that wait.
  mutating func serveWaiting(_ effects: inout Effects<Message>) {
    let requests = waiting
    waiting.removeAll()
    for waiting in requests { receive(waiting.request, from: waiting.sender, &effects) }
  }

  private mutating func answer(
    to request: ClientRequest, _ effects: inout Effects<Message>
  ) -> ClientReply.Body {
    switch request.action {
    case .read(let key): return .contents(contents(of: key))
    case .readAccounts:
      return .contents((0..<configuration.schema.accounts).flatMap { contents(of: $0) })
    case .edit, .transfer:
      // A request that comes again gets the same answer, whatever has changed since.
      if let last = served[request.session], last.sequence >= request.sequence,
        !defects.contains(.countsRetries)
      {
        effects.note("\(id) recognises \(request.words) as a retry, and repeats its answer")
        return last.isDone ? .done : .refused
      }
      return carryOut(request, &effects) ? .done : .refused
    }
  }

  /// Makes a change of a request, unless what is here speaks against it.
  private mutating func carryOut(
    _ request: ClientRequest, _ effects: inout Effects<Message>
  ) -> Bool {
    let updates = configuration.schema.updates(
      for: request.action, in: store, planting: defects)
    let change = updates.map { updates in
      let dot = Dot(actor, counter: store.known[actor] + 1)
      return Change(
        stamp: Stamp(dot, at: nextTime(effects.wallClock)), causes: store.known, updates: updates)
    }
    let isRetry = effects.isNarrated && served[request.session]?.sequence == request.sequence
    let last = Served(sequence: request.sequence, isDone: change != nil)
    served[request.session] = last
    write(.served(request.session, last, change), &effects)
    guard let change else {
      effects.mark("request-refused")
      effects.note("\(id) refuses \(request.words), given its local state")
      return false
    }
    let wallClock = effects.wallClock
    effects.note(
      """
      \(id) turns \(isRetry ? "a retry of " : "")\(request.name) into \
      \(change.words)\(timing(of: change, at: wallClock))
      """)
    effects.observe(.made(change, of: request, at: effects.journalEnd))
    apply(change, isOwn: true, &effects)
    return true
  }

  /// The time of a change that is made now.
  private mutating func nextTime(_ wallClock: LocalTime) -> HybridTime {
    let unit = configuration.clockUnit.count
    let wall = LocalTime(nanoseconds: wallClock.nanoseconds / unit * unit)
    return switch configuration.clock {
    case .hybrid: clock.next(at: wall)
    case .wall: HybridTime(wall: wall, count: store.known[actor] + 1, actor: actor)
    }
  }
}
