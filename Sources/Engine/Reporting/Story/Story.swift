/// What a run that violates a property is about, in plain words and as data.
///
/// Built from the record alone: events with their causes, what the protocol told, what clients saw,
/// the certificate of the checker and the faults. It knows nothing of any protocol.
public struct Story: Codable, Hashable, Sendable {
  /// An operation as its client saw it.
  public struct Observation: Codable, Hashable, Sendable {
    /// The client.
    public var node: String
    /// What it asked for.
    public var text: String
    /// When it asked, in nanoseconds.
    public var asked_ns: UInt64
    /// When it got an answer, if it did.
    public var answered_ns: UInt64?
    /// The answer, or that there was none.
    public var answer: String
    /// Whether no order of the operations allows this answer.
    public var is_impossible: Bool
    /// The request in words, where `text` has nested or long EDN; otherwise null.
    public var readable_text: String?
    /// The answer in words, where `answer` has nested or long EDN; otherwise null.
    public var readable_answer: String?

    /// What people are shown of the request.
    var request: String { readable_text ?? text }
    /// What people are shown of the answer.
    var result: String { readable_answer ?? answer }
  }

  /// The nodes of one role.
  public struct Role: Codable, Hashable, Sendable {
    /// The name that the scenario has for it.
    public var name: String
    /// Its nodes, in order.
    public var nodes: [String]
  }

  /// Why a transaction must come before the next one of a cycle.
  public struct Dependency: Codable, Hashable, Sendable {
    /// The name of the transaction, such as `T7`.
    public var transaction: String
    /// Its place in `clients`.
    public var client: Int
    /// `ww`, `wr`, `rw`, `process` or `realtime`.
    public var kind: String
    /// The evidence.
    public var text: String
  }

  /// Something that happened, in a sentence.
  public struct Step: Codable, Hashable, Sendable {
    /// When, in nanoseconds.
    public var ns: UInt64
    /// The number of the event.
    public var event: UInt64
    /// What happened.
    public var text: String

    package init(ns: UInt64, event: UInt64, text: String) {
      (self.ns, self.event, self.text) = (ns, event, text)
    }
  }

  /// A fault that plays a part.
  public struct FaultLine: Codable, Hashable, Sendable {
    /// Its name in this story, such as `F1`.
    public var name: String
    /// What it is.
    public var text: String
    /// When it began, in nanoseconds.
    public var begins_ns: UInt64
    /// When it ended.
    public var ends_ns: UInt64
    /// Its place in the fault plan.
    public var entry: Int
  }

  /// The fault that decided a run of real servers.
  public struct Cause: Codable, Hashable, Sendable {
    /// Its name in this story; null if no fault is suspected.
    public var fault: String?
    /// Whether reruns have shown that it is needed; otherwise it is only suspected.
    public var is_needed: Bool
    /// How many reruns have checked it, apart from an ablation.
    public var reruns: Int
    /// The verdict in sentences, with the number of faults that the story leaves out.
    public var text: String
    /// The stalls of threads that are needed or suspected; null if they were not looked at.
    public var stalls: [String]?

    package init(fault: String?, is_needed: Bool, reruns: Int, text: String) {
      (self.fault, self.is_needed, self.reruns, self.text) = (fault, is_needed, reruns, text)
    }
  }

  /// A fact from the traffic, files or threads of real servers that leads from the fault to the failure.
  public struct Link: Codable, Hashable, Sendable {
    /// The fact, in sentences.
    public var text: String
    /// The requests or file operations that show it, in order.
    public var events: [Step]

    package init(text: String, events: [Step]) { (self.text, self.events) = (text, events) }
  }

  /// What is wrong, in one sentence.
  public var headline: String
  /// The violated property.
  public var property: String
  /// The object that the operations are about, if they are about one.
  public var key: String?
  /// What clients saw, in the order of asking; empty if the violation is not about clients.
  public var clients: [Observation]
  /// What happened, in order.
  public var happened: [Step]
  /// Why it is wrong, in sentences.
  public var why: [String]
  /// Which troubles made the difference; null if that was not tested.
  public var needed: Needed?
  /// The faults that play a part.
  public var faults: [FaultLine]
  /// The events as a picture: who sent what to whom, and when.
  public var diagram: Diagram
  /// Whether the causes go further back than the story does.
  public var is_cut: Bool
  /// The roles of the run's nodes; null in older results.
  public var roles: [Role]?
  /// The dependency cycle that shows an isolation anomaly, in order; otherwise null.
  public var cycle: [Dependency]?
  /// The deciding fault; null except for real servers with faults or stalls.
  public var cause: Cause?
  /// How the fault led to the failure; null except for real servers.
  public var mechanism: [Link]?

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
  public var records: [[String]] {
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
