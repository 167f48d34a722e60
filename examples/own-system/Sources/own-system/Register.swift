import OrreryKit

/// A store on a primary and its backups: a write is answered once every one of them has it on disk.
///
/// The primary never changes, so while one server is down nothing is answered; what was answered is
/// never lost.
struct Register: StateMachine {
  /// What every server is told.
  struct Configuration: Sendable {
    /// The first is the primary, the others are its backups.
    var members: Membership
    var defects: RegisterDefects = []
  }

  /// Asks the primary to send again what backups have not confirmed.
  enum Timer: UInt64 { case resend }

  typealias Message = PlainDatabaseMessage<Progress>
  typealias Rules = RegisterRules

  let configuration: Configuration
  private(set) var log: [Write] = []
  /// How many writes are on the disk of this server.
  private var durable = 0
  /// How many writes are on the disk of each backup.
  private var confirmed: MemberMap<Int>
  /// Requests that are answered once so many writes are on every disk.
  private var waiting: [(until: Int, client: NodeID, request: DatabaseRequest<NoToken>)] = []
  private let id: NodeID

  init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure) {
    self.id = id
    self.configuration = configuration
    confirmed = MemberMap(repeating: 0, of: configuration.members)
    try recovery.replay(Write.self) { write, _ in
      log.append(write)
      return nil
    }
  }

  private var primary: NodeID { configuration.members.nodes[0] }
  var isPrimary: Bool { id == primary }

  /// Syncs the journal first, because records recovered after a crash may not be durable yet.
  mutating func start(_ effects: inout Effects<Message>) {
    effects.syncJournal()
    if isPrimary { effects.setTimer(Timer.resend, after: .milliseconds(20)) }
  }

  mutating func receive(
    _ message: Message, from sender: NodeID, _ effects: inout Effects<Message>
  ) {
    switch message {
    case .request(let request) where isPrimary: accept(request, from: sender, &effects)
    case .request(let request):
      effects.send(.reply(DatabaseReply(id: request.id, body: .notHere(hint: primary))), to: sender)
    case .peer(let progress) where isPrimary:
      confirmed[sender] = max(confirmed[sender], progress.durable)
      answer(&effects)
    case .peer(let progress) where progress.durable <= log.count:
      for write in progress.next.dropFirst(log.count - progress.durable) { append(write, &effects) }
      effects.send(.peer(Progress(durable: durable)), to: primary)
    case .peer: break  // an earlier message is still on its way
    case .reply: preconditionFailure("servers ask nobody")
    }
  }

  mutating func timerFired(_ timer: Timer, _ effects: inout Effects<Message>) {
    replicate(&effects)
    effects.setTimer(timer, after: .milliseconds(20))
  }

  mutating func journalSynced(_ position: JournalPosition, _ effects: inout Effects<Message>) {
    durable = Int(position.count)
    guard isPrimary else { return effects.send(.peer(Progress(durable: durable)), to: primary) }
    replicate(&effects)
    answer(&effects)
  }

  /// Every request waits for all that is in the log when it comes, its own write included.
  private mutating func accept(
    _ request: DatabaseRequest<NoToken>, from client: NodeID, _ effects: inout Effects<Message>
  ) {
    // A write that comes again, because of the network or its client, is in the log already.
    if let write = Write(request), !log.contains(write) { append(write, &effects) }
    waiting.append((log.count, client, request))
    answer(&effects)
  }

  private mutating func append(_ write: Write, _ effects: inout Effects<Message>) {
    log.append(write)
    effects.append(write)
    effects.syncJournal()
  }

  /// How many writes the primary counts as its own.
  private var held: Int {
    configuration.defects.contains(.answersBeforeSync) ? log.count : durable
  }

  /// Sends every backup what it has not confirmed; only what the primary cannot lose any more.
  private func replicate(_ effects: inout Effects<Message>) {
    for backup in configuration.members.nodes.dropFirst() where confirmed[backup] < held {
      let next = Array(log[confirmed[backup]..<held])
      effects.send(.peer(Progress(durable: confirmed[backup], next: next)), to: backup)
    }
  }

  /// Answers the clients that waited for what every server has on disk.
  private mutating func answer(_ effects: inout Effects<Message>) {
    let everywhere = configuration.members.nodes.dropFirst().map { confirmed[$0] }.reduce(held, min)
    for (until, client, request) in waiting where until <= everywhere {
      let latest = log[..<until].last { $0.key == request.action.key }
      let contents = latest?.value.map { [$0] } ?? []
      let body: DatabaseReply<NoToken>.Body = request.action.isRead ? .contents(contents) : .done
      effects.send(.reply(DatabaseReply(id: request.id, body: body)), to: client)
    }
    waiting.removeAll { $0.until <= everywhere }
  }
}
