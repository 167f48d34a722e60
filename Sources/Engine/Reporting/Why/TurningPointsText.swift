import Exploration
import Terminal

/// Shows what a violation turned on, and how likely it was at each moment of its run.
package struct TurningPointsText {
  /// Of events that made no difference, more than these are only counted.
  private static let mostNeedless = 5
  /// The columns of the curve, one for each two and a half hundredths.
  private static let curveWidth = 41

  private let points: TurningPoints
  private let width: Int

  /// Prepares the layout.
  package init(_ points: TurningPoints, width: Int) {
    self.points = points
    self.width = max(60, width)
  }

  /// The lines from the headline to the moment from which on it was inevitable.
  package var lines: [String] {
    let sections = [TextLayout.wrap(points.headline, width: width), events, curve]
    return sections.joined(separator: [""]).map(\.onOneLine)
  }

  private var timeScale: TimeScale { TimeScale(upTo: points.moments.map(\.ns).max() ?? 0) }

  private var timeWidth: Int {
    points.moments.map { timeScale.number(of: $0.ns).count }.max() ?? 0
  }

  private func time(_ moment: TurningPoints.Moment) -> String {
    "  " + TextLayout.paddedLeft(timeScale.time(moment.ns), to: timeWidth + 3)
  }

  /// The events, by what they did for the violation.
  private var events: [String] {
    let roles: [(Ablation.Role, words: String, most: Int)] = [
      (.needed, "needed", .max), (.likelier, "made it more likely", .max),
      (.unclear, "inconclusive", .max),
      (.needless, "no effect", Self.mostNeedless),
    ]
    let head = TextLayout.padded("", to: timeWidth + 5) + "   with  without"
    return ["DECISIVE EVENTS"]
      + TextLayout.wrap(
        "How many of \(points.tries) continuations reach the violation, with each event and without "
          + "it. Each continuation but the first makes new random choices from that event on.",
        width: width - 2
      ).map { "  " + $0 } + [head] + roles.flatMap { events($0.0, words: $0.words, most: $0.most) }
  }

  private func events(_ role: Ablation.Role, words: String, most: Int) -> [String] {
    let moments = points.moments.filter { $0.role == role }
    guard !moments.isEmpty else { return [] }
    let rows = moments.prefix(most).flatMap { moment in
      let counts = [(moment.with, 7), (moment.without ?? 0, 9)].map { count, width in
        TextLayout.paddedLeft("\(count)", to: width)
      }
      let head = time(moment) + counts.joined() + "  "
      return TextLayout.wrap(moment.text, width: width - head.count).enumerated().map {
        ($0 == 0 ? head : TextLayout.padded("", to: head.count)) + $1
      }
    }
    return [words] + rows + (moments.count > most ? ["  and \(moments.count - most) more"] : [])
  }

  /// How likely the violation was at each moment where that changes, with 95 % intervals.
  private var curve: [String] {
    let moments = points.moments
    let turns = moments.indices.filter { place in
      place == 0 || place == moments.count - 1 || moments[place].with != moments[place - 1].with
    }
    let scale = TextLayout.padded("0 %", to: Self.curveWidth / 2 - 1) + "50 %"
    let head = TextLayout.padded("", to: timeWidth + 5) + "  " + scale
    return ["PROBABILITY OF THE VIOLATION OVER TIME"]
      + [TextLayout.padded(head, to: timeWidth + 3 + Self.curveWidth) + "100 %"]
      + turns.map { time(moments[$0]) + "  " + line(moments[$0].with) }
      + TextLayout.wrap(conclusion, width: width - 2).map { "  " + $0 }
  }

  /// A share as a mark between the ends of its interval.
  private func line(_ count: Int) -> String {
    let interval = Interval(of: count, in: points.tries)
    let place = { (share: Double) in Int((share * Double(Self.curveWidth - 1)).rounded()) }
    let (low, high) = (place(interval.lowest), place(interval.highest))
    let mark = place(Double(count) / Double(points.tries))
    return (0..<Self.curveWidth).map { column in
      column == mark ? "#" : (low...high).contains(column) ? "-" : "."
    }.joined()
  }

  private var conclusion: String {
    guard let moment = points.inevitable else {
      return "It was never inevitable: until the last of these events, some continuations avoid it."
    }
    let least = Int(Interval(of: points.tries, in: points.tries).lowest * 100)
    return "From \(timeScale.time(moment.ns)) on, every continuation reaches it: its "
      + "probability is at least \(least) %, with 95 % confidence."
  }

  /// The same curve as a picture.
  package var chart: LineChart {
    let line = points.moments.map { moment in
      let interval = Interval(of: moment.with, in: points.tries)
      return LineChart.Series.Point(
        label: timeScale.number(of: moment.ns),
        height: Double(moment.with * 100) / Double(points.tries),
        spread: interval.lowest * 100...interval.highest * 100)
    }
    return LineChart(
      title: "Continuations that reach the violation, by starting time (\(timeScale.unit))",
      unit: "%",
      series: [.init(name: points.property, points: line)])
  }
}

/// Where a share lies with 95 % confidence, by a count (Wilson 1927).
struct Interval {
  let lowest: Double
  let highest: Double

  init(of count: Int, in total: Int) {
    let (share, number, z) = (Double(count) / Double(total), Double(total), 1.96)
    let middle = share + z * z / (2 * number)
    let reach = z * (share * (1 - share) / number + z * z / (4 * number * number)).squareRoot()
    let scale = 1 + z * z / number
    lowest = max(0, (middle - reach) / scale)
    highest = min(1, (middle + reach) / scale)
  }
}
