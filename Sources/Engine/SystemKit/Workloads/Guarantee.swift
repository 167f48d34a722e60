import Checking
import Determinism
import Exploration
import Histories
import PropertyCheckers
import Workloads

/// What a replicated database may promise its users, each with the checker that judges it.
public enum Guarantee: String, Hashable, Sendable, CaseIterable {
  /// Everything happens at one moment between question and answer.
  case linearizable
  /// Users see what they have written.
  case readYourWrites = "read-your-writes"
  /// Users never see less than they have seen before.
  case monotonicReads = "monotonic-reads"
  /// What a user writes takes effect in the order of writing.
  case monotonicWrites = "monotonic-writes"
  /// What a user writes takes effect after what the user had seen.
  case writesFollowReads = "writes-follow-reads"
  /// No user sees an effect without its cause.
  case causal
  /// Everybody sees beginnings of one order of changes.
  case consistentPrefix = "consistent-prefix"
  /// Reads are no older than they may be.
  case boundedStaleness = "bounded-staleness"
  /// Once nothing is written any more, all reads agree.
  case convergence
  /// What was acknowledged is seen for ever.
  case noLostElement = "no-lost-element"
  /// A counter holds what was added to it, each addition once.
  case exactCount = "exact-count"
  /// Money neither appears nor vanishes.
  case constantTotal = "constant-total"
  /// All transactions happened one after the other, each between question and answer.
  case strictlySerializable = "strictly-serializable"

  /// The judge as a system declares it.
  public var declaration: System.Judge { System.Judge(rawValue, summary: summary) }

  private var summary: String {
    switch self {
    case .linearizable:
      "Each operation takes effect atomically between its request and its response."
    case .readYourWrites: "A session's reads include its own writes."
    case .monotonicReads: "A session's reads never go back in time."
    case .monotonicWrites: "A session's writes take effect in order."
    case .writesFollowReads: "A write is ordered after the writes that its session has read."
    case .causal: "No read sees a write without its causal predecessors."
    case .consistentPrefix: "Every read sees a prefix of one order of writes."
    case .boundedStaleness: "No read is staler than clients.staleness."
    case .convergence: "Once writes stop, all reads agree."
    case .noLostElement: "No acknowledged element is lost."
    case .exactCount: "A counter includes each increment exactly once."
    case .constantTotal: "The total of all accounts is constant."
    case .strictlySerializable:
      "Transactions are serializable in real-time order."
    }
  }

  /// The checker for this kind of data, as on a command line; nil where data does not show it.
  private func checker(of workload: DatabaseWorkload, settling: Nanoseconds) -> String? {
    switch (self, workload.data) {
    // Those who judge sessions need writes that depend on nothing.
    case (_, .register) where workload.compareAndSets > 0: nil
    case (.readYourWrites, .register): "sessions?guarantees=ryw"
    case (.monotonicReads, .register): "sessions?guarantees=mr"
    case (.monotonicWrites, .register): "sessions?guarantees=mr,mw"
    case (.writesFollowReads, .register): "sessions?guarantees=mr,wfr"
    case (.causal, .register): "causal"
    case (.consistentPrefix, .list): "consistent-prefix"
    case (.boundedStaleness, .register): "delta-staleness?delta=\(workload.staleness.count)"
    case (.convergence, .register), (.convergence, .list), (.convergence, .set):
      "convergence?final=tail&quiet=\(settling.count)"
    case (.linearizable, .set): "set-full?linearizable=yes"
    case (.noLostElement, .set): "set-full"
    case (.linearizable, .counter): "counter?exact=yes"
    case (.exactCount, .counter): "counter"
    case (.constantTotal, .accounts): "bank?total=\(workload.balance * Int64(workload.keys))"
    default: nil
    }
  }

  /// Searches for the one order of all transactions.
  ///
  /// All accounts are one object to it, so it takes short histories: scenarios have to ask for it.
  private static func serialJudge(of workload: DatabaseWorkload) -> HistoryJudge {
    let balances = (0..<Int64(workload.keys)).map { (Value.integer($0), workload.balance) }
    let checker = LinearizabilityChecker(BankSpecification(balances: balances), limits: .forOneRun)
    return HistoryJudge(
      strictlySerializable.rawValue, isPromised: false, isPrefixClosed: true
    ) { (history) throws(SpecificationError) in Assessment(try checker.check(history)) }
  }

  /// Whether it can be judged only when all changes have ended.
  private var needsWholeRun: Bool { self == .convergence }

  /// The judge for a workload; nil if what its users do cannot show the guarantee.
  ///
  /// `settling` is how long after the last change replicas may still differ.
  func judge(
    of workload: DatabaseWorkload, isPromised: Bool, settling: Nanoseconds
  ) -> HistoryJudge? {
    if self == .linearizable, workload.data == .register {
      return HistoryJudge(rawValue, isPromised: isPromised, isPrefixClosed: true) {
        (history) throws(SpecificationError) in Assessment(try KeyValueWorkload.check(history))
      }
    }
    if self == .strictlySerializable {
      return workload.data == .accounts ? Self.serialJudge(of: workload).optional : nil
    }
    guard let name = checker(of: workload, settling: settling) else { return nil }
    var judge = HistoryJudge(
      declaration, by: name, needsWholeRun: needsWholeRun, isPromised: isPromised)
    judge.restsOnFinalReads = self == .noLostElement
    return self == .convergence ? acceptingEarlierAgreement(judge, workload, settling) : judge
  }

  /// A retried write can end so late that no read follows the settling time.
  ///
  /// Earlier reads that agree show convergence all the same; if they differ, they show nothing.
  private func acceptingEarlierAgreement(
    _ judge: HistoryJudge, _ workload: DatabaseWorkload, _ settling: Nanoseconds
  ) -> HistoryJudge {
    let names = [2, 4, 8, 16].compactMap { checker(of: workload, settling: settling / $0) }
    return judge.amending { assessment, history in
      guard case .unknown = assessment.outcome else { return }
      for name in names {
        guard let earlier = try? Checkers.named(name)?.check(history) else { return }
        if earlier.outcome == .valid { assessment = earlier }
        guard case .unknown = earlier.outcome else { return }
      }
    }
  }
}
