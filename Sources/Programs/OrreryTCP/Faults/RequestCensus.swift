import Determinism
import OrreryCapture

/// The kinds of request that a server has answered, among which a lost reply or a late request chooses.
///
/// A pick gives each family of requests a rank, and each kind within its family; the more a repetition may harm,
/// the better the rank is likely to be. A reply is lost once no better kind is expected. So how often a kind occurs
/// does not matter, and one that has never been seen has its chance too.
struct RequestCensus {
  /// What the server did between a request and its reply, besides computing.
  enum Effect: UInt64 {
    case none, write, call, sync
  }

  /// Requests with the same first words, from one peer to one port, with the same effect and a similar reply.
  struct Kind {
    fileprivate let family: UInt64
    fileprivate let identity: UInt64
    fileprivate let peer: Int?
    fileprivate let port: UInt16
    fileprivate let first: Int64
    fileprivate var last: Int64
    fileprivate var count: UInt64 = 1
    fileprivate var weight: UInt64 = 1
    /// The digest of the last request and reply, and the start of that request.
    fileprivate var content: UInt64 = 0
    fileprivate var sample: LiveRequest = LiveRequest([])

    /// Whether it is a handshake, a heartbeat, a poll or a plain read.
    var isDull: Bool { weight <= 4 }

    fileprivate func isExpected(at now: Int64) -> Bool {
      now - last <= max(3 * (last - first) / Int64(max(1, count - 1)), 1_000_000_000)
    }
  }

  private static let mostKinds: Int = 128
  /// Redis says in so many bytes that there is nothing to take.
  private static let emptyReply: Int = 5

  private var kinds: [Kind] = []

  /// Counts an exchange, and returns its kind.
  mutating func add(
    _ exchange: Dialogue.Exchange, with effect: Effect, from peer: Int?, to port: UInt16,
    at now: Int64
  ) -> Kind {
    let summary: RequestSummary = exchange.request.summary
    let isEmptyPoll: Bool =
      summary.meaning.effect == .takes && exchange.reply.count <= Self.emptyReply
    let purpose: RequestEffect = isEmptyPoll ? .upkeep : summary.meaning.effect
    var digest: Digest = Digest(resuming: UInt64(port))
    digest.absorb(summary.family)
    let shared: UInt64 = digest.value
    digest.absorb(summary.detail)
    digest.absorb(UInt64(peer ?? 0), effect.rawValue)
    digest.absorb(UInt64(RequestSummary.sizeClass(of: exchange.reply.count) / 4))
    let place: Int =
      kinds.firstIndex { $0.identity == digest.value }
      ?? insert(
        Kind(
          family: shared, identity: digest.value, peer: peer, port: port, first: now, last: now,
          count: 0))
    let sample: LiveRequest = exchange.request.prefix(512)
    let content: UInt64 = Digest(of: sample.bytes + exchange.reply).value
    let isRepeated: Bool = kinds[place].content == content
    kinds[place].weight = Self.weight(of: purpose, with: effect, isRepeated: isRepeated)
    kinds[place].last = now
    kinds[place].content = content
    kinds[place].sample = sample
    kinds[place].count += 1
    return kinds[place]
  }

  /// A full list forgets the oldest kind, and first those that were seen only once.
  private mutating func insert(_ kind: Kind) -> Int {
    let worth = { [kinds] (place: Int) -> (UInt64, Int64) in
      (min(kinds[place].count, 2), kinds[place].last)
    }
    guard kinds.count == Self.mostKinds,
      let place = kinds.indices.min(by: { worth($0) < worth($1) })
    else {
      kinds.append(kind)
      return kinds.count - 1
    }
    kinds[place] = kind
    return place
  }

  /// A request that gets the same reply again and again is probably a poll, unless it has a lasting effect.
  private static func weight(of purpose: RequestEffect, with effect: Effect, isRepeated: Bool)
    -> UInt64
  {
    let isLasting: Bool = effect == .call || effect == .sync
    let base: UInt64
    switch purpose {
    case .upkeep: return 1
    case .reads: base = isLasting ? 8 : 2
    case .subscribes, .unknown, .overwrites: base = 16
    case .commits, .writesOnce, .mayAccumulate, .takes, .accumulates: base = 64
    }
    guard !isLasting else { return 4 * base }
    return max(1, (effect == .write ? 2 : 1) * base / (isRepeated ? 8 : 1))
  }

  /// Whether a fault covers no kind that is worth waiting for.
  func isAllDull(for fault: ConnectionFault) -> Bool {
    kinds.allSatisfy {
      $0.isDull || $0.count == 1 || !fault.covers(peer: $0.peer, ports: [$0.port])
    }
  }

  /// The kind that a fault takes a request for before its reply is known: the best ranked of its family and peer.
  func kind(
    ofUnanswered request: LiveRequest, from peer: Int?, to port: UInt16, for fault: ConnectionFault,
    at now: Int64
  ) -> Kind {
    var trial: RequestCensus = self
    let guess: Kind = trial.add(
      Dialogue.Exchange(request: request, reply: [], place: 0, time: now), with: .none, from: peer,
      to: port, at: now)
    return kinds.filter { $0.family == guess.family && $0.peer == peer && $0.isExpected(at: now) }
      .min {
        Self.rank(of: $0.identity, weighing: $0.weight, for: fault)
          < Self.rank(of: $1.identity, weighing: $1.weight, for: fault)
      } ?? guess
  }

  /// The lower the better.
  private static func rank(of identity: UInt64, weighing weight: UInt64, for fault: ConnectionFault)
    -> UInt64
  {
    let draw: Draw = Randomness(seed: fault.pick).draw(.nodeChoice, 1, identity)
    return (fault.pick == 0 ? 1 << 32 : draw.below(1 << 32)) / weight
  }

  /// Whether a fault would rather wait for another kind that it covers.
  func expectsBetter(than kind: Kind, for fault: ConnectionFault, at now: Int64) -> Bool {
    let rivals: [Kind] = kinds.filter { rival in
      rival.isExpected(at: now) && fault.covers(peer: rival.peer, ports: [rival.port])
        && fault.request.map(rival.sample.contains) ?? true
    }
    let rank = { (identity: UInt64, weight: UInt64) -> UInt64 in
      Self.rank(of: identity, weighing: weight, for: fault)
    }
    // A kind that was seen once may differ from its family by a mere value, which will not come again.
    let siblings: [Kind] = rivals.filter { $0.family == kind.family && $0.count > 1 }
    let own: UInt64 = rank(kind.identity, kind.weight)
    guard !siblings.contains(where: { rank($0.identity, $0.weight) < own }) else { return true }
    let shared: UInt64 = rank(kind.family, siblings.map(\.weight).reduce(kind.weight, max))
    return rivals.contains { $0.family != kind.family && rank($0.family, $0.weight) < shared }
  }
}
