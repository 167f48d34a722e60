import Determinism
package import Exploration
import Histories
import ProtocolKit
import Simulation

/// How likely a violation was at each moment of its run: what it turned on, and when it was inevitable.
///
/// From each of some events on, futures of the run are tried in which all chance is drawn anew; then
/// the same ones in which that event does not happen.
package struct TurningPoints: Encodable, Hashable, Sendable {
  /// An event of the run, and how many futures show the violation from there on.
  package struct Moment: Encodable, Hashable, Sendable {
    /// What can be missing from a run.
    package enum Kind: String, Encodable, Hashable, Sendable {
      /// A client asks for something; without it, it never asks again.
      case operation
      /// A message arrives; without it, it is lost.
      case message
      /// A timer fires; without it, it never does.
      case timer
      /// A fault begins.
      case fault
      /// Anything else, which cannot be missing.
      case other
    }

    /// What kind of event it is.
    package let kind: Kind
    /// When it happened, in nanoseconds.
    package let ns: UInt64
    /// The number of the event.
    package let event: UInt64
    /// What happened, in a sentence; empty if it only shows how things stood.
    package let text: String
    /// How many futures show the violation.
    package fileprivate(set) var with = 0
    /// How many show it if the event does not happen; null if that was not tried.
    package fileprivate(set) var without: Int?
    /// What the event does for the violation; null if that was not tried.
    package fileprivate(set) var role: Ablation.Role?
  }

  /// How many moments show how things stood before anything led to the violation.
  private static let earlierMoments = 4

  let kind = "why"
  /// The run.
  package let run: String
  /// What is wrong, in one sentence.
  package let headline: String
  /// The violated property.
  package let property: String
  /// How many futures were tried each time.
  package let tries: Int
  /// The moments, in order.
  package private(set) var moments: [Moment]
  /// The finding that the futures are to show.
  private let finding: Finding
  /// What comes about later than this is another violation.
  private let horizon: Instant?

  private enum CodingKeys: String, CodingKey {
    case kind, run, headline, property, tries, moments, inevitable_ns
  }

  /// Chooses the moments of a run that violates a property and was recorded event by event.
  ///
  /// Nothing is tried yet. Nil if nothing is violated.
  package init?(_ record: RunRecord, named run: String, tries: Int) {
    guard let finding = record.outcome.finding,
      let teller = StoryTeller(record, ablation: { _ in nil }), let first = teller.past.first
    else { return nil }
    self.run = run
    self.tries = tries
    self.finding = finding
    headline = teller.story(of: finding).headline
    property = finding.property
    // What led there begins late in most runs, so some events before it show how things stood.
    let earlier = (0..<Self.earlierMoments).map { first.id.place * $0 / Self.earlierMoments }
    // A fault acts through clocks, links and disks as well, where no chain of events leads back to it.
    let faults = record.recorder.events.prefix((teller.past.last ?? first).id.place)
      .filter { $0.kind == .faultBegins || $0.kind == .aimedCrash }
    let suspects = Set((teller.past + faults).map(\.id.place))
    moments = suspects.union(earlier).sorted().map { place in
      let event = record.recorder.events[place]
      return Moment(event, text: suspects.contains(place) ? teller.words(event) : "")
    }
    // A story of one instant gives no measure of how late the violation may come.
    horizon = record.evidence?.instant.flatMap {
      $0 > first.instant ? $0 + ($0 - first.instant) / 2 : nil
    }
  }

  /// What has to be asked about the run, in the order of the moments.
  package var questions: [Question] {
    moments.flatMap { moment in
      (moment.text.isEmpty || moment.kind == .other ? [false] : [false, true]).map { isSkipped in
        let turn = Turn(
          at: EventID(moment.event), isSkipped: isSkipped, futures: tries, until: horizon)
        return Question(.futures(turn, of: finding), scenario: 0, seed: finding.seed)
      }
    }
  }

  /// Takes in how many futures show the violation, as the answer to a question.
  package mutating func note(_ count: Int, for question: Question) {
    guard case .futures(let turn, _) = question.matter,
      let place = moments.firstIndex(where: { $0.event == turn.event.number })
    else { return }
    if turn.isSkipped { moments[place].without = count } else { moments[place].with = count }
    moments[place].role = moments[place].without.map {
      Ablation.Role(with: moments[place].with, without: $0, of: tries)
    }
  }

  /// The first moment from which on every future shows the violation; nil if it was open to the end.
  ///
  /// The last moment does not count: it is the violation.
  package var inevitable: Moment? {
    moments.dropLast().reversed().prefix { $0.with == tries }.last
  }

  /// Writes when it became inevitable as well.
  package func encode(to encoder: any Encoder) throws {
    var container = encoder.container(keyedBy: CodingKeys.self)
    try container.encode(kind, forKey: .kind)
    try container.encode(run, forKey: .run)
    try container.encode(headline, forKey: .headline)
    try container.encode(property, forKey: .property)
    try container.encode(tries, forKey: .tries)
    try container.encode(moments, forKey: .moments)
    try container.encode(inevitable?.ns, forKey: .inevitable_ns)
  }
}

extension TurningPoints.Moment {
  fileprivate init(_ event: TraceEvent, text: String) {
    kind =
      switch event.kind {
      case _ where event.asked != nil: .operation
      case .deliver: .message
      case .timer: .timer
      case .faultBegins, .aimedCrash: .fault
      default: .other
      }
    ns = event.instant.nanosecondsSinceStart
    self.event = event.id.number
    self.text = text
  }
}

extension TraceEvent {
  /// What a client asks for here, if it does.
  fileprivate var asked: Invocation? {
    details.lazy.compactMap { if case .asks(_, let invocation) = $0 { invocation } else { nil } }
      .first
  }
}

extension StoryTeller {
  /// What happened at an event of the past; of a client that asks for something, only that.
  fileprivate func words(_ event: TraceEvent) -> String {
    event.asked.map { "\(event.node) invokes \($0.words())." } ?? sentence(event)
  }
}
