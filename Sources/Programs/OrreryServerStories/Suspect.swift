import Reporting
import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// A fault that may have caused the failure, with the reason to think so.
struct Suspect {
  let impact: Impact
  /// Why the fault is suspected, as a clause.
  let reason: String
  /// Whether a request, a connection, a process or a file links the fault to the failure, and not only its timing.
  var isDirect: Bool = true
  /// Whether reruns have shown that the violation needs the fault.
  var isNeeded: Bool = false
}

/// Which faults are suspected, by the links that the recorded traffic and writes show between them and the failure.
extension ServerStory {
  /// A fault that ended at most this long before another began counts as still in effect then, since fault schedules
  /// often start one fault just as another ends.
  private static let handoverTolerance: Nanoseconds = .milliseconds(1)
  /// How many faults are suspected only because they could have undone requests about what a failed assertion names.
  private static let mostUndoers: Int = 2
  /// How many of the first non-read operations that show the violation, such as a job's submission and start, count as
  /// evidence that the lost value still existed when they began.
  private static let firstSigns: Int = 2

  /// All suspected faults, each once and the likeliest first.
  var rankedSuspects: [Suspect] {
    let isAboutTime: Bool = calls.contains { ["fire", "lead"].contains($0.function) }
    let ofDatum: [Suspect] = run.isAboutDuplicate ? ofOperations + ofTrail : ofTrail
    let ordered: [Suspect] =
      failure.isLiveness
      ? (isAboutTime ? ofClocks : []) + ofStuckConnections + ofServersBehind + ofFailedExchanges
        + byTime + ofDatum
      : (trail == nil ? ofLateRequests + ofDatum : ofDatum + ofLateRequests) + ofConsumer + ofClue
        + (trail?.datum.call.hasSucceeded == true ? [] : ofOperations) + ofFiles
        + ofRepeatedWrite + ofServersBehind + ofApplicationsInTest
        + ofFailedExchanges + byTime
    var known: Set<Int> = []
    return
      (ordered + ofClocks.map { Suspect(impact: $0.impact, reason: $0.reason, isDirect: false) })
      .filter { known.insert($0.impact.entry).inserted }
  }

  /// The earlier faults that may have helped `deciding`, the fault that is blamed, to cause the failure.
  ///
  /// They were still in effect when it struck, or had pointed a host name elsewhere after a server received the value
  /// that the violation is about.
  func companions(of deciding: Impact) -> [Suspect] {
    let nodes: [Int] = deciding.nodes + failure.nodes + [trail?.server].compactMap(\.self)
    return earlier.reversed().filter { $0.moment < deciding.moment && !$0.isOfClock }.compactMap {
      other in
      if other.kind == .nameMove, let trail, trail.service.lowerBound < other.moment {
        return Suspect(
          impact: other, reason: "it came after \(NodeID(trail.server)) took \(trail.datum.name)")
      }
      let isInEffect: Bool =
        deciding.moment.instant <= other.period.upperBound + Self.handoverTolerance
        && nodes.contains { other.meets($0, in: run) }
      return isInEffect ? Suspect(impact: other, reason: "it was in effect then") : nil
    }
  }

  /// The faults that had an effect before the violation showed.
  var earlier: [Impact] { impacts.filter { $0.hasStruck && $0.moment <= end } }

  /// The likely cause of each given failed request or connection, as a suspect with the given reason.
  private func culprits(of failedExchanges: [FailedExchange], because reason: String) -> [Suspect] {
    let earlier: [Impact] = earlier
    return failedExchanges.compactMap { $0.culprit(among: earlier) }.map {
      Suspect(impact: $0, reason: reason)
    }
  }

  /// The likely cause of each given message's failure, as a suspect with the given reason; sound messages yield none.
  private func culprits(of messages: [CapturedMessage], because reason: String) -> [Suspect] {
    culprits(of: messages.compactMap { FailedExchange($0, in: run) }, because: reason)
  }

  /// The faults that struck the connections on which a failing node is stuck.
  private var ofStuckConnections: [Suspect] {
    failure.waits.flatMap { survey, stuckConnections in
      stuckConnections.compactMap { stuck -> Suspect? in
        let drop: Impact? = earlier.last { $0.hit(on: stuck.flow.number) != nil }
        return (stuck.failedExchange?.culprit(among: earlier) ?? drop).map {
          Suspect(
            impact: $0, reason: "\(NodeID(survey.node)) still has the connection that it struck")
        }
      }
    }
  }

