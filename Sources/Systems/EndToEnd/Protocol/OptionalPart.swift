import ProtocolKit

/// A node of an embedded family that a cluster may lack; reports then leave that family's rules out.
struct OptionalPart<Link: Embedding>: EmbeddingHost, ClusterFacade {
  typealias Message = Link.Outer
  typealias Configuration = Link.Inner.Configuration?
  typealias Rules = EmbeddedRules<Self>

  var embedded: Embedded<Link>

  static func groups(in configuration: Configuration) -> [Link.Inner.Configuration] {
    configuration.map { [$0] } ?? []
  }

  init(id: NodeID, configuration: Configuration, recovery: Recovery) throws(RecoveryFailure) {
    guard let configuration else { preconditionFailure("a part with nodes has a configuration") }
    embedded = try Embedded(id: id, configuration: configuration, recovery: recovery)
  }

  @inline(__always)
  mutating func forward(
    input: MachineInput<Message>, _ effects: inout Effects<Message>
  ) throws(InvariantViolation) -> JournalFailureResponse {
    try embedded.handle(input: input, &effects)
  }

  func name(of timer: RawTimer) -> String { embedded.name(ofRaw: timer) }

  var isLeading: Bool { embedded.isLeading }
}
