import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Simulation
import Terminal

/// A run of real servers: its events and its history, joined with what its programs sent, wrote and logged.
struct CapturedRun {
  /// An operation of the history with its place in the run.
  struct Call {
    let id: OperationID
    let operation: Operation
    let node: Int
    let begins: Moment
    fileprivate(set) var ends: Moment?

    var hasSucceeded: Bool { if case .ok = operation.completion { true } else { false } }
    var function: String { operation.invocation.function }

    /// What the client asked for, in the terms of the workload.
    var request: String {
      switch function {
      case "inc": "an increment under the lock"
      case "submit", "start", "done": "\(function) job \(operation.invocation.key)"
      case "lead", "fire", "clock-steps", "run-ends": report
      default: OperationWords(operation).request()
      }
    }

    /// What an operation says that a server has reported.
    var report: String {
      let (id, key): (NodeID, Value) = (NodeID(node), operation.invocation.key)
      return switch function {
      case "lead": "\(id) acts as the leader" + (key == .none ? "" : " with the token \(key)")
      case "fire": "\(id) fires the job"
      case "clock-steps": "\(id) finds its wall clock changed"
      case "run-ends": "the run ends"
      default: "\(id) \(function == "done" ? "finishes" : "starts") job \(key)"
      }
    }

    var answer: String { OperationWords(operation).answer }
  }

  let record: RunRecord
  @Boxed private(set) var capture: RunCapture
  /// By their positions in the history.
  private(set) var calls: [Call] = []
  /// The requests of each node in order, without handshakes.
  private(set) var requests: [[CapturedMessage]]
  private var messagesOfFlows: [[CapturedMessage]]

  init(_ record: RunRecord, capture: RunCapture) {
    messagesOfFlows = Array(repeating: [], count: capture.flows.count)
    for message in capture.messages { messagesOfFlows[message.flow].append(message) }
    (self.record, self.capture) = (record, capture)
    requests = Array(repeating: [], count: record.world.cluster.nodeCount)
    for message in capture.messages where message.isRequest && message.role != .handshake {
      requests[message.sender].append(message)
    }
    for event in record.recorder.events {
      for detail in event.details {
        if case .asks(let id, _) = detail {
          precondition(id.position == calls.count, "every invocation is recorded, in order")
          let operation: Operation = record.history.operations[id.position]
          calls.append(
            Call(id: id, operation: operation, node: event.node.denseIndex, begins: event.start))
        } else if case .learns(let id, _, _) = detail {
          calls[id.position].ends = event.end
        }
      }
    }
  }

  var events: ChunkedLog<TraceEvent> { record.recorder.events }
  var end: Moment { events.last?.end ?? .boot }
  var isAboutDuplicate: Bool { record.outcome.finding?.kind.hasSuffix("duplicated") == true }

  func isServer(_ node: Int) -> Bool { node < record.world.cluster.serverCount }

  func role(of node: Int) -> String {
    record.world.cluster.roles.first { $0.nodes.contains(NodeID(node)) }?.name ?? ""
  }

  func messages(on flow: CapturedFlow) -> [CapturedMessage] { messagesOfFlows[flow.number] }

  /// Until its client has closed it; a power loss closes nothing, and ends it all the same.
  func life(of flow: CapturedFlow) -> ClosedRange<Instant> {
    let opened: Moment = flow.history.opened
    let close: Moment? =
      flow.history.reported ?? flow.history.end?.moment
      ?? capture.states.first {
        $0.node == flow.key.client && $0.state == .down && opened < $0.moment
      }?
      .moment
    return opened.instant...max(opened, close ?? end).instant
  }

  /// What a client has sent while one of its operations was open.
  func traffic(of call: Call) -> ArraySlice<CapturedMessage> {
    // What a worker reports about a job is no request.
    guard !isServer(call.node) else { return [] }
    let all: [CapturedMessage] = requests[call.node]
    var (low, high): (Int, Int) = (0, all.count)
    while low < high {
      let middle: Int = (low + high) / 2
      if all[middle].sent < call.begins { low = middle + 1 } else { high = middle }
    }
    return all[low...].prefix { $0.sent < call.ends ?? end }
  }

  /// Each time that another node of a role becomes its leader.
  var leaderChanges: [(moment: Moment, node: Int)] {
    events.flatMap { event in
      event.details.compactMap {
        if case .leads(let node, true) = $0 { (event.end, node.denseIndex) } else { nil }
      }
    }
  }
}

extension Moment {
  /// Before every event.
  static let boot: Moment = Moment(event: 0, time: 0, serial: .max)

  var instant: Instant { .start + Nanoseconds(event == 0 ? 0 : time) }
}

extension TraceEvent {
  /// Before and after all that programs did in it.
  var start: Moment { moment(serial: .min) }
  var end: Moment { moment(serial: .max) }

  private func moment(serial: Int) -> Moment {
    Moment(event: Int(id.number), time: Int64(instant.nanosecondsSinceStart), serial: serial)
  }

  /// What is told of it, without log lines.
  var remarks: [Sentence] { sentences.filter { !$0.subjects.contains(.logLine) } }
}

extension CapturedMessage {
  /// Its recipient, with the port if that is a server's.
  var address: String { "\(NodeID(recipient))" + (isRequest ? ":\(port)" : "") }

  func quoted(to length: Int) -> String {
    // A word cannot be wrapped, so a long one, such as compact JSON, gets a blank after each comma.
    let words: [String] = text.split(separator: " ").map {
      $0.count > 50 ? String($0.replacing(",", with: ", ")) : String($0)
    }
    // Keys often differ only in a number at their end.
    let most: Int = max(50, length / 2)
    let short: [String] = words.joined(separator: " ").split(separator: " ")
      .map { $0.count > most ? "\($0.prefix(most - 23))...\($0.suffix(20))" : String($0) }
    return "`\(TextLayout.truncated(short.joined(separator: " "), to: length))`"
  }

  /// A request and its reply.
  func exchange(to length: Int) -> String {
    guard received != nil else {
      return "\(quoted(to: length)), which \(NodeID(recipient)) never reads"
    }
    guard let reply else { return quoted(to: length) + (role == .ordinary ? " (no reply)" : "") }
    let wait: Int64 = sent.event == 0 ? 0 : reply.sent.time - sent.time
    return "\(quoted(to: length)) -> \(reply.quoted(to: length))"
      + (wait < 500_000_000 ? "" : " (after \(TimeScale.duration(UInt64(wait))))")
      + (reply.received == nil ? ", a reply that \(NodeID(sender)) never reads" : "")
  }
}
