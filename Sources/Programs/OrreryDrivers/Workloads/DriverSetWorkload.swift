import Determinism
import Histories

/// `set`: the requests of `g-set`, with reads where they are likeliest to be stale.
struct DriverSetWorkload: Workload {
  /// A read costs as much as the set is large, so beyond this size reads are rarer.
  private static let smallSize: Int64 = 200

  private var base: SetWorkload = .growOnly
  /// The workers whose last add has an unknown outcome; a server that is cut off may still answer reads.
  private var troubled: [Int] = []

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    base.adds = .percent(troubled.contains(worker) ? 40 : base.next < Self.smallSize ? 80 : 90)
    troubled.removeAll { $0 == worker }
    return base.request(of: worker, by: draw)
  }

  func finalRequest(of worker: Int, after count: Int) -> (Request, delay: Nanoseconds)? {
    count == 0 ? (.finalRead, .zero) : nil
  }

  func interpret(
    _ reply: JSON, to request: Request, of worker: Int
  ) throws(MalformedReply) -> Interpretation {
    try base.interpret(reply, to: request, of: worker)
  }

  mutating func retire(_ worker: Int) { troubled.append(worker) }
}
