import Determinism
import Exploration
import ProtocolKit
import Simulation
import Terminal

/// The states of nodes as changes of values under keys, which the script of a page replays.
///
/// A key is a path whose first part is its kind: `status`, `role`, `fact`, `row`, `log`, `entry` or `field`.
struct StateChanges {
  /// A key that got another value.
  struct Change {
    let event: Int
    let node: NodeID
    let key: String
    /// Nil if the key is gone.
    let value: String?
  }

  /// Separates the parts of keys and values; `part` takes it out of texts.
  private static let separator: String = "\u{1F}"
  private static let widestValue: Int = 160
  /// The last entries of a log that are compared after every event, and how far back a look goes at most.
  private static let recentEntries: Int = 16
  private static let mostEntries: Int = 400

  /// The events of which all are kept.
  let from: Int
  let to: Int
  private(set) var all: [Change] = []
  private var views: [NodeID: [String: String]] = [:]
  private var fields: [NodeID: [String: String]] = [:]
  private var statuses: [NodeID: String] = [:]
  private var entries: [NodeID: [String: [Int: StateView.Entry]]] = [:]
  private var ends: [NodeID: [String: Int]] = [:]

  init(from: Int, to: Int) {
    (self.from, self.to) = (from, to)
  }

  /// The changes on the path of an exhaustive search; nil for a run of the simulator.
  init?(along record: RunRecord) {
    guard let machines = record.pathMachines else { return nil }
    self.init(from: 1, to: machines.count)
    for (event, machine) in zip(record.recorder.events, machines) {
      look(
        at: event.node, in: Int(event.id.number), status: machine == nil ? .down : .up,
        isThorough: true,
        view: machine.flatMap { StateTree.view(in: $0) },
        leaves: machine.map { StateTree.leaves(of: $0) } ?? [])
    }
  }

  /// Notes what has changed at a node; one that is down keeps its last state.
  ///
  /// A thorough look compares old log entries too, and the fields of a machine that has a view.
  mutating func look(at node: NodeID, in world: Simulator, isThorough: Bool) {
    look(
      at: node, in: Int(world.eventCount), status: world.status(of: node), isThorough: isThorough,
      view: world.stateView(of: node), leaves: world.stateLeaves(of: node))
  }

  private mutating func look(
    at node: NodeID, in event: Int, status: NodeView.Status, isThorough: Bool,
    view: @autoclosure () -> StateView?, leaves: @autoclosure () -> [StateTree.Leaf]
  ) {
    if statuses.updateValue(status.rawValue, forKey: node) != status.rawValue {
      all.append(Change(event: event, node: node, key: "status", value: status.rawValue))
    }
    guard status != .down else { return }
    let view = view()
    if let view {
      views[node] = note(Self.values(of: view), at: node, in: event, after: views[node] ?? [:])
      for log in view.logs { note(log, at: node, in: event, isThorough: isThorough) }
    }
    guard view == nil || isThorough else { return }
    let leaves = leaves().map {
      (Self.joined(["field"] + $0.path), Self.part($0.text))
    }
    fields[node] = note(leaves, at: node, in: event, after: fields[node] ?? [:])
  }

  private static func part(_ text: String) -> String {
    let isPlain = text.utf8.count <= widestValue && text.utf8.allSatisfy { $0 >= 0x20 }
    return isPlain ? text : TextLayout.truncated(text.onOneLine, to: widestValue)
  }

  private static func joined(_ parts: [String]) -> String {
    parts.map(part).joined(separator: separator)
  }

  private static func values(of view: StateView) -> [(String, String)] {
    var values = [("role", part(view.role))]
    values += view.facts.map { (joined(["fact", $0.name]), part($0.value)) }
    values += view.rows.map { (joined(["row", $0.name]), part($0.value)) }
    for log in view.logs {
      let marks: [Int?] = [
        log.indices.lowerBound, log.indices.upperBound, log.committed, log.synced,
      ]
      let numbers = marks.map { $0?.description ?? "" }
      values.append((joined(["log", log.name]), joined(numbers + [log.status])))
    }
    return values
  }

  /// Adds the differences from earlier values, and returns the present ones.
  private mutating func note(
    _ values: [(String, String)], at node: NodeID, in event: Int, after earlier: [String: String]
  ) -> [String: String] {
    var present: [String: String] = [:]
    for (key, value) in values where present[key] == nil {
      present[key] = value
      if earlier[key] != value {
        all.append(Change(event: event, node: node, key: key, value: value))
      }
    }
    for key in earlier.keys.filter({ present[$0] == nil }).sorted() {
      all.append(Change(event: event, node: node, key: key, value: nil))
    }
    return present
  }

  /// Compares a log from its end backwards, until some entries in a row are as they were.
  private mutating func note(
    _ log: StateView.Log, at node: NodeID, in event: Int, isThorough: Bool
  ) {
    var known = entries[node, default: [:]].removeValue(forKey: log.name) ?? [:]
    defer { entries[node, default: [:]][log.name] = known }
    let end = log.indices.upperBound
    let earlierEnd = ends[node, default: [:]].updateValue(end, forKey: log.name) ?? end
    let truncated = earlierEnd > end ? known.keys.filter { $0 >= end }.sorted() : []
    var unchanged = 0
    for index in truncated + log.indices.suffix(Self.mostEntries).reversed() {
      guard isThorough || unchanged < Self.recentEntries else { return }
      let entry = index < end ? log.entry(index) : nil
      unchanged = known[index] == entry ? unchanged + 1 : 0
      guard unchanged == 0 else { continue }
      known[index] = entry
      all.append(
        Change(
          event: event, node: node, key: Self.joined(["entry", log.name, "\(index)"]),
          value: entry.map { Self.joined([$0.term?.description ?? "", $0.text]) }))
    }
  }
}
