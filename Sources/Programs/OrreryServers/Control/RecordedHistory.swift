import Determinism
import Histories
import OrreryTCP
import ProtocolKit
import Supervisor

/// The operations that the programs of all nodes have recorded, as Jepsen's events in JSON Lines.
struct RecordedHistory {
  /// One of a program's processes; it has one operation open at most.
  private struct Process {
    /// Its number in the history, which is new after an unknown outcome.
    let number: Int
    var invocation: String?
  }

  static let mebibytes: Int = 64
  private static let keys: [String] = ["type", "f", "value", "key", "process", "final"]
  private static let types: [String] = ["invoke", "ok", "fail", "info"]

  private(set) var bytes: [UInt8] = []
  /// The first test program that has ended without a history of its own.
  var silentNode: NodeID?
  private var processes: SortedMap<String, Process> = SortedMap()
  private var processCount: Int = 0
  private(set) var hasOverflowed: Bool = false

  var isFull: Bool { bytes.count >= Self.mebibytes << 20 }

  /// Notes that an event is missing; true the first time.
  mutating func overflow() -> Bool {
    defer { hasOverflowed = true }
    return !hasOverflowed
  }

  /// Adds the event in the body of a request, and returns its line.
  mutating func add(_ body: [UInt8], of node: HostedNode) throws(HTTPResponse) -> String {
    let event: JSON = try Self.event(in: body)
    let own: JSON = event["process"] ?? .integer(0)
    // A program that starts again knows nothing of its earlier operations.
    let name: String = "\(node.id.denseIndex) \(node.lives) \(own.line)"
    var process: Process = processes[name] ?? Process(number: processCount)
    let type: String? = event["type"]?.string
    guard (type == "invoke") == (process.invocation == nil) else {
      throw Self.refusal(
        type == "invoke"
          ? "process \(own.line) has an open operation; give each thread a process of its own"
          : "process \(own.line) has no open operation; record its invoke first")
    }
    let others: [(key: String, value: JSON)] = event.members?.filter { $0.key != "process" } ?? []
    let line: String = JSON.object([("process", .integer(process.number))] + others).line + "\n"
    do throws(HistoryError) {
      _ = try HistoryReader.read((process.invocation ?? "") + line, format: .json)
    } catch {
      throw Self.refusal(error.message)
    }
    processCount = max(processCount, process.number + 1)
    process.invocation = type == "invoke" ? line : nil
    processes[name] = type == "info" ? nil : process
    bytes += line.utf8
    return line
  }

  private static func event(in body: [UInt8]) throws(HTTPResponse) -> JSON {
    guard let text = String(validating: body, as: UTF8.self) else {
      throw refusal("an operation must be text in UTF-8")
    }
    let event: JSON
    do throws(HistoryError) {
      event = try JSON(parsing: text)
    } catch {
      throw refusal("\(error)")
    }
    guard let members = event.members, types.contains(event["type"]?.string ?? ""),
      event["f"]?.string != nil
    else {
      throw refusal(
        "an operation needs f and a type, which is invoke, ok, fail or info,\n"
          + #"as in {"type": "invoke", "f": "write", "value": 1}"#)
    }
    if let unknown = members.first(where: { !keys.contains($0.key) }) {
      throw refusal("unknown key \"\(unknown.key)\"; there are \(Sentence.list(keys))")
    }
    return event
  }

  private static func refusal(_ text: String) -> HTTPResponse {
    HTTPResponse(.badRequest, text: text)
  }
}
