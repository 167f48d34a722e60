import OrreryBase
import Simulation
import OrreryTCP
import Determinism
import ProtocolKit
import Supervisor
import Text

/// Checks the invariants of all roles against the lines that their servers write during one run.
final class InvariantWatch {
  private typealias Statement = InvariantLedger.Statement

  /// How many characters of a line a finding quotes.
  private static let longestQuote: Int = 200

  private unowned let cluster: Cluster
  private let ledgers: [InvariantLedger]
  /// The rules for the roles' `leader` lines, as long as the time without faults has not refuted them.
  private var leaderLedgers: [InvariantLedger] = []
  /// For each server, its life and its disk errors at its last step.
  private var histories: [(life: UInt64, diskErrors: Int)]
  let probes: InvariantProbes

  init(in cluster: Cluster) {
    self.cluster = cluster
    let programs: [ServerProgram] = cluster.options.programs
    ledgers = programs.enumerated().flatMap { role, program in
      program.invariants.all.map { InvariantLedger(of: $0, role: role) }
    }
    for (role, program) in programs.enumerated()
    where program.leaderLine != nil && program.invariants.allowsLeaderRule {
      leaderLedgers.append(InvariantLedger(of: LeaderTerm.invariant, role: role))
    }
    histories = cluster.servers.map { _ in (0, 0) }
    probes = InvariantProbes(in: cluster)
    for ledger in ledgers {
      for pattern in ledger.invariant.patterns { cluster.reach.expect(Self.reachName(of: pattern)) }
    }
  }

  private static func reachName(of pattern: LinePattern) -> String {
    "the pattern \"\(pattern.text)\""
  }

  /// Takes in a step of a server; returns when that has to run again for the sake of a command.
  ///
  /// Of a command's output, only the lines that a pattern matches stay in the log.
  func follow(_ step: HostStep, lines: inout [String], of node: HostedNode, at now: Int64) -> Int64?
  {
    let own: [InvariantLedger] = ledgers.filter { $0.role == node.role }
    guard !own.isEmpty || leaderLedgers.contains(where: { $0.role == node.role }) else {
      return nil
    }
    let logged: [String] = Self.ownLines(among: lines, in: step.program)
    for line in logged where node.program.leaderLine.map(line.has) == true {
      read(leaderLine: line, of: node, at: now)
    }
    guard !own.isEmpty else { return nil }
    // After a disk error a server may drop what it could not store, and go on.
    let history: (UInt64, Int) = (node.lives, node.diskErrorCount)
    let isDisturbed: Bool = exchange(&histories[node.id.denseIndex], with: history) != history
    if isDisturbed { for ledger in own { ledger.forgetTentative(of: node.id) } }
    let (output, wake) = probes.follow(step.program, of: node, at: now)
    let ofLog: [InvariantLedger] = own.filter { $0.invariant.command == nil }
    for line in logged { _ = read(line, in: step.program, by: ofLog, of: node, at: now) }
    for (command, line, isWhole) in output {
      let readers: [InvariantLedger] = own.filter { isWhole && $0.invariant.command == command }
      guard !read(line, in: step.program, by: readers, of: node, at: now) else { continue }
      if let place = lines.firstIndex(of: line) { lines.remove(at: place) }
    }
    let hasSent: Bool = step.segments.contains { !$0.payload.isEmpty && $0.recipient != node.id }
    let isAtRest: Bool = step.program.isIdle && step.sync == nil && !node.reassessment.isSyncing
    for ledger in own {
      if step.disk.hasFailedCall { ledger.forgetTentative(of: node.id) }
      if hasSent { ledger.noteSending(by: node.id) }
      if isAtRest { ledger.confirm(node.id) }
    }
    return wake
  }

  /// The lines that the server itself has written, without the last one before its end, which may be cut off.
  private static func ownLines(among lines: [String], in step: ProgramStep) -> [String] {
    var own: [String] = lines
    for case (_, .wrote(let line)) in step.commandEvents {
      if let place = own.firstIndex(of: line) { own.remove(at: place) }
    }
    return step.failure == nil ? own : own.dropLast()
  }

  /// Checks a line against some invariants; returns whether one of their patterns matches it.
  private func read(
    _ line: String, in step: ProgramStep, by ledgers: [InvariantLedger], of node: HostedNode,
    at now: Int64
  ) -> Bool {
    // A part of a secret could not be recognised, so quotes are cut from the masked line, which has the same length.
    let (bytes, masked): ([UInt8], [UInt8]) = (Array(step.unmasked(line).utf8), Array(line.utf8))
    var isMatched: Bool = false
    for ledger in ledgers {
      for pattern in ledger.invariant.patterns {
        guard let match = pattern.match(in: bytes) else { continue }
        let word = { (name: String) -> String in
          pattern.names.firstIndex(of: name).map { match.captures[$0] } ?? node.host.name
        }
        cluster.reach.count(Self.reachName(of: pattern))
        let statement: Statement = statement(
          word(ledger.invariant.value),
          quoting: String(decoding: masked[match.range.clamped(to: masked.indices)], as: UTF8.self),
          of: node, at: now)
        check(statement, for: ledger.invariant.key.map(word), in: ledger)
        isMatched = true
        break
      }
    }
    return isMatched
  }

