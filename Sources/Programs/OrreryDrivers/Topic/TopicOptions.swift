import Determinism
package import Histories
import ProtocolKit
import SystemKit
import Text

/// The keys of `clients` that only the workload `topic` has.
package struct TopicOptions: Sendable {
  /// The default of `work`, which follows each send of a transaction.
  static let work: Nanoseconds = .milliseconds(100)

  var partitions: Int = 3
  /// The share of the writes that are transactions.
  var transactions: Ratio = .percent(50)
  /// Whether the clients are also members of a consumer group.
  var hasConsumers: Bool = true

  private var hasTransactions: Bool { transactions.numerator > 0 }

  /// What `init` tells a driver besides the usual fields.
  package var initFields: [(key: String, value: JSON)] {
    [("partitions", .integer(partitions))]
  }

  /// The kinds of operation that must succeed before the clients stop, since the verdict rests on them.
  package var requiredFunctions: [String] {
    ((hasTransactions ? [TopicFunction.txn] : []) + (hasConsumers ? [.commit] : [])).map(\.rawValue)
  }

  static var known: [ConfigurationOption<WorkloadOptions>] {
    [
      .integer("partitions", \.topic.partitions, in: 1...1_000),
      .flag("consumers", \.topic.hasConsumers),
      ConfigurationOption("transactions") { (value, options) throws(ScenarioError) in
        options.topic.transactions = try value.share()
      },
      .integer("max_txn_length", \.maxTransactionLength, in: 1...1_000),
      ConfigurationOption("work") { (value, options) throws(ScenarioError) in
        options.work = try value.duration()
      } written: {
        .duration($0.work)
      },
    ]
  }
}
