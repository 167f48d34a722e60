import Determinism
import ProtocolKit

/// The datagrams of a node are lost, reordered and duplicated.
struct DatagramLossFault: HostFaultType {
  static let name: String = "datagram-loss"
  static let key: UInt64 = 87
  static let evidence: HostEffect = .datagramsDisturbed
  static let layer: FaultLayer = .traffic
  static let timing: FaultTiming = .whenMet
  static let traits: [FaultTrait] = [.delaysReplies]
  static let keys: [FaultParameter] =
    FaultParameter.connections + [
      FaultParameter(
        "loss", as: .ratio, absence: .standard(.ratio(Ratio(3, in: 10)), "0.3"),
        meaning: "the share of datagrams that are lost"),
      FaultParameter(
        "reordering", as: .ratio, absence: .standard(.ratio(Ratio(3, in: 10)), "0.3"),
        meaning: "the share of the rest that are late"),
      FaultParameter(
        "duplication", as: .ratio, absence: .standard(.ratio(Ratio(1, in: 10)), "0.1"),
        meaning: "the share of the rest that arrive twice"),
    ]
  static let usualLength: Nanoseconds? = nil
  static let guide: FaultGuide = FaultGuide(
    summary: "UDP datagrams between a node and others are lost, reordered and duplicated.",
    semantics: """
      It hits both directions. A late datagram or a copy takes up to 512 ms longer. TCP, loopback \
      and DNS lookups are unaffected; port 53 is hit only if you set port: 53.
      """)

  let node: NodeID
  let values: ParameterValues

  private func share(_ name: String) -> HostFault.PerMillion { (values[name] as Ratio).perMillion }

  var action: HostFault {
    .loseDatagrams(
      connections, loss: share("loss"), reordering: share("reordering"),
      duplication: share("duplication"))
  }
  var description: String { "datagram loss of \(ends)" }
  var predicate: String? { "loses, reorders and duplicates the UDP datagrams of \(ends)" }
}

extension FaultKind {
  /// The datagrams of a node are lost, reordered and duplicated.
  public static let datagramLoss: FaultKind = FaultKind(DatagramLossFault.self)
}
