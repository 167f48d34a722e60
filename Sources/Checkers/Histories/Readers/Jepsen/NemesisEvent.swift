public import Determinism

/// What Jepsen's nemesis did: it injected a fault, or healed one.
public struct NemesisEvent: Hashable, Sendable {
  /// Its `:f`, such as `start-partition`.
  public let function: String
  /// Its `:value` as the file has it.
  public let value: String
  /// How many events of clients came before it.
  public let event: Int
  /// When it happened, where the history has times.
  public let time: Instant?
}

extension HistoryFile {
  /// The stretches of the history, in events of clients, during which a fault was active.
  ///
  /// Jepsen leaves the names of faults to each test, so they are told by convention: `stop`, `heal`,
  /// `resume` and the like end all faults, `start` does where nodes are killed, and all else is a fault.
  public var faultWindows: [Range<Int>] {
    let kills = nemesisEvents.contains { $0.function == "kill" }
    let healing = ["stop", "heal", "resume", "restart", "recover", "reset", "end"]
    var windows: [Range<Int>] = []
    var opening: (event: NemesisEvent, place: Int)?
    var start = 0
    for (place, event) in nemesisEvents.enumerated() {
      let words = event.function.split { $0 == "-" || $0 == "_" }.map(String.init)
      if words.contains(where: healing.contains) || kills && event.function == "start" {
        if opening != nil { windows.append(start..<event.event) }
        opening = nil
      } else if let first = opening {
        // The nemesis reports before and after it acts, and only then is the fault in place.
        if place == first.place + 1, event.function == first.event.function { start = event.event }
      } else {
        (opening, start) = ((event, place), event.event)
      }
    }
    return opening == nil ? windows : windows + [start..<history.eventCount]
  }
}
