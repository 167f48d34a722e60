import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Simulation

/// The logs of all nodes of a run of real servers in one order, with its faults, leaders and operations.
package struct MergedLog {
  package struct Entry {
    package enum Kind: String {
      case log, error, fault, leader, operation
    }

    package let kind: Kind
    /// Nanoseconds since the boot ended.
    package let time: Int64
    /// Nil for what happens to the world.
    package let node: Int?
    package let text: String
    /// Of an operation: when and how it ended, and its requests with their replies.
    package fileprivate(set) var end: (time: Int64, outcome: String)?
    package fileprivate(set) var traffic: [String] = []
    fileprivate let moment: Moment

    /// Whether it has a value as a word of its own, and not as a part of a time or an address.
    package func mentions(_ value: String) -> Bool {
      ([text] + traffic).contains { ArraySlice($0.utf8).place(ofNumber: Array(value.utf8)) != nil }
    }
  }

  private static let mostRequests: Int = 40

  package private(set) var entries: [Entry] = []
  let run: CapturedRun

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
      Entry(kind: kind, time: run.capture.time(of: moment), node: node, text: text, moment: moment))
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
      add(.operation, at: request.sent, on: request.sender, text: request.exchange(to: 80))
      let end: Moment? = request.reply?.received
      finishOperation(at: end ?? request.sent, as: end == nil ? "info" : "ok", traffic: [request])
    }
  }

  private mutating func finishOperation(
    at end: Moment, as outcome: String, traffic: [CapturedMessage]
  ) {
    let more: Int = traffic.count - Self.mostRequests
    entries[entries.count - 1].end = (run.capture.time(of: end), outcome)
    entries[entries.count - 1].traffic =
      (more > 0 ? [StoryWords.count(more, noun: "earlier request")] : [])
      + traffic.suffix(Self.mostRequests).map { "\($0.address) \($0.exchange(to: 240))" }
  }
}
