/// The axes and fault bands that the plots of a run share; times are in microseconds.
struct PlotFrame {
  private static let left: Double = 56
  private static let right: Double = 648
  private static let top: Double = 26
  private static let bottom: Double = 226

  let end: UInt64
  let faults: [FaultBand]
  let violation: UInt64?

  func x(_ time: UInt64) -> Double {
    Self.left + (Self.right - Self.left) * Double(time) / Double(end)
  }

  /// The height of a share of the scale.
  static func y(_ share: Double) -> Double { bottom - (bottom - top) * share }

  /// The least of 1, 2, 5, 10, 20 and so on that is not below a number.
  static func roundStep(atLeast least: UInt64) -> UInt64 {
    var power: UInt64 = 1
    while 5 * power < least { power *= 10 }
    return [power, 2 * power].first { $0 >= least } ?? 5 * power
  }

  /// A time in its largest unit, with at most one decimal.
  static func text(_ time: UInt64) -> String {
    guard time >= 1_000 else { return "\(time) µs" }
    let (scale, unit) = time < 1_000_000 ? (1e3, "ms") : (1e6, "s")
    let number = (Double(time) / scale).inTenths
    return "\(number.hasSuffix(".0") ? String(number.dropLast(2)) : number) \(unit)"
  }

  /// A plot whose vertical scale has evenly spaced `ticks`, the lowest first.
  func svg(_ title: String, ticks: [String], content: [String]) -> String {
    let levels = ticks.enumerated().map { place, label in
      let y = Self.y(Double(place) / Double(ticks.count - 1))
      return "<path class=\"grid\" d=\"M\(Self.left) \(y.inTenths)H\(Self.right)\"/>"
        + "<text x=\"\(Self.left - 6)\" y=\"\((y + 4).inTenths)\" text-anchor=\"end\">\(label)</text>"
    }
    let times = stride(from: 0, through: end, by: Int(Self.roundStep(atLeast: end / 8 + 1))).map {
      "<path class=\"grid\" d=\"M\(x($0).inTenths) \(Self.bottom)v5\"/>"
        + "<text x=\"\(x($0).inTenths)\" y=\"243\" text-anchor=\"middle\">\($0 == 0 ? "0" : Self.text($0))</text>"
    }
    let mark = violation.map {
      ["<path class=\"mark\" d=\"M\(x($0).inTenths) 0V\(Self.bottom)\"/>"]
    }
    return """
      <figure><figcaption>\(title)</figcaption>
      <svg class="plot" viewBox="0 0 672 250" data-axis="\(Self.left) \(Self.right) \(end)" role="img" \
      aria-label="\(title)">
      \((bands + levels + times + content + (mark ?? [])).joined(separator: "\n"))
      </svg></figure>
      """
  }

  /// Each fault as a shade behind the plot, and as a bar above it in the track of its kind.
  private var bands: [String] {
    faults.map { fault in
      let span =
        "x=\"\(x(fault.begins).inTenths)\" width=\"\(max(1, x(fault.ends) - x(fault.begins)).inTenths)\""
      let track = 2 + 5 * (FaultBand.Kind.allCases.firstIndex(of: fault.kind) ?? 0)
      return "<g class=\"\(fault.kind.rawValue)\"><title>\(HTMLPage.escaped(fault.text))</title>"
        + "<rect class=\"shade\" \(span) y=\"\(Self.top)\" height=\"\(Self.bottom - Self.top)\"/>"
        + "<rect class=\"track\" \(span) y=\"\(track)\" height=\"4\"/></g>"
    }
  }
}
