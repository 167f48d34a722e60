package import Determinism
package import Histories
import Text

/// `jobs`: clients submit jobs, each with the time that it takes and perhaps a delay.
struct JobsWorkload: Workload {
  private let options: WorkloadOptions
  private var next: Int64 = 0

  init(_ options: WorkloadOptions) {
    self.options = options
  }

  mutating func request(of worker: Int, by draw: Draw) -> Request {
    defer { next += 1 }
    let longestDelay: Nanoseconds = draw.happens(.percent(50)) ? options.delay : .zero
    let times: [(key: String, value: JSON)] = [
      ("work_ms", .integer(draw.purpose(1).between(.zero, options.work).count / 1_000_000)),
      ("delay_ms", .integer(draw.purpose(2).between(.zero, longestDelay).count / 1_000_000)),
    ]
    return Request(
      function: "submit", key: .integer(next), input: .list(times.map(\.value.value)),
      course: .message(.body("submit", with: [("job", .integer(next))] + times)))
  }

  func interpret(_ reply: JSON, to request: Request, of worker: Int) -> Interpretation {
    .result(.none)
  }
}

/// What a `submit` asks for.
package struct JobOrder {
  package let number: Int64
  package let work: Nanoseconds
  package let delay: Nanoseconds

  /// Reads the key and the input of a `submit`.
  package init?(key: Value, input: Value) {
    guard case .integer(let number) = key, case .list(let times) = input, times.count == 2,
      case .integer(let work) = times[0], case .integer(let delay) = times[1]
    else { return nil }
    (self.number, self.work, self.delay) = (number, .milliseconds(work), .milliseconds(delay))
  }
}

/// The operations in a history of jobs that no driver performs.
///
/// They end at once. In the history they have true times, which no node's clock shows.
package enum JobEvent: String {
  /// A worker has reported a job, which is the key; the input is the worker's node.
  case start, done
  /// A worker has written the input, which is no report.
  case unreadable
  /// The run ends with unfinished jobs; the input says why those may be nobody's fault, if they may.
  case giveUp = "give-up"
  /// A graceful stop has ended after the heal.
  case stopEnds = "stop-ends"
  /// Faults may have held up a correct worker beyond the heal, until the time in the key.
  case aftermath

  /// Reads a line such as `done 17`; nil if it is empty.
  package static func read(_ line: String, of node: String) -> (JobEvent, key: Value, input: Value)?
  {
    let words: [Substring] = line.split(whereSeparator: \.isWhitespace)
    guard !words.isEmpty else { return nil }
    guard words.count == 2, let number = Int64(words[1]),
      let event = JobEvent(rawValue: String(words[0])), event == .start || event == .done
    else {
      let text: String = words.joined(separator: " ").clipped(to: 100)
      return (.unreadable, .none, .text("\(node) wrote [\(text)]"))
    }
    return (event, .integer(number), .text(node))
  }
}
