import Determinism
import LogBroker
import ProtocolKit
import Replication

/// The connector's node runs one of the two.
typealias Publishers = Roles<Indirect<Connector>, Indirect<OutboxRelay>>

typealias Stores = Roles3<Indirect<LookAsideCache>, Indirect<LogView>, Indirect<PushedView>>

/// The database, the log, the publisher between them, the derived stores and the application.
typealias PipelineCluster = Roles5<
  Embedded<DatabaseLink<ReplicatedDatabase, PipelineMessage>>,
  Embedded<LogLink<ReplicatedLog, PipelineMessage>>,
  Publishers, Stores,
  Indirect<Application>
>

extension PipelineCluster.Configuration {
  /// Tells every node what it plays.
  init(_ pipeline: PipelineConfiguration, connector: [NodeID]) {
    let (publishing, stores) = (pipeline.publishing, pipeline.stores.map(\.node))
    self.init(
      pipeline.database.nodes, play: pipeline.database,
      and: pipeline.log.nodes, play: pipeline.log,
      and: connector,
      play: .init(
        publishing.followsReplicationLog ? connector : [], play: pipeline, others: pipeline),
      and: stores,
      play: .init(
        pipeline.lookAsideCache.map { [$0] } ?? [], play: pipeline,
        and: publishing.usesTopic ? stores : [], play: pipeline, others: pipeline),
      others: pipeline)
  }

  var pipeline: PipelineConfiguration { rest.rest.rest.rest }
}

extension PipelineCluster {
  /// The node, if it is a connector.
  var connector: Connector? { rest?.rest?.first?.first?.wrapped }

  /// The node, if it is a derived store.
  var store: Stores? { rest?.rest?.rest?.first }
}

extension Stores {
  /// The rows that it shows to readers; nil if it serves nothing.
  var shownRows: SortedMap<UInt64, RowVersion>? {
    first?.wrapped.entries ?? (rest?.first?.wrapped.served ?? rest?.rest?.wrapped.served)?.rows
  }

  var cache: LookAsideCache? { first?.wrapped }
  var view: LogView? { rest?.first?.wrapped }
  var pushed: PushedView? { rest?.rest?.wrapped }
}
