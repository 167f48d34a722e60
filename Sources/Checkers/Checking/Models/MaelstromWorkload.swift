public import Histories

/// A workload of Maelstrom's that is judged by a checker of its own, not for linearizability.
enum MaelstromWorkload: String {
  case broadcast, echo, kafka
  case growOnlySet = "g-set"
  case growOnlyCounter = "g-counter"
  case counter = "pn-counter"
  case uniqueIDs = "unique-ids"

  /// Recognises a workload by the functions of a history; `name` is that of its test, if it is known.
  ///
  /// `add` and `read` are also those of linearizable objects, so they need the name or final reads.
  init?(of file: HistoryFile, named name: String?) {
    guard let traits = HistoryTraits(file.history) else { return nil }
    if let named = name.flatMap(Self.init), traits.uses(only: named.functions) {
      self = named
    } else if let evident = [Self.broadcast, .echo].first(where: { traits.uses($0.rawValue) }) {
      guard traits.uses(only: evident.functions) else { return nil }
      self = evident
    } else if traits.uses(only: Self.kafka.functions) {
      let isEvident = ["send", "assign", "subscribe"].contains(where: traits.uses)
      guard isEvident || traits.steps.contains("send") || traits.inputs(of: "poll") == [.list]
      else { return nil }
      self = .kafka
    } else if file.firstFinalEvent != nil, traits.uses(only: Self.counter.functions) {
      self = traits.outputs(of: "read").contains(.list) ? .growOnlySet : .counter
    } else {
      return nil
    }
  }

  /// The checker that asks what Maelstrom's does, with its options.
  var checker: String {
    switch self {
    // Jepsen's test for duplicates never fires, and the workloads do not forbid them.
    case .broadcast, .growOnlySet: "set-full?duplicates=allowed"
    case .growOnlyCounter, .counter: "convergence?agreement=optional"
    case .echo: "echo"
    case .kafka: "log"
    case .uniqueIDs: "unique-ids"
    }
  }

  private var functions: [String] {
    switch self {
    case .broadcast: ["broadcast", "read"]
    case .growOnlySet, .growOnlyCounter, .counter: ["add", "read"]
    case .echo: ["echo"]
    case .kafka:
      [
        "send", "poll", "final-poll", "txn", "assign", "subscribe", "crash",
        "debug-topic-partitions",
      ]
    case .uniqueIDs: ["generate"]
    }
  }
}

extension HistoryFile {
  /// The workload of Maelstrom's that the history shows, and the checker for it, with its options.
  ///
  /// `test` is the name of the test that recorded it, if that is known. Nil for any other history.
  public func maelstromWorkload(ofTest test: String?) -> (name: String, checker: String)? {
    MaelstromWorkload(of: self, named: test).map { ($0.rawValue, $0.checker) }
  }
}
