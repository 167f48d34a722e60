import OrreryBase
import Reporting
import Determinism
import Exploration
import Histories
import OrreryCapture
import ProtocolKit
import Simulation

/// A run of real servers: its events and its history, joined with what its programs sent, wrote and logged.
struct CapturedRun {
  /// A workload operation from the run's history, with the node that invoked it and when it began and completed.
  struct Call {
    let id: OperationID
    let operation: Operation
    let node: Int
    let begins: Moment
    /// When the operation completed; nil if it never did.
    fileprivate(set) var ends: Moment?

    var hasSucceeded: Bool { if case .ok = operation.completion { true } else { false } }
    var function: String { operation.invocation.function }

    /// The operation's request in words, in the terms of the workload, such as `submit job 7`.
    var request: String {
      switch function {
      case "inc": "an increment under the lock"
      case "submit", "start", "done": "\(function) job \(operation.invocation.key)"
      case "lead", "fire", "clock-steps", "run-ends": report
      default: OperationWords(operation).request()
      }
    }

    /// The operation as a clause, for operations by which a server reports its own action, such as starting a job.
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

    /// The result of the operation in words.
    var answer: String { OperationWords(operation).answer }
  }

  let record: RunRecord
  @Boxed private(set) var capture: RunCapture
  /// All operations, indexed by their positions in the history.
  private(set) var calls: [Call] = []
  /// The operations that show the violation.
  private(set) var toldOperations: [OperationID]
  /// Whether the finding is an anomaly of a history that a test program has written.
  private(set) var isAboutTestHistory: Bool = false
  /// The requests that each node sent, in order and without handshakes, indexed by node.
  private(set) var requests: [[CapturedMessage]]
  /// The messages of each connection, indexed by the number of its flow.
  private var messagesOfFlows: [[CapturedMessage]]

  init(_ record: RunRecord, capture: RunCapture) {
    messagesOfFlows = Array(repeating: [], count: capture.flows.count)
    for message in capture.messages { messagesOfFlows[message.flow].append(message) }
    (self.record, self.capture, toldOperations) = (record, capture, record.toldOperations)
    requests = Array(repeating: [], count: record.world.cluster.nodeCount)
    for message in capture.messages where message.isRequest && message.role != .handshake {
      requests[message.sender].append(message)
    }
    if let history = TestHistory(of: record, capture: capture) {
      (calls, toldOperations, isAboutTestHistory) = (history.calls, history.told, true)
      return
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

  /// Whether the run has only one node, which then needs no name.
  var isAlone: Bool { record.world.cluster.nodeCount == 1 }

  func title(of node: Int) -> String {
    isAlone && !isServer(node) ? "the command" : "\(NodeID(node))"
  }

  func isServer(_ node: Int) -> Bool { node < record.world.cluster.serverCount }

  func role(of node: Int) -> String {
    record.world.cluster.roles.first { $0.nodes.contains(NodeID(node)) }?.name ?? ""
  }

  func messages(on flow: CapturedFlow) -> [CapturedMessage] { messagesOfFlows[flow.number] }

  /// The time for which a connection was open, as its client saw it.
  ///
  /// A power loss of the client closes nothing, but ends the connection all the same.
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

  /// The requests that a client sent between the invocation and the completion of one of its operations.
  func traffic(of call: Call) -> ArraySlice<CapturedMessage> {
    // What a worker reports about a job is no request.
    guard !isServer(call.node) else { return [] }
    let all: [CapturedMessage] = requests[call.node]
    return all[all.partitioningIndex { call.begins <= $0.sent }...].prefix {
      $0.sent < call.ends ?? end
    }
  }

  /// Each moment at which a node became the leader among the nodes of its role (its group in the scenario).
  var leaderChanges: [(moment: Moment, node: Int)] {
    events.flatMap { event in
      event.details.compactMap {
        if case .leads(let node, true) = $0 { (event.end, node.denseIndex) } else { nil }
      }
    }
  }
}

extension Moment {
  /// The boundary between the cluster's boot and the run: ordered after all of the boot and before every event.
  static let boot: Moment = Moment(event: 0, time: 0, serial: .max)

  /// The virtual time of the moment; every moment of the boot maps to the start of the run.
  var instant: Instant { .start + Nanoseconds(event == 0 ? 0 : time) }

  /// The virtual time from an earlier moment to this one.
  func elapsed(since earlier: Moment) -> Nanoseconds { Nanoseconds(time - earlier.time) }
}

extension TraceEvent {
  /// A moment before everything that the simulated programs did while the simulator processed this event.
  var start: Moment { moment(serial: .min) }
  /// A moment after everything that the simulated programs did while the simulator processed this event.
  var end: Moment { moment(serial: .max) }

  private func moment(serial: Int) -> Moment {
    Moment(event: Int(id.number), time: Int64(instant.nanosecondsSinceStart), serial: serial)
  }

  /// The simulator's own notes on what happened in this event, without the log lines of programs.
  var remarks: [Sentence] { sentences.filter { !$0.subjects.contains(.logLine) } }
}

extension CapturedMessage {
  /// A reply that takes this long has its delay stated; healthy replies are much faster.
  private static let notableWait: Nanoseconds = .milliseconds(500)

  /// The recipient of the message, with the server's port if the message is a request.
  var address: String { "\(NodeID(recipient))" + (isRequest ? ":\(port)" : "") }

  /// The decoded message in backticks, cut to `length` characters.
  func quoted(to length: Int) -> String { "`\(Quotation.fitting(text, into: length))`" }

  /// This request and its reply as quotes of at most `length` characters each, with any delay or loss.
  func exchange(to length: Int) -> String {
    guard received != nil else {
      return "\(quoted(to: length)), which \(NodeID(recipient)) never reads"
    }
    guard let reply else { return quoted(to: length) + (role == .ordinary ? " (no reply)" : "") }
    let wait: Nanoseconds = sent.event == 0 ? .zero : reply.sent.elapsed(since: sent)
    return "\(quoted(to: length)) -> \(reply.quoted(to: length))"
      + (wait < Self.notableWait ? "" : " (after \(TimeScale.duration(UInt64(wait.count))))")
      + (reply.received == nil ? ", a reply that \(NodeID(sender)) never reads" : "")
  }
}
