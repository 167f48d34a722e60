/// What a run that violates a property is about, in plain words and as data.
///
/// Built from the record alone: events with their causes, what the protocol told, what clients saw,
/// the certificate of the checker and the faults. It knows nothing of any protocol.
package struct Story: Codable, Hashable, Sendable {
  /// An operation as its client saw it.
  package struct Observation: Codable, Hashable, Sendable {
    /// The client.
    package var node: String
    /// What it asked for.
    package var text: String
    /// When it asked, in nanoseconds.
    package var asked_ns: UInt64
    /// When it got an answer, if it did.
    package var answered_ns: UInt64?
    /// The answer, or that there was none.
    package var answer: String
    /// Whether no order of the operations allows this answer.
    package var is_impossible: Bool
    /// The request in words, where `text` has nested or long EDN; otherwise null.
    package var readable_text: String?
    /// The answer in words, where `answer` has nested or long EDN; otherwise null.
    package var readable_answer: String?

    /// What people are shown of the request.
    var request: String { readable_text ?? text }
    /// What people are shown of the answer.
    var result: String { readable_answer ?? answer }
  }

  /// The nodes of one role.
  package struct Role: Codable, Hashable, Sendable {
    /// The name that the scenario has for it.
    package var name: String
    /// Its nodes, in order.
    package var nodes: [String]
    /// The name of each node that no other role can move; nil unless the scenario has named one of them.
    package var node_names: [String]?
  }

  /// Why a transaction must come before the next one of a cycle.
  package struct Dependency: Codable, Hashable, Sendable {
    /// The name of the transaction, such as `T7`.
    package var transaction: String
    /// Its place in `clients`.
    package var client: Int
    /// `ww`, `wr`, `rw`, `process` or `realtime`.
    package var kind: String
    /// The evidence.
    package var text: String
  }

  /// Something that happened, in a sentence.
  package struct Step: Codable, Hashable, Sendable {
    /// How much a step matters, where that is more or less than usual.
    package enum Weight: String, Codable, Sendable {
      /// A terminal shows it ahead of all others too.
      case key
      /// A terminal leaves it out.
      case minor
    }

    /// When, in nanoseconds.
    package var ns: UInt64
    /// The number of the event.
    package var event: UInt64
    /// What happened.
    package var text: String
    /// For what a program has done between two waits, its number in the bundle; otherwise null.
    package var step: Int?
    /// Null for a usual step.
    package var weight: Weight?

    package init(ns: UInt64, event: UInt64, text: String, step: Int? = nil, weight: Weight? = nil) {
      (self.ns, self.event, self.text, self.step, self.weight) = (ns, event, text, step, weight)
    }
  }

  /// A fault that plays a part.
  package struct FaultLine: Codable, Hashable, Sendable {
    /// Its name in this story, such as `F1`.
    package var name: String
    /// What it is.
    package var text: String
    /// When it began, in nanoseconds.
    package var begins_ns: UInt64
    /// When it ended.
    package var ends_ns: UInt64
    /// Its place in the fault plan.
    package var entry: Int
  }

  /// What a rerun without some faults has shown.
  package struct Trial: Codable, Hashable, Sendable {
    /// The result, in a sentence.
    package var text: String
    /// Whether the rerun has the violation.
    package var fails: Bool
    /// The command that repeats the rerun.
    package var replay: String

    package init(_ text: String, fails: Bool, replay: String) {
      (self.text, self.fails, self.replay) = (text, fails, replay)
    }
  }

  /// The fault that decided a run of real servers.
  package struct Cause: Codable, Hashable, Sendable {
    /// Its name in this story; null if no rerun has found one.
    package var fault: String?
    /// Whether reruns have shown that it is needed.
    package var is_needed: Bool
    /// How many reruns have checked it, apart from an ablation.
    package var reruns: Int
    /// The verdict in sentences, with the number of faults that the story leaves out.
    package var text: String
    /// The stalls of threads that are needed or suspected; null if they were not looked at.
    package var stalls: [String]?
    /// The reruns on which the verdict rests; null if there are none.
    package var trials: [Trial]?

    package init(fault: String?, is_needed: Bool, reruns: Int, text: String) {
      (self.fault, self.is_needed, self.reruns, self.text) = (fault, is_needed, reruns, text)
    }
  }

  /// A fact that leads from the fault to the failure, such as the cycle of an outage.
  package struct Link: Codable, Hashable, Sendable {
    /// The fact, in sentences.
    package var text: String
    /// The events that show it, in order.
    package var events: [Step]

    package init(text: String, events: [Step]) { (self.text, self.events) = (text, events) }
  }

  /// What is wrong, in one sentence.
  package var headline: String
  /// The violated property.
  package var property: String
  /// The object that the operations are about, if they are about one.
  package var key: String?
  /// What clients saw, in the order of asking; empty if the violation is not about clients.
  package var clients: [Observation]
  /// What happened, in order.
  package var happened: [Step]
  /// Why it is wrong, in sentences.
  package var why: [String]
  /// Which troubles made the difference; null if that was not tested.
  package var needed: Needed?
  /// The faults that play a part.
  package var faults: [FaultLine]
  /// The events as a picture: who sent what to whom, and when.
  package var diagram: Diagram
  /// Whether the causes go further back than the story does.
  package var is_cut: Bool
  /// The roles of the run's nodes; null in older results.
  package var roles: [Role]?
  /// The dependency cycle that shows an isolation anomaly, in order; otherwise null.
  package var cycle: [Dependency]?
  /// The deciding fault; null except for real servers with faults or stalls.
  package var cause: Cause?
  /// How the fault led to the failure; null except for the cycle of an outage.
  package var mechanism: [Link]?

  package init(
    headline: String, property: String, key: String? = nil, clients: [Observation],
    happened: [Step], why: [String], needed: Needed? = nil, faults: [FaultLine], diagram: Diagram,
    is_cut: Bool, roles: [Role]? = nil, cycle: [Dependency]? = nil, cause: Cause? = nil,
    mechanism: [Link]? = nil
  ) {
    (self.headline, self.property, self.key, self.clients) = (headline, property, key, clients)
    (self.happened, self.why, self.needed, self.faults) = (happened, why, needed, faults)
    (self.diagram, self.is_cut, self.roles, self.cycle) = (diagram, is_cut, roles, cycle)
    (self.cause, self.mechanism) = (cause, mechanism)
  }
}

extension Story {
  /// The story as records for other programs: the section, a time in nanoseconds or nothing, a text.
  package var records: [[String]] {
    var records = [["headline", "", headline]]
    records += clients.map { seen in
      let mark = seen.is_impossible ? " (impossible)" : ""
      return ["client", "\(seen.asked_ns)", "\(seen.node) \(seen.text) -> \(seen.answer)\(mark)"]
    }
    records += happened.map { ["happened", "\($0.ns)", $0.text] }
    records += cause.map { [["cause", "", $0.text]] } ?? []
    for link in mechanism ?? [] {
      records +=
        [["mechanism", "", link.text]] + link.events.map { ["mechanism", "\($0.ns)", $0.text] }
    }
    records += why.map { ["why", "", $0] }
    records += needed?.records ?? []
    return records.map { $0.map { $0.onOneLine } }
  }
}
