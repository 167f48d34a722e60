import Synchronization

/// What a run of real servers leaves behind if it is asked to: logs, directories and traffic.
package final class ServerRecording: @unchecked Sendable {
  private static let request: Mutex<ServerRecording?> = Mutex(nil)

  /// At least so many of the last log lines are kept.
  private static let keptLines: Int = 500_000

  /// Their directories last as long as they do.
  package var hosts: [any ServerHost] = []
  /// The time of the programs' clocks at which the world began; nil while the cluster starts.
  package var lead: Int64?
  private var lines: [(place: Int, time: Int64, text: String)] = []
  private var capture: PacketCapture?

  package init(capturing: Bool) {
    capture = capturing ? PacketCapture() : nil
  }

  /// Records the first run of real servers that some work makes.
  package func observing<Result>(_ work: () -> Result) -> Result {
    Self.request.withLock { $0 = self }
    defer { _ = Self.takeRequest() }
    return work()
  }

  package static func takeRequest() -> ServerRecording? { request.withLock { $0.take() } }

  package func add(_ line: String, of place: Int, at time: Int64) {
    lines.append((place, time, line))
    if lines.count == 2 * Self.keptLines { lines.removeFirst(Self.keptLines) }
  }

  package func add(_ segment: Segment, at time: Int64) { capture?.add(segment, at: time) }

  /// All that the nodes sent to each other, as a pcap file.
  package var traffic: [UInt8] { capture?.bytes ?? [] }

  /// The names of the nodes.
  package var nodes: [String] { hosts.map(\.name) }

  /// The log of the node at a place, with the seconds of the run before each line.
  package func log(of place: Int) -> String {
    lines.filter { $0.place == place }
      .map { "\(CallLog.seconds(of: $0.time - (lead ?? 0))) \($0.text)\n" }.joined()
  }

  /// The history that its test program has written.
  package func history(of place: Int) -> [UInt8]? { hosts[place].history }

  /// Copies its directory as the run has left it; false if that fails.
  package func copyFiles(of place: Int, to path: String) -> Bool { hosts[place].export(to: path) }
}
