import Determinism
public import Exploration
import ProtocolKit
import Simulation
import Terminal

/// What machines remembered towards the end of a run, change by change.
public struct StateDiary: Sendable {
  /// The most events of which states are kept: looking into a machine takes longer than its work.
  private static let mostEvents: UInt64 = 3_000
  /// Longer values are cut.
  private static let widestValue = 120

  /// A field that got another value.
  struct Change: Sendable {
    /// The event that changed it.
    let event: UInt64
    let node: NodeID
    let field: String
    /// The value in words; nil once the node is down.
    let value: String?
  }

  /// The changes in order; the first of each field tells its value at the beginning.
  private(set) var changes: [Change] = []
  private var known: [NodeID: [StateField]] = [:]

  /// Goes through the last events of a recorded run again and looks at the server of each.
  public init(of run: StudiedRun, recorded record: RunRecord) {
    let (events, servers) = (record.recorder.events, record.world.cluster.servers)
    let count = UInt64(events.count)
    let beginning = count > Self.mostEvents ? count - Self.mostEvents : 0
    var run = run
    run.go(to: EventID(beginning))
    note(run.world, at: servers)
    for number in beginning..<count {
      run.go(to: EventID(number + 1))
      let event = events[Int(number)]
      note(run.world, at: event.kind.isOfWorld ? servers : servers.filter { $0 == event.node })
    }
  }

  private mutating func note(_ world: Simulator, at nodes: [NodeID]) {
    for node in nodes {
      let state = world.state(of: node).filter { $0.name != "id" }
      guard known[node] != state else { continue }
      let before = known[node] ?? []
      for field in state where !before.contains(field) {
        let value = TextLayout.truncated(field.text, to: Self.widestValue)
        changes.append(
          Change(event: world.eventCount, node: node, field: field.name, value: value))
      }
      for field in before where !state.contains(where: { $0.name == field.name }) {
        changes.append(Change(event: world.eventCount, node: node, field: field.name, value: nil))
      }
      known[node] = state
    }
  }
}
