import Determinism
import Exploration
import OrreryCapture
import ProtocolKit
import Simulation

/// A fault whose effect a failure has met.
struct Suspect {
  let impact: Impact
  /// Why, as a clause.
  let reason: String
  /// Whether it is linked by a request, a connection, a process or a file, and not only by its time.
  var isDirect: Bool = true
}

extension ServerStory {
  /// Each once, the likeliest first.
  var rankedSuspects: [Suspect] {
    let isAboutTime: Bool = calls.contains { ["fire", "lead"].contains($0.function) }
    let ofDatum: [Suspect] = run.isAboutDuplicate ? ofOperations + ofTrail : ofTrail
    let ordered: [Suspect] =
      failure.isSilence
      ? (isAboutTime ? ofClocks : []) + ofStalls + ofSetbacks + byTime + ofDatum
      : ofDatum + ofClue + (trail?.datum.call.hasSucceeded == true ? [] : ofOperations) + ofFiles
        + ofRepeatedWrite
        + ofSetbacks + byTime
    var known: Set<Int> = []
    return
      (ordered + ofClocks.map { Suspect(impact: $0.impact, reason: $0.reason, isDirect: false) })
      .filter { known.insert($0.impact.entry).inserted }
  }

  /// The earlier faults that were still in effect when one struck, or had moved a datum's server since it got that.
  func companions(of deciding: Impact) -> [Suspect] {
    let nodes: [Int] = deciding.nodes + failure.nodes + [trail?.server].compactMap(\.self)
    return earlier.reversed().filter { $0.moment < deciding.moment && !$0.isOfClock }.compactMap {
      other in
      if other.kind == .nameMove, let trail, trail.service.lowerBound < other.moment {
        return Suspect(
          impact: other, reason: "it came after \(NodeID(trail.server)) took \(trail.datum.name)")
      }
      let isInEffect: Bool =
        deciding.moment.instant <= other.period.upperBound + .milliseconds(1)
        && nodes.contains { other.meets($0, in: run) }
      return isInEffect ? Suspect(impact: other, reason: "it was in effect then") : nil
    }
  }

  /// What struck before the violation showed.
  var earlier: [Impact] { impacts.filter { $0.hasStruck && $0.moment <= end } }

  private func culprits(of setbacks: [Setback], because reason: String) -> [Suspect] {
    let earlier: [Impact] = earlier
    return setbacks.compactMap { $0.culprit(among: earlier) }.map {
      Suspect(impact: $0, reason: reason)
    }
  }

  private func culprits(of messages: [CapturedMessage], because reason: String) -> [Suspect] {
    culprits(of: messages.compactMap { Setback($0, in: run) }, because: reason)
  }

  private var ofStalls: [Suspect] {
    failure.waits.flatMap { survey, stalls in
      stalls.compactMap { stall -> Suspect? in
        let drop: Impact? = earlier.last { $0.hit(on: stall.flow.number) != nil }
        return (stall.setback?.culprit(among: earlier) ?? drop).map {
          Suspect(
            impact: $0, reason: "\(NodeID(survey.node)) still has the connection that it struck")
        }
      }
    }
  }

  private var ofOperations: [Suspect] {
    culprits(
      of: calls.flatMap(run.traffic),
      because: "it struck a request of an operation that shows the violation")
  }

  private var ofRepeatedWrite: [Suspect] {
    guard let found = RepeatedWrite.all(in: self).first else { return [] }
    return culprits(
      of: found.work.filter { $0.sent < found.write.sent } + found.tries.dropLast(),
      because: "it struck a request whose retry repeated a write")
  }

  private var ofClue: [Suspect] {
    guard let clue else { return [] }
    let last: CapturedMessage? = clue.requests.last
    let servers: [Int] = clue.requests.map(\.recipient)
    // These may have undone what the requests did.
    let later: [Impact] = earlier.filter { impact in
      last?.sent ?? end < impact.moment
        && (impact.stops && impact.nodes.contains(where: servers.contains)
          || [.cut, .nameMove].contains(impact.kind))
    }
    let direct: [Suspect] = culprits(
      of: clue.requests, because: "it struck a request about \(clue.name)")
    return direct
      + later.prefix(direct.isEmpty ? 2 : 0).map {
        Suspect(
          impact: $0, reason: "it is the first that could undo the requests about \(clue.name)")
      }
  }

  /// What broke a datum's way: a lost write, a message that was not read, or the end of a process that had it.
  private var ofTrail: [Suspect] {
    guard let trail else { return [] }
    let name: String = trail.datum.name
    let losses: [Suspect] = trail.writes.compactMap { node, write, _ in
      guard case .lost(let moment) = write.fate else { return nil }
      return earlier.last {
        $0.nodes.contains(node) && [.powerLoss, .syncError, .aimedCrash].contains($0.kind)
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
      (trail.messages.map(\.sent) + signs.filter { $0 < end }.prefix(2))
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

  /// What has damaged the files of a server that then failed, or made it read them again.
  private var ofFiles: [Suspect] {
    guard calls.isEmpty, let node = failure.nodes.first, run.isServer(node) else { return [] }
    let own: [Impact] = earlier.filter { $0.nodes.contains(node) }
    let losses: [Int] = run.capture.disk(of: node).powerLosses.filter { !$0.items.isEmpty }.map(
      \.moment.event)
    let loss: Moment? = lostWrite?.loss
    let taker: Impact? = own.last {
      [.powerLoss, .syncError].contains($0.kind) && $0.moment.instant <= loss?.instant ?? .start
    }
    let damage: Impact? =
      taker
      ?? own.last {
        losses.contains($0.moment.event)
          || [.fullDisk, .syncError, .bitRot, .wipe].contains($0.kind)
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

  /// A silence begins with its first failed request; any other failure follows the last.
  private var ofSetbacks: [Suspect] {
    let which: String =
      failure.isSilence
      ? "first request that failed after the last success" : "last request that failed"
    let setbacks: [Setback] = failure.isSilence ? failure.setbacks : failure.setbacks.reversed()
    let all: [Suspect] = culprits(of: Array(setbacks.prefix(32)), because: "it struck the \(which)")
    // Once the failure is traced to some requests, another that failed later is near it only in time.
    let isLink: Bool = failure.isSilence || trail == nil && (ofClue + ofRepeatedWrite).isEmpty
    return all.enumerated().map {
      Suspect(impact: $1.impact, reason: $1.reason, isDirect: $0 == 0 && isLink)
    }
  }

  /// A step lasts, however long ago it was.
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
      (failure.isSilence ? within : within.reversed()) + elsewhere.reversed() + met.reversed()
    return order.map {
      Suspect(
        impact: $0, reason: "it struck closest to the failure, though nothing else links the two",
        isDirect: false)
    }
  }
}
