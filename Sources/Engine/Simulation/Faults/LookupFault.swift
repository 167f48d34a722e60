import Determinism
import ProtocolKit

/// The lookups of a node fail.
struct LookupFault: HostFaultType {
  static let name: String = "dns-failure"
  static let key: UInt64 = 67
  static let evidence: HostEffect = .lookupsFailed
  static let layer: FaultLayer = .names
  static let timing: FaultTiming = .whenMet
  static let traits: [FaultTrait] = [.blocksWork, .hitsNewConnections]
  static let keys: [FaultParameter] = [
    .text("name", without: "all names", meaning: "the name that does not resolve"),
    FaultParameter(
      "error", as: .name(noun: "error", among: HostFault.LookupError.allCases.map(\.rawValue)),
      absence: .standard(.text("servfail"), "servfail"), meaning: "how a lookup fails"),
  ]
  static let usualLength: Nanoseconds? = nil
  static let guide: FaultGuide = FaultGuide(
    summary:
      "A node cannot resolve the names of other nodes, roles and hostnames.",
    semantics:
      "Answers that the node has cached hold until their TTL is over. Its own name and "
      + "localhost still resolve. Open connections and numeric addresses are unaffected.")

  let node: NodeID
  let values: ParameterValues

  var action: HostFault {
    .failLookups(
      of: values[optional: "name"],
      with: HostFault.LookupError(rawValue: values["error"]) ?? .servfail)
  }
  var description: String { "DNS failure at \(node)" }
  var predicate: String? { "makes the DNS lookups of \(node) fail" }
}

extension FaultKind {
  /// The lookups of a node fail.
  public static let dnsFailure: FaultKind = FaultKind(LookupFault.self)
}
