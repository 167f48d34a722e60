import Determinism
import OrreryDrivers
import ProtocolKit

/// Sees to it that each server answers the final reads: to one of its own clients, or else in a `Visit`.
final class FinalReads {
  private unowned let pool: DriverPool
  /// The workers that have yet to begin reading every key; nil until all have stopped writing.
  private var sweepers: [Worker]?
  /// The driver that makes the visits, when they begin, and how long each may take.
  private var tour: (driver: Driver, start: LocalTime, share: Nanoseconds)?
  private var visits: [Visit] = []

  init(of pool: DriverPool) {
    self.pool = pool
  }

  private var cluster: Cluster { pool.cluster }
  private var options: ServerOptions { cluster.options }

  /// The servers that clients may use, and that have not answered all final reads, nor hold the same as one that has.
  var unread: [HostedNode] {
    guard pool.workload.workload.readsEveryServer else { return [] }
    var read: [NodeID] =
      pool.workers.filter(\.hasReadAll).compactMap {
        $0.sources.server(assigned: $0.server, in: cluster)
      }
      + visits.filter(\.hasReadAll).compactMap {
        $0.sources.server(assigned: $0.server, in: cluster)
      }
    if let equal = pool.comparison?.agreeing, equal.contains(where: read.contains) { read += equal }
    return pool.replicas.filter { !read.contains($0.id) }
  }

  /// Each worker polls this after the quiet phase; true once nothing is left to read.
  func advance(as worker: Worker, with effects: inout Effects<Frame>) -> Bool {
    guard pool.workload.workload.readsEveryServer else { return true }
    if pool.workload.workload.hasSweep, sweepers == nil, isAtRest {
      sweepers = unread.compactMap { server in
        pool.workers.first { $0.server === server && server.isUp && $0.hasRecovered }
      }
    }
    if let place = sweepers?.firstIndex(where: { $0 === worker }) {
      sweepers?.remove(at: place)
      pool.progress.postpone(by: effects.now - options.end)
      worker.beginFinalPhase(with: &effects)
    }
    return isAtRest && sweepers?.first == nil && advanceTour(as: worker, with: &effects)
  }

  private var isAtRest: Bool { pool.workers.allSatisfy { $0.isDone } && cluster.lateServer == nil }

  private func advanceTour(as worker: Worker, with effects: inout Effects<Frame>) -> Bool {
    guard visits.allSatisfy({ $0.isOver }) else { return false }
    let left: [HostedNode] = unread.filter { server in
      server.isUp && !pool.workers.contains { $0.server === server }
        && !visits.contains { $0.server === server }
    }
    guard let server = left.first,
      let driver = tour?.driver ?? pool.drivers.first(where: { $0.mayRunCopy })
    else { return true }
    // Clocks differ, so one client keeps the time.
    guard driver.worker === worker else { return false }
    if tour == nil {
      // A server that has only just become ready or joined may still be catching up.
      let start: LocalTime = effects.now + (options.end - options.heal)
      tour = (driver, start, options.patience / Int64(2 * left.count))
      pool.progress.postpone(by: start - options.end)
    }
    guard let tour, effects.now >= tour.start else { return false }
    effects.note("\(driver.node.id) starts a copy of its driver, to read from \(server.id)")
    let visit: Visit = Visit(to: server, by: worker, in: pool, until: effects.now + tour.share)
    visits.append(visit)
    driver.visit = visit
    return false
  }
}
