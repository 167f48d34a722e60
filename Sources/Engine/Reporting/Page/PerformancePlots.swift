import Determinism
import Exploration
import Histories
import Simulation
import Terminal

/// Latency and throughput of the clients over virtual time, in the manner of Jepsen's plots.
struct PerformancePlots {
  /// How an operation ended; the raw value is its class in a page.
  private enum Result: String, CaseIterable {
    case ok, info, fail

    var legend: String { self == .info ? "unknown outcome" : self == .fail ? "failed" : "ok" }
  }

  /// A completed operation; times are in microseconds.
  private struct Sample {
    let function: String
    let result: Result
    let begins: UInt64
    let latency: UInt64
  }

  /// A marker for each function, as a path around a point; further functions share the last.
  private static let markers: [String] = [
    "m-2.2 0a2.2 2.2 0 1 0 4.4 0a2.2 2.2 0 1 0-4.4 0", "m-2-2h4v4h-4z", "m0-3l2.8 5h-5.6z",
    "m0-3l3 3l-3 3l-3-3z", "m0 3l2.8-5h-5.6z",
  ]
  private static let buckets: Int = 50

  private let samples: [Sample]
  private let functions: [String]
  private let frame: PlotFrame
  private let outage: Nanoseconds?

  init(_ record: RunRecord, faults: [FaultBand]) {
    samples = record.history.operations.compactMap { operation in
      guard let begins = operation.invocationTime, let ends = operation.completionTime else {
        return nil
      }
      let result: Result =
        operation.completion == .info ? .info : operation.completion == .fail ? .fail : .ok
      return Sample(
        function: operation.invocation.function, result: result, begins: begins.microseconds,
        latency: ends.microseconds - begins.microseconds)
    }
    functions = Set(samples.map(\.function)).sorted()
    outage = record.outcome.longestOutage
    frame = PlotFrame(
      end: max(1, record.recorder.events.last?.instant.microseconds ?? 0), faults: faults,
      violation: record.outcome.finding == nil ? nil : record.evidence?.instant?.microseconds)
  }

  /// The section; nothing if no operation completed.
  var html: String {
    guard !samples.isEmpty else { return "" }
    let longest = outage.map { ["Longest time without service: \($0)."] } ?? []
    return HTMLPage.section(
      "Latency and throughput",
      content: [
        "<div class=\"pair\">\(latency)\(throughput)</div>", legend, quantiles,
        HTMLPage.paragraphs(longest),
      ].joined(separator: "\n"))
  }

  private func marker(of function: String) -> String {
    Self.markers[min(functions.firstIndex(of: function) ?? 0, Self.markers.count - 1)]
  }

  /// Every operation at the time of its invocation, on a logarithmic scale.
  private var latency: String {
    let logs = samples.map { Self.logarithm(of: $0.latency) }
    let low = Int(logs.min() ?? 0)
    let high = Int(logs.max() ?? 0) + 1
    let paths = Result.allCases.map { result in
      // Markers that would cover each other are drawn once, which bounds the size of the plot.
      var taken: Set<[Int]> = []
      var path = ""
      for (sample, log) in zip(samples, logs) where sample.result == result {
        let x = Int(frame.x(sample.begins))
        let y = Int(PlotFrame.y((log - Double(low)) / Double(high - low)))
        guard taken.insert([x / 3, y / 3]).inserted else { continue }
        path += "M\(x) \(y)\(marker(of: sample.function))"
      }
      return "<path class=\"points \(result.rawValue)\" d=\"\(path)\"/>"
    }
    let ticks = (low...high).map { power in
      let unit = min(2, power / 3)
      return "1" + String(repeating: "0", count: power - 3 * unit) + [" µs", " ms", " s"][unit]
    }
    return frame.svg("Latency by time of invocation", ticks: ticks, content: paths)
  }

  /// The decimal logarithm, by bits: the module has no mathematical library.
  private static func logarithm(of microseconds: UInt64) -> Double {
    let value = Double(max(1, microseconds))
    let ratio = (value.significand - 1) / (value.significand + 1)
    let natural = 2 * ratio * (1 + ratio * ratio / 3 + ratio * ratio * ratio * ratio / 5)
    return Double(value.exponent) * 0.301_03 + natural * 0.434_294
  }

  /// Completions per second, by result.
  private var throughput: String {
    let width = PlotFrame.roundStep(atLeast: frame.end / UInt64(Self.buckets) + 1)
    // The last window takes the remainder, which alone could be too short to give a rate.
    let count = max(1, Int(frame.end / width))
    let lengths = (0..<count).map { $0 < count - 1 ? width : frame.end - UInt64($0) * width }
    let series = Result.allCases.map { result in
      var counts = [UInt64](repeating: 0, count: count)
      for sample in samples where sample.result == result {
        counts[min(count - 1, Int((sample.begins + sample.latency) / width))] += 1
      }
      return (result: result, rates: zip(counts, lengths).map { Double($0) * 1e6 / Double($1) })
    }
    let step = PlotFrame.roundStep(atLeast: UInt64(series.flatMap(\.rates).max() ?? 0) / 4 + 1)
    let lines = series.filter { $0.rates.contains { $0 > 0 } }.map { result, rates in
      let points = rates.enumerated().map { bucket, rate in
        let x = frame.x(min(frame.end, UInt64(bucket) * width + width / 2))
        return "\(x.inTenths),\(PlotFrame.y(rate / Double(4 * step)).inTenths)"
      }
      return "<polyline class=\"\(result.rawValue)\" points=\"\(points.joined(separator: " "))\"/>"
    }
    return frame.svg(
      "Completed operations per second, in windows of \(PlotFrame.text(width))",
      ticks: (UInt64(0)...4).map { TextLayout.grouped($0 * step) }, content: lines)
  }

  private var legend: String {
    let results = Result.allCases.map {
      "<span><i class=\"\($0.rawValue)\"></i>\($0.legend)</span>"
    }
    let shapes = functions.prefix(12).map { function in
      "<span><svg viewBox=\"-4 -4 8 8\" class=\"marker\"><path d=\"M0 0\(marker(of: function))\"/></svg>"
        + "\(HTMLPage.escaped(function))</span>"
    }
    let kinds = FaultBand.Kind.allCases.filter { kind in frame.faults.contains { $0.kind == kind } }
    let bands = kinds.map { "<span><i class=\"band \($0.rawValue)\"></i>\($0.legend)</span>" }
    let violation = frame.violation == nil ? "" : "<span><i class=\"bad\"></i>violation</span>"
    return "<p class=\"legend\">\((results + shapes + bands).joined())\(violation)</p>"
  }

  /// Nearest-rank percentiles of the operations that succeeded.
  private var quantiles: String {
    let rows = functions.map { function in
      let all = samples.filter { $0.function == function }
      let sorted = all.filter { $0.result == .ok }.map(\.latency).sorted()
      let counts = Result.allCases.map { result in
        TextLayout.grouped(all.count { $0.result == result })
      }
      let latencies = [50, 99, 100].map { percent in
        sorted.isEmpty ? "" : PlotFrame.text(sorted[(sorted.count * percent + 99) / 100 - 1])
      }
      return (kind: "operation", cells: [function] + counts + latencies)
    }
    return HTMLPage.table(
      rows, headings: ["operation", "ok", "unknown", "failed", "p50 of ok", "p99", "max"])
  }
}
