/// A small picture of measured points, as SVG that any browser shows.
package struct LineChart {
  /// Points that belong together, joined by a line.
  package struct Series {
    /// What was measured at one place.
    package struct Point {
      let label: String
      let height: Double
      let spread: ClosedRange<Double>?

      /// Creates a point with a label below it, a height, and where the height may truly lie.
      package init(label: String, height: Double, spread: ClosedRange<Double>? = nil) {
        self.label = label
        self.height = height
        self.spread = spread
      }
    }

    /// What the points show.
    package let name: String
    /// The points, from left to right.
    package let points: [Point]

    /// Creates a series.
    package init(name: String, points: [Point]) {
      self.name = name
      self.points = points
    }
  }

  private static let width = 640
  private static let height = 240
  private static let margin = 48
  /// More labels than this would run into each other.
  private static let mostLabels = 13
  private static let colors = ["#1f6fb4", "#d97a00"]

  private let title: String
  private let unit: String
  private let series: [Series]

  /// Creates a chart whose vertical axis begins at zero.
  package init(title: String, unit: String, series: [Series]) {
    self.title = title
    self.unit = unit
    self.series = series
  }

  /// The picture.
  package var svg: String {
    let top = series.flatMap(\.points).map(\.height).max() ?? 1
    let lines = series.enumerated().map { number, series in
      draw(series, color: Self.colors[number % Self.colors.count], top: top, number: number)
    }
    return """
      <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 \(Self.width) \(Self.height)" \
      font-family="sans-serif" font-size="11">
      <rect width="100%" height="100%" fill="white"/>
      <text x="\(Self.margin)" y="18" font-size="13">\(title)</text>
      <text x="4" y="\(Self.margin + 4)">\(rounded(top)) \(unit)</text>
      <text x="4" y="\(Self.height - Self.margin + 4)">0</text>
      <line x1="\(Self.margin)" y1="\(Self.height - Self.margin)" x2="\(Self.width - 8)" \
      y2="\(Self.height - Self.margin)" stroke="#888"/>
      \(lines.joined(separator: "\n"))
      </svg>

      """
  }

  private func draw(_ series: Series, color: String, top: Double, number: Int) -> String {
    let span = Double(Self.width - Self.margin - 40)
    let step = span / Double(max(1, series.points.count - 1))
    let drop = Double(Self.height - 2 * Self.margin)
    let altitude = { (height: Double) in Double(Self.height - Self.margin) - height / top * drop }
    let places = series.points.enumerated().map { position, point in
      (
        x: Double(Self.margin) + 12 + Double(position) * step, y: altitude(point.height),
        point: point
      )
    }
    let path = places.map { "\(rounded($0.x)),\(rounded($0.y))" }.joined(separator: " ")
    let row = Self.height - Self.margin + 16 + number * 14
    let dots = places.map { place in
      let spread = place.point.spread.map {
        "<line x1=\"\(rounded(place.x))\" x2=\"\(rounded(place.x))\" "
          + "y1=\"\(rounded(altitude($0.lowerBound)))\" y2=\"\(rounded(altitude($0.upperBound)))\" "
          + "stroke=\"\(color)\" opacity=\"0.5\"/>"
      }
      return "<circle cx=\"\(rounded(place.x))\" cy=\"\(rounded(place.y))\" r=\"3\" "
        + "fill=\"\(color)\"/>" + (spread ?? "")
    }
    let labelled = stride(
      from: 0, to: places.count, by: (places.count + Self.mostLabels - 1) / Self.mostLabels)
    let labels = labelled.map { places[$0] }.map {
      "<text x=\"\(rounded($0.x))\" y=\"\(row)\" text-anchor=\"middle\" fill=\"\(color)\">"
        + "\($0.point.label)</text>"
    }
    let legend =
      "<text x=\"\(Self.width - 160)\" y=\"\(18 + number * 14)\" fill=\"\(color)\">"
      + "\(series.name)</text>"
    return "<polyline points=\"\(path)\" fill=\"none\" stroke=\"\(color)\" stroke-width=\"2\"/>"
      + (dots + labels).joined() + legend
  }

  private func rounded(_ value: Double) -> String {
    let tenths = Int((value * 10).rounded())
    return "\(tenths / 10).\(tenths % 10)"
  }
}