  /// The faults that struck the connections and names of the servers which have failed the clients.
  ///
  /// A move of a name comes first, since it goes on having its effect after the heal.
  private var ofServersBehind: [Suspect] {
    let moves: [Suspect] = earlier.reversed().filter { $0.kind == .nameMove }.compactMap { move in
      guard let target = move.nodes.first else { return nil }
      let last: [CapturedMessage] = failure.serversBehind.compactMap { node in
        run.requests[node].last { run.role(of: $0.recipient) == run.role(of: target) }
      }
      return last.first {
        $0.recipient != target && move.moment < $0.sent
          && run.capture.flows[$0.flow].history.opened < move.moment
      }
      .map {
        Suspect(
          impact: move,
          reason:
            "\(NodeID($0.sender)) goes on using the connection to \(NodeID($0.recipient)) that it had before"
        )
      }
    }
    return moves.prefix(1)
      + culprits(
        of: Array(failure.exchangesBehind.prefix(1)),
        because: "it struck a request of the server that the clients call")
  }

  /// The faults that struck a request of any application while the failed test ran, the last first.
  private var ofApplicationsInTest: [Suspect] {
    guard failure.test?.span != nil else { return [] }
    let all: [FailedExchange] = run.applications.flatMap {
      FailedExchange.all(of: $0, in: run, within: failure.period)
    }
    return culprits(
      of: all.sorted { $0.moment < $1.moment }.suffix(Self.mostTracedExchanges).reversed(),
      because: "it struck a request of the application while the test ran")
  }

  /// The faults that struck a request of the operations that show the violation.
  private var ofOperations: [Suspect] {
    culprits(
      of: calls.flatMap(run.traffic),
      because: "it struck a request of an operation that shows the violation")
  }

  /// The faults that delayed a request until later ones of its client had overtaken it.
  private var ofLateRequests: [Suspect] {
    culprits(
      of: lateRequests.prefix(1).map(\.request),
      because: "it delayed a request until its client had given up and sent others")
  }

  /// The first fault that struck a consumer after it had fetched the record which a failed assertion names.
  private var ofConsumer: [Suspect] {
    guard let record = consumedRecord, record.effectiveWrites.count != 1 else { return [] }
    return earlier.filter(strikesConsumer).prefix(1).map {
      Suspect(impact: $0, reason: "it struck the consumer that had fetched \(record.name)")
    }
  }

  /// The faults that made a test retry a request, which its server then carried out twice.
  private var ofRepeatedWrite: [Suspect] {
    guard let found = RepeatedWrite.all(in: self).first else { return [] }
    return culprits(
      of: found.work.filter { $0.sent < found.write.sent } + found.tries.dropLast(),
      because: "it struck a request whose retry repeated a write")
  }

  /// The faults that struck the requests about what a failed assertion names, or else could have undone their effect.
  private var ofClue: [Suspect] {
    guard let clue else { return [] }
    let last: CapturedMessage? = clue.requests.last
    let servers: [Int] = clue.requests.map(\.recipient)
    // These may have undone what the requests did.
    let later: [Impact] = earlier.filter { impact in
      last?.sent ?? end < impact.moment
        && (impact.stops && impact.nodes.contains(where: servers.contains)
          || impact.kind.layer == .links || impact.kind == .nameMove)
    }
    let direct: [Suspect] = culprits(
      of: clue.requests, because: "it struck a request about \(clue.name)")
    return direct
      + later.prefix(direct.isEmpty ? Self.mostUndoers : 0).map {
        Suspect(impact: $0, reason: "it came later, and could undo the requests about \(clue.name)")
      }
  }

  /// The faults that may have lost the value which the violation is about, by undoing a write, blocking a message, or
  /// ending a process that had the value.
  private var ofTrail: [Suspect] {
    guard let trail else { return [] }
    let name: String = trail.datum.name
    let losses: [Suspect] = trail.writes.compactMap { node, write, _ in
      guard case .lost(let moment) = write.fate else { return nil }
      return earlier.last {
        $0.nodes.contains(node) && $0.undoesWrites
          && $0.moment.instant <= moment.instant
      }.map {
        Suspect(
          impact: $0, reason: "it took an unsynced write that followed the request of \(name)")
      }
    }
    let unread: [CapturedMessage] = trail.messages.reversed().filter {
      $0.received == nil || !trail.isByTime.network && $0.isRequest && $0.reply?.received == nil
    }
    // The read that misses it is no sign of it.
    let signs: [Moment] = calls.filter { $0.function != "read" }.map(\.begins)
    let lastSign: Instant =
      (trail.messages.map(\.sent) + signs.filter { $0 < end }.prefix(Self.firstSigns))
      .map(\.instant).reduce(trail.service.lowerBound.instant, max)
    let holders: [(node: Int, since: Instant)] =
      trail.holders.filter { $0.key != trail.server }.map { ($0.key, $0.value.instant) }
      + calls.filter { $0.function == "start" }.map { ($0.node, $0.begins.instant) }
      + [(trail.server, trail.service.lowerBound.instant)]
    let ends: [Suspect] = holders.compactMap { node, since in
      let stops: [Impact] = earlier.filter {
        $0.stops && $0.nodes.contains(node) && since <= $0.period.upperBound
      }
      return (stops.last { $0.moment.instant <= lastSign } ?? stops.first).map {
        Suspect(impact: $0, reason: "it ended a process of \(NodeID(node)), which had \(name)")
      }
    }
    let direct: [Suspect] = losses + culprits(of: unread, because: "it kept \(name) from its way")
    return direct
      + ends.enumerated().map {
        Suspect(impact: $1.impact, reason: $1.reason, isDirect: direct.isEmpty && $0 == 0)
      }
  }

