import Histories
import OrreryDrivers
import ProtocolKit
import Supervisor
import Text

/// The stdin and stdout of one process of a driver, in Maelstrom's envelope.
struct DriverLink {
  /// What a line on stdout is.
  enum Reading {
    /// Libraries print to stdout, so a line that is no message belongs to the log.
    case logLine
    /// The body of the answer to the last request.
    case reply(JSON)
    /// A message that answers something else, as the rest of a sentence about the node.
    case stray(String)
    /// A response in which `clients.http` finds no value.
    case misfit(HTTPTranslator.Misfit)
  }

  private let host: TapedHost
  /// The number of a stand-in among the commands of its host; nil for the node's program.
  let command: Int?
  private var messageID: Int64 = 0
  /// Nil unless the driver is Orrery's HTTP client.
  private var translator: HTTPTranslator?
  private weak var cluster: Cluster?
  /// How the servers' processes stood at the last request of that client.
  private var standings: [ProcessFaults.Standing] = []

  init(to host: TapedHost, command: Int?) {
    self.command = command
    self.host = host
  }

  /// Tells a driver that has started who it is, and which server to use.
  mutating func initialize(
    as node: HostedNode, of server: HostedNode, for workload: WorkloadOptions, in cluster: Cluster,
    numbered number: Int64
  ) {
    let name = { (node: HostedNode) -> JSON in .text(node.host.name) }
    let fields: [(key: String, value: JSON)] = [
      ("node_id", name(node)), ("node_ids", .list(cluster.members(ofRole: server.role).map(name))),
      ("server", name(server)),
      ("workload", .text(workload.workload.rawValue)),
    ]
    self.cluster = cluster
    translator = workload.http.map {
      HTTPTranslator(
        $0, of: host.name, server: server.host.name)
    }
    let own: [(key: String, value: JSON)] =
      workload.workload == .topic ? workload.topic.initFields : []
    send(.body("init", with: fields + own), numbered: number)
  }

  mutating func send(_ body: JSON, numbered number: Int64) {
    (messageID, standings) = (number, currentStandings)
    let body: JSON = translator?.message(for: body, numbered: messageID) ?? body
    let packet: Packet = Packet(
      from: "c1", to: host.name, body: body.adding("msg_id", value: .integer(messageID)))
    let line: String = packet.line(numbered: Int(messageID))
    if let command { host.feed(line, toCommand: command) } else { host.feed(line) }
  }

  mutating func read(_ line: String) -> Reading {
    guard let body = (try? JSON(parsing: line))?["body"], body.members != nil else {
      return .logLine
    }
    guard body["in_reply_to"]?.integer != messageID else { return translated(body) }
    return .stray("wrote \(line.clipped(to: 200)), in which in_reply_to should be \(messageID)")
  }

  /// Those of all servers, since the one that was asked may pass on the response of another.
  private var currentStandings: [ProcessFaults.Standing] {
    guard translator != nil, let cluster else { return [] }
    return cluster.servers.map { $0.faults.standing }
  }

  private mutating func translated(_ body: JSON) -> Reading {
    let hasLostProcess: Bool =
      standings != currentStandings || standings.contains(where: \.isEnding)
    do throws(HTTPTranslator.Misfit) {
      return .reply(try translator?.reply(from: body, hasLostProcess: hasLostProcess) ?? body)
    } catch {
      return .misfit(error)
    }
  }
}
