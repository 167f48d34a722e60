import Histories
import OrreryTCP
import ProtocolKit
import Simulation
import Supervisor
import Text

/// The routes by which a test looks into a node: its files, and the output of a command.
///
/// Neither is a fault, so no shrinking leaves one out.
struct NodeAccess {
  private static let mostOutput: Int = 8 << 20

  let cluster: Cluster
  let node: HostedNode

  func file(at encoded: Substring) throws(HTTPResponse) -> HTTPResponse {
    guard let path = Self.decoding(encoded), !path.utf8.contains(0) else {
      throw HTTPResponse(.badRequest, text: "the path must be percent-encoded UTF-8")
    }
    switch node.host.entry(at: path) {
    case .file(let bytes): return HTTPResponse(file: bytes)
    case .folder(let names): return HTTPResponse(json: JSON.list(names.map(JSON.text)).line)
    case .tooLarge:
      throw HTTPResponse(
        .contentTooLarge, text: "\(path) has more than \(NodeEntry.largestFile >> 20) MiB")
    case .missing: throw HTTPResponse(.notFound, text: "\(node.id) has no file \(path)")
    }
  }

  /// Answers once the command has ended.
  func run(for caller: Caller) throws(HTTPResponse) {
    let body: JSON? = try? JSON(parsing: String(decoding: caller.call.request.body, as: UTF8.self))
    let listed: JSON? = body?.members?.first { $0.key == "command" }?.value
    let given: [JSON] = if case .list(let all) = listed { all } else { [] }
    let words: [String] = given.compactMap(\.string).filter { !$0.utf8.contains(0) }
    guard words.count == given.count, words.first?.isEmpty == false else {
      throw HTTPResponse(
        .badRequest, text: #"the body must name a command, as in {"command": ["ls", "/data"]}"#)
    }
    guard !node.isClient, node.state != .finished else {
      throw HTTPResponse(
        .conflict, text: "\(node.id) runs no server, beside which a command could run")
    }
    var output: String = ""
    let command: NodeCommand = node.commands.add(
      words, hiding: cluster.options.plan.secrets, isAskedByProgram: true
    ) {
      [unowned cluster, id = node.id] outcome in
      caller.call.response = Self.response(to: outcome, on: id, with: output)
      cluster.alert(caller.node)
    }
    command.listener = { if output.utf8.count < Self.mostOutput { output += $0 + "\n" } }
    cluster.alert(node.id)
  }

  /// A shell's codes stand for a signal and for a program that cannot be started.
  private static func response(
    to outcome: NodeCommand.Outcome, on node: NodeID, with output: String
  ) -> HTTPResponse {
    let (code, text): (Int32, String)
    switch outcome {
    case .ended(.exited(let own)): (code, text) = (own, output)
    case .ended(.killed(let signal)): (code, text) = (128 + signal, output)
    case .stoppedProgram: (code, text) = (0, output)
    case .notStarted(let cause): (code, text) = (127, "the command \(cause)\n")
    default:
      return HTTPResponse(.unavailable, text: "\(node) went down before the command had ended")
    }
    return HTTPResponse(
      json: JSON.object([("exit_code", .integer(code)), ("output", .text(text))]).line)
  }

  private static func decoding(_ text: Substring) -> String? {
    var (bytes, rest): ([UInt8], ArraySlice<UInt8>) = ([], Array(text.utf8)[...])
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "%") else {
        bytes.append(byte)
        continue
      }
      guard rest.count >= 2,
        let value = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16)
      else { return nil }
      bytes.append(value)
      rest.removeFirst(2)
    }
    return String(validating: bytes, as: UTF8.self)
  }
}
