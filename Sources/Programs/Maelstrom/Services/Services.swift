import Determinism
import Histories
import OrreryDrivers
import ProtocolKit
import Text

/// The machine that hosts Maelstrom's services; no fault reaches it.
struct Services: StateMachine {
  typealias Timer = NoTimer

  enum Name: String {
    case linearizable = "lin-kv"
    case sequential = "seq-kv"
    case lastWriteWins = "lww-kv"
    case timestamps = "lin-tso"
  }

  private let session: Session
  private var linearizable: KeyValueState = KeyValueState()
  private var sequential: SequentialStore = SequentialStore()
  private var lastWriteWins: LastWriteWinsStore = LastWriteWinsStore()
  private var timestamp: Int = 0

  init(id: NodeID, configuration: Session, recovery: Recovery) {
    session = configuration
  }

  func start(_ effects: inout Effects<Packet>) {}

  mutating func receive(_ packet: Packet, from sender: NodeID, _ effects: inout Effects<Packet>) {
    // A reply that was sent under a service's name would be answered for ever.
    guard let name = Name(rawValue: packet.destination), Name(rawValue: packet.source) == nil
    else { return }
    let request = packet.body
    let reply = answer(request, to: name, from: packet.source, by: effects.choose())
      .adding("in_reply_to", value: request["msg_id"] ?? .null)
    if name == .sequential, let (writes, current) = sequential.staleness {
      effects.note(
        """
        seq-kv answers from a stale state, \(writes) \(writes == 1 ? "write" : "writes") behind; \
        the latest value is \(current?.line.clipped(to: 80) ?? "absent")
        """
      )
    }
    session.send(Packet(from: name.rawValue, to: packet.source, body: reply), with: &effects)
  }

  private mutating func answer(
    _ body: JSON, to service: Name, from client: String, by draw: Draw
  ) -> JSON {
    switch (service, KeyValueRequest(body)) {
    case (.timestamps, _) where body["type"]?.string == "ts":
      timestamp += 1
      return .body("ts_ok", with: [("ts", .integer(timestamp - 1))])
    case (.timestamps, _), (_, nil):
      return ErrorCode.notSupported.body("\(service.rawValue) has no such operation")
    case (.linearizable, let request?): return request.apply(to: &linearizable)
    case (.sequential, let request?): return sequential.answer(request, of: client, by: draw)
    case (.lastWriteWins, let request?): return lastWriteWins.answer(request, by: draw)
    }
  }
}
