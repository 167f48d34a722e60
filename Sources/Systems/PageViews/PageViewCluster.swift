import Batch
import Determinism
import LogBroker
import ProtocolKit
import Scenarios
import Simulation
import Streams
import SystemKit
import Text

/// The log, the live job, the new version or the batch layer, servers, dashboards and producers.
typealias PageViewCluster = Roles<
  Embedded<LogLink<ReplicatedLog, PageViewMessage>>,
  Roles6<
    Embedded<StreamLink>, Embedded<StreamLink>, Embedded<BatchLink>, Indirect<Server>, Dashboard,
    Embedded<LogLink<EventProducer, PageViewMessage>>
  >
>

extension PageViewCluster.Configuration {
  /// The scheduler and the executors reprocess in both architectures: as batch layer, or as the new version.
  init(_ scenario: Scenario, defects: [String]) throws(ScenarioError) {
    let options = try PageViewOptions(scenario, defects: defects)
    let (shared, batch, cluster) = (options.shared, options.batch, scenario.cluster)
    let job = { (feed: Feed, nodes: [NodeID]) in
      StreamJob.Configuration(
        scenario, defects: defects, log: shared.log, options: options.jobs[feed.rawValue],
        number: feed.rawValue, coordinator: nodes[0], workers: Array(nodes[1...]),
        output: shared.partition(of: feed))
    }
    let live = job(.live, cluster.nodes(of: "coordinator") + cluster.nodes(of: "worker"))
    // The last events have time to commit before the last batch job starts.
    let producers = EventProducer.Configuration(
      of: shared.log, workload: try EventWorkload(scenario.clients),
      topics: [0..<shared.inputCount], isKeyed: false,
      until: LocalTime(nanoseconds: 0) + scenario.world.chaos
        + (scenario.world.quiet - scenario.world.drain) / 4)
    self.init(
      shared.log.nodes, play: shared.log,
      others: .init(
        live.nodes, play: live,
        and: shared.architecture == .kappa ? batch.nodes : [], play: job(.reprocessed, batch.nodes),
        and: batch.nodes, play: batch, and: shared.servers, play: shared,
        and: shared.dashboards.nodes, play: shared, others: producers))
  }

  var live: StreamJob.Configuration { rest.first }
  var newVersion: StreamJob.Configuration { rest.rest.first }
  var batch: BatchCluster.Configuration { rest.rest.rest.first }
  var shared: PageViewConfiguration { rest.rest.rest.rest.first }
}
