import Determinism
import Histories
import OrreryDrivers
import ProtocolKit
import Text

extension Request {
  /// Whether an error tells the state of the data, which only a server that works can do.
  ///
  /// A conflict, or a lock that is held, may be all that a broken one ever says.
  func isAnswered(by code: ErrorCode?, in workload: WorkloadOptions.Name) -> Bool {
    switch (function, code) {
    case ("read", .keyDoesNotExist): workload == .register
    case ("cas", .keyDoesNotExist), ("cas", .preconditionFailed), ("dequeue", .keyDoesNotExist):
      true
    default: false
    }
  }
}

extension Verdicts {
  /// Takes in a reply of the type `corrupt`; filler never enters the history, so only a driver can check it.
  func record(corruption reply: JSON, from server: HostedNode, at client: HostedNode) {
    let rule: Rule = Rule(
      "values-intact", "a server returns the bytes that were written",
      because: "The driver has checked the filler of a value that it read back.")
    let text: String = (reply["text"]?.string ?? reply.line).clipped(to: 200)
    record(
      rule.broken(
        "a read returned damaged data", detail: "\(client.id), asking \(server.id), found: \(text)"
      ).observed(at: client.id))
  }
}
