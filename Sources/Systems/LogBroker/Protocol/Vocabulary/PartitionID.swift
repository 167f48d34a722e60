import Determinism
import ProtocolKit

/// What records are about; every topic is split into partitions.
enum Topic: UInt64, Sendable, CaseIterable {
  /// What producers write.
  case events = 1
  /// What was made of events, by those who consume and produce.
  case results
  /// What the coordinators of consumer groups remember.
  case groups
  /// What the coordinators of transactions remember.
  case transactions

  /// Whether applications write it; what coordinators remember is only for them.
  var isForApplications: Bool { self == .events || self == .results }

  /// Its name; to ask the runtime for that of a case takes longer than all else that histories need.
  var name: String {
    switch self {
    case .events: "events"
    case .results: "results"
    case .groups: "groups"
    case .transactions: "transactions"
    }
  }
}

/// One log among those of a topic.
struct PartitionID: WrappedNumber {
  let number: UInt64

  init(_ number: UInt64) {
    self.number = number
  }

  /// The partition with a place in its topic, from zero.
  init(_ topic: Topic, place: Int) {
    number = topic.rawValue << 16 | UInt64(place)
  }

  /// Where the groups of consumers are kept.
  static let groups = PartitionID(.groups, place: 0)

  /// Where the coordinator of transactions keeps what it remembers.
  static let transactions = PartitionID(.transactions, place: 0)

  /// The topic; a number that no topic has traps.
  var topic: Topic {
    guard let topic = Topic(rawValue: number >> 16) else {
      preconditionFailure("no topic has the partition \(number)")
    }
    return topic
  }

  /// Its place in the topic, from zero.
  var place: Int { Int(number & 0xFFFF) }
}

extension PartitionID: SentenceSubject {
  var subject: Subject { Subject("partition", name: description) }
  var description: String { topic.name + "-" + String(place) }
}