  /// The faults that damaged the files of a server which then failed, or that made it read those files again.
  private var ofFiles: [Suspect] {
    guard calls.isEmpty, let node = failure.nodes.first, run.isServer(node) else { return [] }
    let own: [Impact] = earlier.filter { $0.nodes.contains(node) }
    let losses: [Int] = run.capture.disk(of: node).powerLosses.filter { !$0.items.isEmpty }.map(
      \.moment.event)
    let loss: Moment? = lostWrite?.loss
    let taker: Impact? = own.last {
      $0.undoesWrites && $0.moment.instant <= loss?.instant ?? .start
    }
    let damage: Impact? =
      taker
      ?? own.last {
        losses.contains($0.moment.event) || $0.kind.has(.damagesFiles)
      }
    let isRecovery: Bool = run.record.outcome.finding?.property == "server-recovers"
    let restart: Impact? = isRecovery ? own.last(where: \.stops) : nil
    let latest: Impact? = earlier.last { $0.meets(node, in: run) }
    return [
      restart.map { Suspect(impact: $0, reason: "\(NodeID(node)) failed at the restart after it") },
      (isRecovery || damage?.entry == latest?.entry ? damage : nil).map {
        Suspect(
          impact: $0,
          reason: taker == nil
            ? "it is the last that damaged a file of \(NodeID(node))"
            : "it damaged a file that the error names")
      },
    ].compactMap(\.self)
  }

  /// The faults behind the failing nodes' failed requests.
  ///
  /// A liveness failure begins with its first failed request, so that one ranks first. For any other failure the last
  /// failed request ranks first.
  private var ofFailedExchanges: [Suspect] {
    let which: String =
      failure.isLiveness
      ? "first request that failed after the last success" : "last request that failed"
    let failedExchanges: [FailedExchange] =
      failure.isLiveness ? failure.failedExchanges : failure.failedExchanges.reversed()
    let others: [FailedExchange] = Array(
      failedExchanges.prefix(Self.mostTracedExchanges).dropFirst())
    let all: [Suspect] =
      culprits(of: Array(failedExchanges.prefix(1)), because: "it struck the \(which)")
      + culprits(of: others, because: "it struck a request that failed")
    // Once the failure is traced to some requests, another that failed later is near it only in time.
    let isLink: Bool =
      failure.isLiveness || trail == nil && (ofClue + ofConsumer + ofRepeatedWrite).isEmpty
    return all.enumerated().map {
      Suspect(impact: $1.impact, reason: $1.reason, isDirect: $0 == 0 && isLink)
    }
  }

  /// The faults that changed the clock of a failing node.
  ///
  /// Old ones count too, since a stepped clock stays wrong.
  private var ofClocks: [Suspect] {
    let steps: [Impact] = earlier.filter {
      $0.isOfClock && $0.nodes.contains(where: failure.nodes.contains)
    }
    let (within, before) = (
      steps.filter { $0.period.overlaps(failure.period) },
      steps.filter { $0.period.upperBound < failure.period.lowerBound }
    )
    return (within + before.reversed()).enumerated().map {
      Suspect(
        impact: $1, reason: "it changed the clock of the failing node",
        isDirect: $0 == 0 && !within.isEmpty)
    }
  }

  /// The faults that only their timing links to the failure; those that affected a failing node meanwhile come first.
  private var byTime: [Suspect] {
    let period: ClosedRange<Instant> = failure.period
    let met: [Impact] = earlier.filter { impact in
      impact.period.lowerBound <= period.upperBound
        && (failure.nodes + (trail.map { [$0.server] } ?? [])).contains {
          impact.meets($0, in: run)
        }
    }
    let within: [Impact] = met.filter { $0.period.overlaps(period) }
    let elsewhere: [Impact] = earlier.filter { $0.period.overlaps(period) }
    let order: [Impact] =
      (failure.isLiveness ? within : within.reversed()) + elsewhere.reversed() + met.reversed()
    return order.map {
      Suspect(
        impact: $0, reason: "it struck closest to the failure, though nothing else links the two",
        isDirect: false)
    }
  }
}
