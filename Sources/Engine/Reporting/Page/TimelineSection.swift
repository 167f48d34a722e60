import Exploration
import ProtocolKit
import Simulation
import Terminal

/// The part of a page that shows a run of real servers on one axis of time; times are in microseconds.
struct TimelineSection: Encodable {
  /// An entry of the merged log, as an array: that takes half of what an object would.
  private struct Row: Encodable {
    let entry: MergedLog.Entry

    func encode(to encoder: any Encoder) throws {
      var fields: any UnkeyedEncodingContainer = encoder.unkeyedContainer()
      try fields.encode(entry.time / 1_000)
      try fields.encode(entry.node ?? -1)
      try fields.encode(entry.kind.rawValue)
      try fields.encode(TextLayout.truncated(entry.text, to: 1_000))
      guard let (time, outcome) = entry.end else { return }
      try fields.encode(time / 1_000)
      try fields.encode(outcome)
      try fields.encode(entry.traffic)
    }
  }

  private struct State: Encodable {
    let node: Int
    let time: Int64
    let state: String
  }

  /// Of more log lines, the last are kept.
  private static let mostLines: Int = 200_000

  private let nodes: [PageData.Lane]
  private let faults: [FaultBand]
  private let states: [State]
  private let rows: [Row]
  /// The replies that were sent and never read: the time, the sender and the recipient of each.
  private let unread: [[Int]]
  private let omitted: Int
  private let end: UInt64
  /// Where the story begins, and where it ends.
  private let story: [UInt64]

  init(_ log: MergedLog, story: Story?, data: PageData) {
    (nodes, faults, end) = (data.lanes, data.faults, data.end)
    states = log.states.map { State(node: $0.node, time: $0.time / 1_000, state: $0.state) }
    unread = log.unreadReplies.suffix(Self.mostLines).map {
      [Int($0.time / 1_000), $0.sender, $0.recipient]
    }
    omitted = max(0, log.entries.count { $0.kind == .log } - Self.mostLines)
    var surplus: Int = omitted
    rows = log.entries.filter { entry in
      guard entry.kind == .log, surplus > 0 else { return true }
      surplus -= 1
      return false
    }.map(Row.init)
    self.story = [
      story?.clients.first?.asked_ns ?? story?.happened.first?.ns, story?.happened.last?.ns,
    ]
    .compactMap { $0.map { $0 / 1_000 } }
  }

  var html: String {
    """
    <section class="timeline">
    <h2>Timeline</h2>
    <style>\(Self.style)</style>
    <noscript><p>The timeline needs JavaScript; <code>orrery logs</code> prints the same log.</p></noscript>
    \(PageData.element(holding: self))
    \(PageScripts.timeline)
    </section>
    """
  }
}
