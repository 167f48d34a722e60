import Determinism
import Exploration
import ProtocolKit
import Simulation

/// Why something is as it is.
extension StudyView {
  func why(_ words: StudyWords) throws(StudyComplaint) -> [String] {
    guard let word = words.first else { return try causes(of: EventID(world.eventCount)) }
    if let event = StudyWords.event(word) { return try causes(of: event) }
    if let message = world.messagesUnderWay.first(where: { $0.id.description.hasPrefix(word) }) {
      return try causes(of: message.id.sentBy)
    }
    return try lastChange(of: try FieldReference(word, in: cluster))
  }

  /// An event, what caused it, what caused that, and so on.
  private func causes(of event: EventID) throws(StudyComplaint) -> [String] {
    guard event > .genesis, event.number <= world.eventCount else {
      throw StudyComplaint("there is no event \(event) up to here")
    }
    var lines: [String] = []
    var next = event
    for _ in 0..<Self.mostRows where next > .genesis {
      guard let event = run.events(next.number...next.number).first else { break }
      lines += EventLog.lines(event)
      next = event.cause
    }
    return lines + [next > .genesis ? "  ... caused by \(next)" : "  ... by nothing that happened"]
  }

  /// The event that changed a field last.
  private func lastChange(of field: FieldReference) throws(StudyComplaint) -> [String] {
    let value = field.text(in: world) ?? "nothing"
    var length: UInt64 = 64
    var start = world.eventCount
    while start > 0 {
      let end = start
      start = start > length ? start - length : 0
      length *= 2
      if let event = lastChange(of: field, in: start...end) {
        let change = run.events(event.number...event.number)
        return ["\(field) is \(value) since \(event)"] + change.flatMap { EventLog.lines($0) }
      }
    }
    return ["\(field) is \(value) since the start"]
  }

  /// The last event of a range that changed a field.
  private func lastChange(
    of field: FieldReference, in events: ClosedRange<UInt64>
  ) -> EventID? {
    var run = run
    var last: EventID?
    run.go(to: EventID(events.lowerBound))
    while run.world.eventCount < events.upperBound {
      let before = field.text(in: run.world)
      _ = run.go(
        on: .world { $0.eventCount >= events.upperBound || field.text(in: $0) != before })
      if field.text(in: run.world) != before { last = EventID(run.world.eventCount) }
    }
    return last
  }
}

/// A field of a node's machine, written as in `term@n2`.
struct FieldReference: Hashable, CustomStringConvertible {
  let name: String
  let node: NodeID

  init(_ text: String, in cluster: ClusterShape) throws(StudyComplaint) {
    let parts = text.split(separator: "@", omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 2, let node = cluster.node(parts[1]) else {
      throw StudyComplaint("\"\(text)\" means nothing here", hint: "such as #412 or term@n2")
    }
    (name, self.node) = (parts[0], node)
  }

  /// What it holds; nothing while the node is down.
  func text(in world: Simulator) -> String? {
    world.state(of: node).first { $0.name == name }?.text
  }

  var description: String { "\(name)@\(node)" }
}
