import Checking
import Histories

extension Checkers {
  /// The checkers of isolation levels.
  static var isolationCheckers: [Checker] { [.listAppend, .readWriteRegister, .registerSessions] }
}

extension CheckerOption {
  fileprivate static func consistency(_ definitions: IsolationDefinitions) -> CheckerOption {
    let levels = definitions.levels.reversed().map(\.rawValue)
    return CheckerOption(
      "consistency", values: .word(["all"] + levels),
      meaning: "the isolation level; all reports the strongest that hold and demands \(levels[0])")
  }

  fileprivate static var realTime: CheckerOption {
    CheckerOption(
      "real-time", values: .word(["known", "unknown"]),
      meaning: "whether events stand in real-time order; if not, no level that needs it is claimed")
  }

  fileprivate static var keyOrder: CheckerOption {
    CheckerOption(
      "keys", values: .word(IsolationCheck.keyOrders),
      meaning: "what each key by itself is assumed to be, for inferring its version order")
  }

  fileprivate static var initialRegisters: CheckerOption {
    CheckerOption("initial", values: .initialValues, meaning: "what keys hold before any write")
  }
}

extension Checker {
  fileprivate static var listAppend: Checker {
    Checker(
      "list-append",
      guide: Guide(
        summary: "transactions of [:append k v] and [:r k list]: Adya's isolation levels",
        guarantee: "the reads fit a version order under which the level's anomalies are absent",
        complexity: "O(n); snapshot isolation searches where appends to a key were never read",
        source: "Elle (VLDB 2020)",
        failure: """
          {:process 0 :type :invoke :f :txn :value [[:r 1 nil] [:append 2 1]]}
          {:process 1 :type :invoke :f :txn :value [[:r 2 nil] [:append 1 1]]}
          {:process 0 :type :ok :f :txn :value [[:r 1 []] [:append 2 1]]}
          {:process 1 :type :ok :f :txn :value [[:r 2 []] [:append 1 1]]}
          """),
      options: [.consistency(.adya), .realTime, .keyOrder]
    ) { (history, options, limits) throws(SpecificationError) in
      try IsolationCheck("list-append", options: options).assess(history, limits: limits)
    }
  }

  fileprivate static var readWriteRegister: Checker {
    Checker(
      "rw-register",
      guide: Guide(
        summary: "transactions of [:w k v] and [:r k v], values unique: Adya's isolation levels",
        guarantee: "some version order exists under which the level's anomalies are absent",
        complexity: "O(n) up to read committed; above read atomic a bounded search (NP-complete)",
        source: "Elle (VLDB 2020); PolySI (PVLDB 2023)",
        failure: """
          {:process 0 :type :invoke :f :txn :value [[:w 1 1] [:w 2 1]]}
          {:process 1 :type :invoke :f :txn :value [[:r 1 nil] [:r 2 nil]]}
          {:process 0 :type :ok :f :txn :value [[:w 1 1] [:w 2 1]]}
          {:process 1 :type :ok :f :txn :value [[:r 1 nil] [:r 2 1]]}
          """),
      options: [.consistency(.adya), .realTime, .initialRegisters, .keyOrder]
    ) { (history, options, limits) throws(SpecificationError) in
      try IsolationCheck("rw-register", options: options).assess(history, limits: limits)
    }
  }

  fileprivate static var registerSessions: Checker {
    Checker(
      "rw-sessions",
      guide: Guide(
        summary: "sessions of [:w k v] and [:r k v] without real time: the levels of dbcop",
        guarantee: "some commit order that extends session order satisfies the level's axiom",
        complexity: "O(n^1.5) up to read atomic, O(n sessions) for causal, then a bounded search",
        source: "Biswas and Enea (OOPSLA 2019); AWDIT (PLDI 2025)",
        failure: """
          {:process 0 :type :invoke :f :txn :value [[:w 1 1]]}
          {:process 0 :type :ok :f :txn :value [[:w 1 1]]}
          {:process 0 :type :invoke :f :txn :value [[:r 1 nil]]}
          {:process 0 :type :ok :f :txn :value [[:r 1 nil]]}
          """),
      options: [.consistency(.sessions), .initialRegisters]
    ) { (history, options, limits) throws(SpecificationError) in
      try IsolationCheck("rw-sessions", options: options).assess(history, limits: limits)
    }
  }
}
