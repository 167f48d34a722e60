package import SystemKit

/// The shop with faults and the rules of all its parts.
package enum EventSourcingBenchmarks {
  /// What speed is measured by.
  package static let all: [Benchmark] = [
    System.eventSourcing.benchmark(
      "event-sourcing-swarm", of: "an event store, a log and three views on 19 servers, 3 clients",
      bar: 0.012, seeds: 10,
      system: """
        roles: {
          server: 3, coordinator: 3, broker: 3, controller: 1, reader: 1,
          handler: 2, relay: 1, orders: 1, stock: 1, payments: 1, reconciler: 1, auditor: 1,
        }
        """,
      clients: """
        workload: "shop", count: 3
        """)
  ]
}
