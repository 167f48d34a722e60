import Consensus
import Determinism
import ProtocolKit

/// Every proposal, promise and vote that was sent, by which the two phases of each slot are judged.
struct SynodGhost: RuleKeeper, Sendable {
  /// One ballot in one slot.
  private struct Round: Sendable {
    let ballot: Ballot
    let proposer: NodeID
    let proposal: Proposal
    var voters: NodeSet = NodeSet()
    /// The voters whose disks have not been replaced since.
    var holders: NodeSet = NodeSet()

    /// The proposal with its request, because two requests can read alike.
    var value: Sentence {
      proposal.words
        + (proposal.caller.map { " (request \($0.request.number) of \($0.client.description))" }
          ?? "")
    }

    func words(in slot: Int) -> Sentence {
      "\(proposer) proposes \(value) for slot \(Subject.slot(slot)) in ballot \(ballot)"
    }
  }

  private struct Acceptor: Sendable {
    /// The highest ballot of its promises, and of its promises and votes.
    var promised: Ballot = .zero
    var answered: Ballot = .zero
    var unsynced: DurableGhost<(ballot: Ballot, slot: Int?)> = DurableGhost()
    /// The highest ballot that it has prepared as a proposer.
    var prepared: Ballot = .zero
  }

  var counts: RuleCounts<PaxosRule>
  private let members: Membership
  private let acceptQuorum: Int
  private var acceptors: MemberMap<Acceptor>
  /// The ballot of each proposer's latest accept.
  private var latestBallots: MemberMap<Ballot>
  /// The latest promise that each server has logged, or has found in its log.
  private var logged: [Ballot]
  private var promisers: ChunkedMap<Ballot, NodeSet> = ChunkedMap()
  /// The rounds of each slot, from slot 1.
  private var slots: ChunkedLog<[Round]> = []

  init(_ configuration: PaxosConfiguration) {
    counts = RuleCounts(waivedBy: configuration.defects)
    members = configuration.members
    acceptQuorum = configuration.replicationQuorum ?? members.majority
    logged = Array(repeating: .zero, count: members.count)
    latestBallots = MemberMap(repeating: .zero, of: members)
    acceptors = MemberMap(repeating: Acceptor(), of: members)
  }

  private func rounds(in slot: Int) -> [Round] { slot <= slots.count ? slots[slot - 1] : [] }
}

/// Acceptors and their disks.
extension SynodGhost {
  mutating func write(_ ballot: Ballot, slot: Int?, at position: JournalPosition, by node: NodeID)
    throws(InvariantViolation)
  {
    acceptors[node].unsynced.write((ballot, slot), at: position)
    let promise: Ballot = logged[node.denseIndex]
    guard let slot else { return logged[node.denseIndex] = ballot }
    try require(
      .promiseCoversVotes, that: ballot <= promise,
      otherwise: "an acceptor voted above its logged promise",
      detail:
        "\(node) votes for slot \(Subject.slot(slot)) in ballot \(ballot); its log promises \(promise)"
    )
  }

  mutating func judgePromise(of server: PaxosServer) throws(InvariantViolation) {
    let promise: Ballot = logged[server.id.denseIndex]
    try require(
      .promiseCoversVotes, counting: false, that: server.promised >= promise,
      otherwise: "an acceptor lowered its promise",
      detail: "\(server.id) holds ballot \(server.promised) after it promised \(promise)")
  }

  mutating func sync(through position: JournalPosition, at node: NodeID) {
    while acceptors[node].unsynced.takeDurable(through: position) != nil {}
  }

  mutating func crash(of node: NodeID, journalEnd: JournalPosition) {
    acceptors[node].unsynced.crash(journalEnd: journalEnd)
  }

  /// A replaced disk owes no earlier votes; the loss shows in what the cluster then chooses.
  mutating func wipe(_ node: NodeID) {
    acceptors[node] = Acceptor()
    for slot in 0..<slots.count {
      for place in slots[slot].indices { slots[slot][place].holders.remove(node) }
    }
  }

  mutating func judgeRecovery(of server: PaxosServer) throws(InvariantViolation) {
    // A vote binds like a promise, and a ballot that was prepared must not be used again.
    let node = server.id
    logged[node.denseIndex] = server.promised
    let promised = max(acceptors[node].answered, acceptors[node].prepared)
    guard promised > .zero else { return }
    try require(
      .recovery, that: server.promised >= promised, otherwise: "an acceptor forgot a promise",
      detail: "\(node) promised ballot \(promised) and restarts with ballot \(server.promised)")
    let lost = firstVote(of: node, behind: server.executed, missingFrom: Array(server.votes.values))
    try require(
      .recovery, that: lost == nil, otherwise: "an acceptor forgot a vote",
      detail: "\(node) restarts without \(lost ?? "")")
  }

  /// Judges a message if it rests on the sender's acceptor.
  mutating func judgeAnswer(_ message: PaxosMessage, by node: NodeID) throws(InvariantViolation) {
    switch message {
    case .prepare(let ballot, _):
      try requireDurable(ballot, slots: nil, at: node)
      acceptors[node].prepared = ballot
    case .promise(let promise): try judge(promise, by: node)
    case .accepted(let ballot, let accepted):
      try requireKept(by: node, answering: ballot, slot: accepted.lowerBound)
      try requireDurable(ballot, slots: accepted, at: node)
      for slot in accepted {
        guard let place = rounds(in: slot).lastIndex(where: { $0.ballot == ballot }) else {
          continue
        }
        slots[slot - 1][place].voters.insert(node)
        slots[slot - 1][place].holders.insert(node)
      }
    case .accept, .preempted, .fetch, .decisions, .request, .reply: break
    }
  }

