package import Reporting
import Determinism
package import Exploration
import Histories
package import OrreryCapture
import ProtocolKit
import Simulation

extension MergedLog {
  /// Merges the log lines, operations, faults and leader changes of a run into one log, ordered by time.
  ///
  /// The run's events must have been recorded.
  package init(_ record: RunRecord, capture: RunCapture) {
    let unread: [CapturedMessage] = capture.messages.filter {
      $0.received == nil && $0.request != nil && $0.role != .handshake
    }
    self.init(
      entries: LogMerger(of: CapturedRun(record, capture: capture)).entries.map(\.entry),
      states: capture.states.map { ($0.node, capture.time(of: $0.moment), $0.state.rawValue) },
      unreadReplies: unread.map { (capture.time(of: $0.sent), $0.sender, $0.recipient) },
      downtimes: NodeDowntime.all(in: capture))
  }
}

extension MergedLog.Entry {
  /// Whether the entry's text or messages contain `value` as a word of its own, and not as part of a time or an
  /// address.
  package func mentions(_ value: String) -> Bool {
    ([text] + traffic).contains { ArraySlice($0.utf8).index(ofNumber: Array(value.utf8)) != nil }
  }
}

extension NodeDowntime {
  /// Every period in which a node of a captured run was down.
  package static func all(in capture: RunCapture) -> [NodeDowntime] {
    var all: [NodeDowntime] = []
    for (node, moment, state) in capture.states {
      if state == .down {
        all.append(NodeDowntime(lane: node, from: moment.event))
      } else if let last = all.lastIndex(where: { $0.lane == node }), all[last].to == nil {
        all[last].to = moment.event
      }
    }
    return all
  }
}

/// Collects the entries of a merged log from a captured run, and sorts them by time.
private struct LogMerger {
  typealias Entry = MergedLog.Entry

  /// An operation shows at most this many of its last requests, so that a loop of retries cannot flood the log.
  private static let mostRequests: Int = 40
  /// How many characters of a message are quoted where the message is the entry itself, and so must fit a row.
  private static let entryQuote: Int = 80
  /// How many characters of a message are quoted in the traffic of an operation, which is shown only on request.
  private static let trafficQuote: Int = 240

  private(set) var entries: [(moment: Moment, entry: Entry)] = []
  private let run: CapturedRun

  init(of run: CapturedRun) {
    self.run = run
    for line in run.capture.lines {
      add(line.isError ? .error : .log, at: line.moment, on: line.node, text: line.text)
    }
    for event in run.events {
      if event.kind.isOfWorld || [.aimedCrash, .aimedRestart].contains(event.kind) {
        add(.fault, at: event.start, on: nil, text: event.text)
      }
      for remark in event.remarks where remark.subjects.contains(.destruction) {
        add(.fault, at: event.end, on: nil, text: remark.text)
      }
    }
    for (moment, node) in run.leaderChanges {
      add(.leader, at: moment, on: node, text: "becomes the leader of \(run.role(of: node))")
    }
    if let moment = run.capture.overflow {
      add(
        .fault, at: moment, on: nil,
        text: "traffic is not recorded from here on: it exceeds 256 MiB")
    }
    addOperations()
    entries.sort { $0.moment < $1.moment }
  }

  private mutating func add(_ kind: Entry.Kind, at moment: Moment, on node: Int?, text: String) {
    entries.append(
      (moment, Entry(kind, time: run.capture.time(of: moment), node: node, text: text)))
  }

  private mutating func addOperations() {
    for call in run.calls {
      add(.operation, at: call.begins, on: call.node, text: "\(call.request) -> \(call.answer)")
      let outcome: String =
        call.hasSucceeded ? "ok" : call.operation.completion == .fail ? "fail" : "info"
      finishOperation(at: call.ends ?? run.end, as: outcome, traffic: Array(run.traffic(of: call)))
    }
    guard run.calls.isEmpty else { return }
    // A test program has no history, so each of its requests stands for an operation.
    for request in run.requests.joined() where !run.isServer(request.sender) {
      add(
        .operation, at: request.sent, on: request.sender,
        text: request.exchange(to: Self.entryQuote))
      let end: Moment? = request.reply?.received
      finishOperation(at: end ?? request.sent, as: end == nil ? "info" : "ok", traffic: [request])
    }
  }

  private mutating func finishOperation(
    at end: Moment, as outcome: String, traffic: [CapturedMessage]
  ) {
    let more: Int = traffic.count - Self.mostRequests
    entries[entries.count - 1].entry.end = (run.capture.time(of: end), outcome)
    entries[entries.count - 1].entry.traffic =
      (more > 0 ? [StoryWords.count(more, noun: "earlier request")] : [])
      + traffic.suffix(Self.mostRequests).map {
        "\($0.address) \($0.exchange(to: Self.trafficQuote))"
      }
  }
}