  /// Without faults, a role must log its `leader` line exactly once, and with a term.
  ///
  /// More lines may come from several replica groups in one role, whose terms have nothing to do with each other.
  private func read(leaderLine line: String, of node: HostedNode, at now: Int64) {
    guard let ledger = leaderLedgers.first(where: { $0.role == node.role }) else { return }
    let (found, isCalm): (LeaderTerm?, Bool) = (
      LeaderTerm(in: line), cluster.aftermath.firstFault == nil
    )
    guard isCalm == (ledger.count == 0), found != nil || !isCalm else {
      return leaderLedgers.removeAll { $0 === ledger }
    }
    guard let found, let text = node.program.leaderLine.flatMap({ line.firstRange(of: $0) }) else {
      return
    }
    let quote: Substring = line[
      min(text.lowerBound, found.span.lowerBound)..<max(text.upperBound, found.span.upperBound)]
    check(
      statement(node.host.name, quoting: String(quote), of: node, at: now), for: found.key,
      in: ledger)
  }

  private func statement(_ value: String, quoting text: String, of node: HostedNode, at now: Int64)
    -> Statement
  {
    let quote: String = text.clipped(to: Self.longestQuote)
    return Statement(node: node.id, value: value, text: quote, time: now, life: node.lives)
  }

  private func check(_ statement: Statement, for key: [String], in ledger: InvariantLedger) {
    guard let earlier = ledger.add(statement, for: key), cluster.verdicts.failure == nil else {
      return
    }
    let invariant: RoleInvariant = ledger.invariant
    // A server that has lost its disk has lost its promises, which the others have relied on.
    let suspects: [HostedNode] =
      invariant.isPerNode
      ? [cluster[statement.node]] : cluster.servers.filter { $0.role == ledger.role }
    if let damaged = suspects.first(where: { $0.damage != nil }), let damage = damaged.damage {
      return cluster.verdicts.leaveUndecided(
        invariant.name, because: "it did not hold after \(damage) at \(damaged.id)")
    }
    let role: String = cluster.options.cluster.roles[ledger.role].name
    var subject: FindingSubject = FindingSubject(
      node: statement.node, role: role,
      clauses: [
        words(for: statement, after: earlier, under: invariant),
        "the invariant says that \(invariant.demand)",
      ])
    subject.statements = [earlier, statement].map {
      FindingSubject.Statement(by: $0.node, text: $0.text, nanoseconds: time(of: $0))
    }
    let symptom: String =
      invariant.isMonotonic
      ? "let \(invariant.value) decrease" : "contradicted an earlier line"
    subject.symptom = symptom
    cluster.verdicts.record(
      InvariantViolation(
        of: Rule(invariant.name, invariant.demand, because: "The scenario demands it."),
        kind: subject.kind(of: symptom), subject: subject))
  }

  /// When a statement was made, since time zero; nil if during the boot.
  private func time(of statement: Statement) -> Int64? {
    let time: Int64 = cluster.localTime(statement.time).nanoseconds
    return cluster.isBooting || time <= 0 ? nil : time
  }

  private func words(
    for statement: Statement, after earlier: Statement, under invariant: RoleInvariant
  ) -> String {
    let verb: String = invariant.command == nil ? "logged" : "reported"
    let isSameNode: Bool = earlier.node == statement.node
    let when: String =
      time(of: earlier).map { "at \(Instant.start + Nanoseconds($0))" } ?? "during the boot"
    return
      "\(statement.node) \(verb) \"\(statement.text)\", although \(isSameNode ? "it" : "\(earlier.node)") had \(verb) "
      + "\"\(earlier.text)\" \(when)"
      + (isSameNode && earlier.life != statement.life ? ", before it restarted" : "")
  }

  /// How often each invariant was checked; a campaign must have checked each one that the scenario lists.
  var claims: [Caveats.Claim] {
    let all: [InvariantLedger] = ledgers + leaderLedgers.filter { $0.count > 0 }
    return all.map(\.invariant.name).withoutRepeats.flatMap { name -> [Caveats.Claim] in
      let alike: [InvariantLedger] = all.filter { $0.invariant.name == name }
      // One role's evidence says nothing about another role.
      let counts: [Int] = alike.map {
        $0.evidence(amongServers: cluster.options.cluster.roles[$0.role].nodes.count)
      }
      let count: Int = counts.contains(0) ? 0 : counts.reduce(0, +)
      let isListed: Bool = alike.contains { !$0.invariant.patterns.isEmpty }
      return [Caveats.Claim(name, kind: isListed ? .owed(count) : .held(count))]
        + alike.compactMap(\.doubt).prefix(1).map { Caveats.Claim(name, kind: .undecided($0)) }
    }
  }
}
