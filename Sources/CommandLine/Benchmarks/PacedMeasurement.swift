import OrreryPlatform

/// How long work takes beside the bare loop of the same moments.
///
/// A slow machine, or a busy one, slows both: bars are ratios, never seconds. What counts is
/// processor time, so that waiting for a core costs nothing.
package struct PacedMeasurement {
  private static let samples = 5

  /// The processor time of the best sample, in seconds: noise only ever slows down.
  package let seconds: Double
  /// How many events of the bare loop a second had meanwhile, at best.
  package let pace: Double

  /// Runs a task several times, each time behind a sample of the bare loop.
  package init(_ task: () throws -> Void) rethrows {
    (seconds, pace) = try Self.best { try Self.time(task) }
  }

  /// The same for a task that tells its own processor time, such as that of another process.
  package init(timed task: () throws -> Double, samples: Int) rethrows {
    (seconds, pace) = try Self.best(of: samples, task)
  }

  private static func best(
    of samples: Int = samples, _ task: () throws -> Double
  ) rethrows -> (seconds: Double, pace: Double) {
    var seconds = Double.infinity
    var pace = 0.0
    for _ in 0..<samples {
      var events: UInt64 = 0
      let reference = Self.time { events = EventLoopBenchmarks.reference() }
      pace = max(pace, Double(events) / reference)
      seconds = min(seconds, try task())
    }
    return (seconds, pace)
  }

  /// The work, in millions of events of the bare loop.
  package var millionsOfReferenceEvents: Double { seconds * pace / 1_000_000 }

  private static func time(_ task: () throws -> Void) rethrows -> Double {
    let began = clock()
    try task()
    return Double(clock() - began) / Double(CLOCKS_PER_SEC)
  }
}
