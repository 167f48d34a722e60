package import Checking
package import Histories

extension Checkers {
  /// The checkers of isolation levels.
  static var isolationCheckers: [Checker] { [.listAppend, .readWriteRegister, .registerSessions] }
}

/// A way to examine transactions for isolation levels.
package struct IsolationCheck: Sendable {
  /// The value of the option `consistency` that asks for every level.
  package static var survey: String { "all" }

  package var definitions: IsolationDefinitions = .adya
  package var assumptions: VersionAssumptions = VersionAssumptions()
  let datatype: TransactionTable.Datatype

  /// Creates the check of appends to lists, or of writes to registers.
  package init(hasLists: Bool) { datatype = hasLists ? .list : .register }

  /// The verdict on a level; without one, on the strongest, with a summary of all.
  package func assess(
    _ history: History, at level: IsolationLevel?, limits: SearchLimits = .standard
  ) throws(SpecificationError) -> Assessment {
    var analysis = IsolationAnalysis(
      try TransactionTable(history, of: datatype), definitions: definitions,
      assumptions: assumptions, limits: limits)
    return analysis.assessment(at: level)
  }
}

extension CheckerOption {
  fileprivate static func consistency(_ definitions: IsolationDefinitions) -> CheckerOption {
    let levels = definitions.levels.reversed().map(\.rawValue)
    return CheckerOption(
      "consistency", values: .word([IsolationCheck.survey] + levels),
      meaning: "the isolation level; all reports the strongest that hold and demands \(levels[0])")
  }

  fileprivate static var initialRegisters: CheckerOption {
    CheckerOption("initial", values: .initialValues, meaning: "what keys hold before any write")
  }
}

extension CheckerOptions {
  fileprivate var level: IsolationLevel? { IsolationLevel(rawValue: word("consistency")) }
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
      options: [.consistency(.adya)]
    ) { (history, options, limits) throws(SpecificationError) in
      try IsolationCheck(hasLists: true).assess(history, at: options.level, limits: limits)
    }
  }

  fileprivate static var readWriteRegister: Checker {
    let keys = ["any", "sequential", "linearizable"]
    return Checker(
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
      options: [
        .consistency(.adya), .initialRegisters,
        CheckerOption(
          "keys", values: .word(keys),
          meaning: "what each key by itself is assumed to be, for inferring its version order"),
      ]
    ) { (history, options, limits) throws(SpecificationError) in
      var check = IsolationCheck(hasLists: false)
      check.assumptions.initial = options.initialValues("initial")
      check.assumptions.keys =
        TransactionOrder.allCases[keys.firstIndex(of: options.word("keys")) ?? 0]
      return try check.assess(history, at: options.level, limits: limits)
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
      var check = IsolationCheck(hasLists: false)
      check.definitions = .sessions
      check.assumptions.initial = options.initialValues("initial")
      return try check.assess(history, at: options.level, limits: limits)
    }
  }
}
