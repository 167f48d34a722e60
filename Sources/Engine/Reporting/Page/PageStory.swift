import Determinism
import Exploration
import ProtocolKit
import Simulation

/// The diagram of a story as the script of a page draws it; times are in microseconds.
struct PageStory: Encodable {
  /// An event, or a message that an event sent in vain.
  struct Row: Encodable {
    var kind: Diagram.Row.Kind
    let event: UInt64
    let time: UInt64
    /// The node at which it happens, and the sender of a message.
    var lane: Int?
    var from: Int?
    /// The event that sent the message.
    var sent: UInt64?
    var label: String
    var note: String = ""
    /// Which of several notes says most about the violation.
    var gist: String?
    /// The number of its step.
    var step: Int?
    var isViolation: Bool = false
  }

  /// A client operation on which the verdict rests.
  struct Operation: Encodable {
    let lane: Int?
    let text: String
    let begins: UInt64
    let ends: UInt64?
    let isImpossible: Bool
  }

  /// The nodes from left to right.
  let lanes: [Int]
  let rows: [Row]
  let operations: [Operation]

  init(_ story: Story, of record: RunRecord) {
    let (nodes, events) = (record.world.cluster.roles.flatMap(\.nodes), record.recorder.events)
    let topics = Topics(of: record)
    let lane = { (name: String?) in nodes.first { $0.description == name }?.denseIndex }
    let recorded = { (number: UInt64?) -> TraceEvent? in
      number.flatMap { $0 >= 1 && $0 <= events.count ? events[Int($0) - 1] : nil }
    }
    var rows = story.diagram.rows.compactMap { drawn -> Row? in
      guard let event = drawn.traced(in: events) else { return nil }
      var row = Row(event)
      // On an untimed path a loss is a step of its own, and not part of the one that sent the message.
      if drawn.kind == .lost, !record.isUntimed { row.sent = row.event }
      (row.kind, row.lane, row.from) = (drawn.kind, lane(drawn.node), lane(drawn.from))
      (row.label, row.note, row.isViolation) = (drawn.label, drawn.note, drawn.is_violation)
      row.gist = drawn.gist(of: event, about: topics)
      return row
    }
    for (number, step) in zip(1..., story.happened) {
      if let place = rows.firstIndex(where: { $0.event == step.event && $0.sent != $0.event }) {
        rows[place].step = rows[place].step ?? number
      } else if let event = recorded(step.event) {
        var row = record.world.hasHosts ? Row(event, told: step) : Row(event)
        row.step = number
        rows.append(row)
      }
    }
    self.rows = rows.enumerated().sorted {
      ($0.element.event, $0.element.kind == .lost ? 1 : 0, $0.offset)
        < ($1.element.event, $1.element.kind == .lost ? 1 : 0, $1.offset)
    }.map(\.element)
    // A step may be at a node for which the diagram in a terminal has no room.
    let named = story.diagram.lanes.compactMap(lane) + rows.flatMap { [$0.lane, $0.from] }
    lanes = named.reduce(into: []) { if let lane = $1, !$0.contains(lane) { $0.append(lane) } }
    operations = story.clients.map {
      Operation(
        lane: lane($0.node), text: "\($0.request) \u{2192} \($0.result)",
        begins: ($0.asked_ns + 500) / 1_000, ends: $0.answered_ns.map { ($0 + 500) / 1_000 },
        isImpossible: $0.is_impossible)
    }
  }
}

extension Diagram.Row {
  /// Nil for a fault; of a real server's lost reply only the time is known.
  fileprivate func traced(in events: ChunkedLog<TraceEvent>) -> TraceEvent? {
    if kind != .fault, let event, event >= 1, event <= events.count {
      return events[Int(event) - 1]
    }
    return kind == .lost ? events.last { $0.instant.nanosecondsSinceStart <= ns } : nil
  }

  /// The note that says most about the violation, if the row has others too.
  fileprivate func gist(of event: TraceEvent, about topics: Topics) -> String? {
    guard kind != .lost, let best = topics.mostTelling(of: event.sentences) else { return nil }
    let text: String = StoryWords.note(best.text, at: event.node)
    return note.contains(text) && note != text ? text : nil
  }
}

extension PageStory.Row {
  /// The timer or the segment that woke a real server says nothing, so its row has the words of the step.
  fileprivate init(_ event: TraceEvent, told step: Story.Step) {
    self.init(event)
    guard kind != .fault else { return }
    (kind, from, sent) = (.step, nil, nil)
    (label, note) = ("", StoryWords.note(step.text, at: event.node))
    // Its first words say what happens.
    gist = note
  }

  fileprivate init(_ event: TraceEvent) {
    self.init(
      kind: .step, event: event.id.number, time: event.instant.microseconds, label: event.text)
    lane = event.kind.isOfWorld ? nil : event.node.denseIndex
    switch event.content {
    case .message(let message, let sender):
      (kind, from, label) = (.message, sender.denseIndex, message)
      sent = event.cause == .genesis ? nil : event.cause.number
    case .timer: kind = .timer
    case .fault: (kind, lane) = (.fault, nil)
    case .other: return
    }
  }
}
