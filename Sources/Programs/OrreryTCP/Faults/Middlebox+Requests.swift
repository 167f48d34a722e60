#if os(Linux)
import Determinism
import OrreryCapture
import OrreryLinux

/// A request that a middlebox keeps from its server, like a proxy that gives up on it but still forwards it.
struct HeldRequest {
  let connection: Connection
  let flow: Flow
  /// The index of its fault in the plan.
  let entry: Int
  /// What the story calls it.
  let words: String
  /// The next request of this family from the same node counts as its retry.
  let family: String
  /// How many further requests are to be answered after the retry.
  let overtakers: Int
  var bytes: [UInt8] = []
  /// When the client's end is reset; nil once it has been.
  var resetTime: Int64?
  /// When the server gets it at the latest.
  var releaseTime: Int64
  /// How many requests have been answered since it was held, beginning with its retry.
  var answerCount: Int = 0

  var deadline: Int64 { min(resetTime ?? .max, releaseTime) }
}

/// Delivering a request late.
extension Middlebox {
  /// How long a request waits for its retry, which may go to another server, and then for each further request.
  private static let holdingTimes: (retry: Int64, further: Int64) = (5_000_000_000, 1_000_000_000)
  /// How many requests may overtake a late one after its retry.
  ///
  /// A repetition does harm at once if it is not idempotent, and otherwise only after a later write or within a later
  /// transaction.
  private static let overtakerCounts: [Int] = [0, 1, 1, 2, 2, 3, 4, 6]

  /// Takes and releases requests before the programs can read them; returns whether it has released any.
  func holdRequests(of stack: NetworkStack) -> Bool {
    for place in orders.indices
    where orders[place].fault.kind == .lateRequest && !orders[place].hasStruck {
      chooseRequest(of: stack, for: place)
    }
    guard !heldRequests.isEmpty else { return false }
    for place in heldRequests.indices {
      heldRequests[place].bytes += heldRequests[place].connection.withdrawInput()
      guard let time = heldRequests[place].resetTime, time <= stack.now || endsDelays else {
        continue
      }
      heldRequests[place].resetTime = nil
      severances.append(
        Severance(
          of: heldRequests[place].connection, by: .reset, delay: .max - stack.now, at: stack.now))
    }
    let isOver = { [endsDelays] (held: HeldRequest) -> Bool in
      held.resetTime == nil
        && (endsDelays || held.releaseTime <= stack.now || held.connection.state == .closed)
    }
    let released: [HeldRequest] = heldRequests.filter(isOver)
    heldRequests.removeAll(where: isOver)
    for held in released { release(held, at: stack.now) }
    return !released.isEmpty
  }

  private func chooseRequest(of stack: NetworkStack, for place: Int) {
    let order: Order = orders[place]
    for connection in stack.connections
    where connection.dialogue.isServer && !connection.incoming.isEmpty && !connection.hasFin
      && connection.state == .established && passes(connection, of: stack)
      && !isOfTerminator(connection, in: stack) && isTarget(connection, of: order.fault)
    {
      // Without a text, the rest of a request cannot be told from a stream that gets no replies.
      guard order.fault.request != nil || !connection.dialogue.isWithinRequest,
        let request = connection.dialogue.request(completedBy: connection.incoming)
      else { continue }
      let kind: RequestCensus.Kind = census.kind(
        ofUnanswered: request, from: connection.remote.node, to: connection.local.port,
        for: order.fault, at: stack.now)
      if wants(request, of: kind, among: census, for: order, at: stack.now) {
        return hold(request, on: connection, for: place, at: stack.now)
      }
    }
  }

  /// The client has the time of `grace` to send the rest of its request.
  private func hold(
    _ request: LiveRequest, on connection: Connection, for place: Int, at now: Int64
  ) {
    let words: String =
      "\(request.shown(masking: secrets)) of \(name(of: connection.remote))"
    let choice: UInt64 = orders[place].nextDraw(at: now).below(UInt64(Self.overtakerCounts.count))
    heldRequests.append(
      HeldRequest(
        connection: connection, flow: Flow(of: connection), entry: orders[place].fault.entry,
        words: words,
        family: request.summary.family, overtakers: Self.overtakerCounts[Int(choice)],
        resetTime: now + Self.grace, releaseTime: now + Self.holdingTimes.retry))
    let text: String =
      "\(words) is held on its way to \(name(of: connection.local)):\(connection.local.port), and the "
      + "client's end of the connection is reset"
    noteStrike(of: place, text: text)
    orders[place].noteStrike(on: connection, text: text)
  }

  /// Counts a reply towards the release of the requests that are held from the same node.
  func noteAnswer(
    to request: LiveRequest, of kind: RequestCensus.Kind, on connection: Connection, at now: Int64
  ) {
    for (place, held) in heldRequests.enumerated()
    where held.resetTime == nil && held.connection !== connection
      && held.connection.remote.node == connection.remote.node
      && held.connection.local.port == connection.local.port
    {
      guard held.answerCount > 0 ? !kind.isDull : request.summary.family == held.family
      else { continue }
      heldRequests[place].answerCount += 1
      heldRequests[place].releaseTime =
        held.answerCount >= held.overtakers ? now : now + Self.holdingTimes.further
    }
  }

  private func release(_ held: HeldRequest, at now: Int64) {
    guard held.connection.state == .established, !held.connection.isOrphan else {
      return abandon(held, at: now)
    }
    held.connection.admit(held.bytes[...])
    endSeverance(of: held, at: now + Self.grace)
    let circumstances: String =
      switch held.answerCount {
      case 0: endsDelays ? " at the heal" : ""
      case 1: ", which has answered a later request of that kind"
      default: ", which has answered a later request of that kind, and \(held.answerCount - 1) more"
      }
    let text: String = "the held \(held.words) reaches \(name(of: held.connection.local))"
    strikes.append(NetworkStrike(kind: .sequel, entry: held.entry, text: text + circumstances))
  }

  /// Gives up a request whose server no longer has its connection.
  func abandon(_ held: HeldRequest, at now: Int64) {
    endSeverance(of: held, at: now)
    strikes.append(
      NetworkStrike(
        kind: .sequel, entry: held.entry, text: "the held \(held.words) is lost with its connection"
      ))
  }

  private func endSeverance(of held: HeldRequest, at time: Int64) {
    for place in severances.indices where severances[place].flow == held.flow {
      severances[place].resetOwnEnd(at: time)
    }
  }
}
#endif
