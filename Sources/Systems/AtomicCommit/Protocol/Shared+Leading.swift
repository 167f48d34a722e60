import Consensus
import Determinism
import ProtocolKit

/// The machine inside, at the leader.
extension Shared {
  /// Begins to act with what the log says, like somebody who starts again.
  mutating func takeOver(_ effects: inout Effects<Message>) throws(InvariantViolation) {
    let name = configuration.groups.participant(at: id)
    let records = raft.application.state.records.map { record in
      var writer = ByteWriter()
      record.encode(into: &writer)
      return Recovery.Record(position: .start, bytes: writer.bytes)
    }
    do {
      machine = try Machine(
        id: name, configuration: configuration,
        recovery: Recovery(records: records, incarnation: Int(raft.term.number)))
    } catch {
      preconditionFailure("the group keeps a record that its leader cannot read: \(error)")
    }
    if let state = machine?.log.state {
      effects.observe(Machine.State.observation(of: .tookOver(state, from: raft.application.state)))
    }
    term = raft.term
    written = JournalPosition(raft.log.lastIndex)
    synced = .zero
    speakers = SortedMap()
    effects.mark("journal-taken-up")
    effects.note(
      """
      \(id) leads its Raft group in term \(term), and recovers from the replicated \
      log\(name == id ? "" : "; the group acts as \(name)")
      """)
    try act(&effects) { (machine, effects) throws(InvariantViolation) in
      try machine.start(&effects)
    }
  }

  /// Lets the machine act, and proposes what it writes to the group.
  mutating func act(
    _ effects: inout Effects<Message>,
    _ step: (inout Machine, inout Effects<Message>) throws(InvariantViolation) -> Void
  ) throws(InvariantViolation) {
    guard var acting = machine.take() else { return }
    effects.lend(to: &machineSink)
    machineSink.begin(
      Circumstances(
        node: id, now: effects.now, wallClock: effects.wallClock, journalEnd: written,
        choiceCount: 0, operationCount: 0, randomness: Randomness(seed: 0)))
    try step(&acting, &machineSink)
    machine = acting
    written = machineSink.journalEnd
    for place in machineSink.outboxPlaces {
      let (message, recipient) = machineSink.takeMessage(at: place)
      for node in nodes(of: recipient) { effects.send(message, to: node) }
    }
    for request in machineSink.requests.timers {
      let timer = Timer.own(TransactionTimer(rawValue: request.timer))
      if let delay = request.delay {
        effects.setTimer(timer, after: delay)
      } else {
        effects.cancelTimer(timer)
      }
    }
    for deed in machineSink.observations { effects.observe(deed) }
    for mark in machineSink.requests.marks { effects.mark(mark) }
    for note in machineSink.requests.notes { effects.note(note) }
    propose(machineSink.requests.journal, &effects)
    machineSink.removeAll()
  }

  /// Where to send what a participant shall hear: to all of its group until one has answered.
  private func nodes(of recipient: NodeID) -> [NodeID] {
    if let speaker = speakers[recipient] { return [speaker] }
    return configuration.groups.first { $0.nodes[0] == recipient }?.nodes ?? [recipient]
  }

  private mutating func propose(
    _ requests: ContiguousArray<JournalRequest>, _ effects: inout Effects<Message>
  ) {
    for case .append(let bytes) in requests {
      var reader = ByteReader(bytes)
      guard let record = try? Machine.State.Record(from: &reader) else {
        preconditionFailure("a machine writes what it cannot read")
      }
      embedded.act(&effects) { $0.propose(record, &$1) }
    }
  }
}

extension JournalPosition {
  /// The place of an entry, where a log takes the place of a journal.
  init(_ index: LogIndex) { self.init(UInt64(index.number)) }
}