  private mutating func judge(_ promise: PaxosMessage.Promise, by node: NodeID)
    throws(InvariantViolation)
  {
    let ballot = promise.ballot
    try requireKept(by: node, answering: ballot, slot: nil)
    try requireDurable(ballot, slots: nil, at: node)
    let hidden = firstVote(
      of: node, behind: promise.decisions.last, below: ballot, missingFrom: promise.votes)
    if hidden != nil || !promise.votes.isEmpty {
      try require(
        .promiseComplete, that: hidden == nil, otherwise: "a promise left out a vote",
        detail: "\(node) promises ballot \(ballot) without reporting \(hidden ?? "")")
    }
    acceptors[node].promised = ballot
    promisers[ballot, default: NodeSet()].insert(node)
  }

  private mutating func requireKept(by node: NodeID, answering ballot: Ballot, slot: Int?)
    throws(InvariantViolation)
  {
    let (highest, promised) = (acceptors[node].answered, acceptors[node].promised)
    try require(
      .promiseKept, that: ballot >= highest,
      otherwise: "an acceptor answered a ballot below one that it had answered",
      detail: """
        \(node) \(slot.map { "accepts slot \(Subject.slot($0)) in" as Sentence } ?? "promises") \
        ballot \(ballot) after it \(highest == promised ? "promised" : "accepted") ballot \(highest)
        """)
    acceptors[node].answered = ballot
  }

  /// Requires that the votes in some slots, or without slots the promise, are synced.
  private mutating func requireDurable(_ ballot: Ballot, slots: Range<Int>?, at node: NodeID)
    throws(InvariantViolation)
  {
    let isAtRisk = acceptors[node].unsynced.pending.contains { record, _ in
      record.ballot == ballot && record.slot.map { slots?.contains($0) == true } ?? (slots == nil)
    }
    try require(
      .durableAnswer, that: !isAtRisk, otherwise: "a server sent what was not yet on its disk",
      detail:
        "\(node) has not synced its \(slots == nil ? "promise of" : "vote in") ballot \(ballot)"
    )
  }

  /// A vote that an acceptor has sent, and for whose slot a list has none as high.
  private func firstVote(
    of node: NodeID, behind decided: Int, below limit: Ballot? = nil, missingFrom list: [PaxosVote]
  ) -> Sentence? {
    guard decided < slots.count else { return nil }
    var rest = list[...]
    for slot in decided + 1...slots.count {
      rest = rest.drop { $0.slot < slot }
      let listed = rest.first.flatMap { $0.slot == slot ? $0.ballot : nil } ?? .zero
      for round in rounds(in: slot) where round.holders.contains(node) && round.ballot > listed {
        if let limit, round.ballot >= limit { continue }
        return "its vote for slot \(Subject.slot(slot)) in ballot \(round.ballot)"
      }
    }
    return nil
  }
}

/// Proposers and learners.
extension SynodGhost {
  mutating func judge(_ accept: PaxosMessage.Accept, by node: NodeID) throws(InvariantViolation) {
    let ballot = accept.ballot
    latestBallots[node] = ballot
    for (slot, proposal) in zip(accept.slots, accept.proposals) {
      let round = Round(ballot: ballot, proposer: node, proposal: proposal)
      guard let same = rounds(in: slot).last(where: { $0.ballot == ballot }) else {
        try open(round, in: slot)
        continue
      }
      try require(
        .oneValuePerBallot, that: same.proposal == proposal,
        otherwise: "one ballot proposed two values for one slot",
        detail: "\(round.words(in: slot)), where \(same.proposer) proposed \(same.value)"
      )
    }
  }

  private mutating func open(_ round: Round, in slot: Int) throws(InvariantViolation) {
    let quorum = promisers[round.ballot] ?? NodeSet()
    let (others, needed) = (members.count - quorum.count, acceptQuorum)
    let rival = rounds(in: slot).first {
      $0.ballot < round.ballot && $0.proposal != round.proposal && canBeChosen($0)
    }
    if rounds(in: slot).contains(where: { $0.ballot < round.ballot }) { counts[.safeValue] += 1 }
    if let rival {
      let fate = rival.voters.count >= acceptQuorum ? "has chosen" : "can still choose"
      throw PaxosRule.safeValue.broken(
        "a leader proposed another value than a lower ballot \(fate)",
        detail:
          "\(round.words(in: slot)), where ballot \(rival.ballot) \(fate) \(rival.value)")
    }
    try require(
      .preparedBallot, that: others < needed,
      otherwise: "a leader proposed without a quorum of promises",
      detail: """
        \(round.words(in: slot)) with the promises of \(quorum.inWords) alone, while the other \
        \(others) servers can form a phase 2 quorum of \(needed)
        """)
    while slots.count < slot { slots.append([]) }
    slots[slot - 1].append(round)
  }

  /// Whether enough acceptors have voted in a round, or are still free to.
  private func canBeChosen(_ round: Round) -> Bool {
    let possible = members.nodes.count {
      round.voters.contains($0) || acceptors[$0].answered <= round.ballot
    }
    return possible >= acceptQuorum
  }

  /// A leader must go by its own ballot, because its followers execute their votes in that ballot.
  mutating func judgeChoice(of proposal: Proposal, in slot: Int, by node: NodeID, asLeader: Bool)
    throws(InvariantViolation)
  {
    let own = latestBallots[node]
    let isChosen = rounds(in: slot).contains {
      $0.voters.count >= acceptQuorum && $0.proposal == proposal
        && (!asLeader || $0.ballot == own)
    }
    try require(
      .chosenByQuorum, that: isChosen, otherwise: "a replica executed a value without a quorum",
      detail: """
        \(node) executes \(proposal.words) in slot \(Subject.slot(slot)) without a quorum\
        \(asLeader ? " in its ballot \(own)" : "")
        """)
  }
}
