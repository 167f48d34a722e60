import Determinism
import Text

extension Nanoseconds {
  private static let units: [(name: String, nanoseconds: Int64)] = [
    ("ms", 1_000_000), ("s", 1_000_000_000), ("sec", 1_000_000_000), ("seconds", 1_000_000_000),
  ]
  /// The digits of a fraction that count, and the most before it; more are no duration, and could overflow.
  private static let (fractionDigits, wholeDigits): (Int, Int) = (6, 9)
  private static let millionths: Int64 = 1_000_000

  /// Reads the duration with which a runner ends a line, as in `(0.25s)`, `[12 ms]` or `after 0.001 seconds`.
  init?(endOf text: String) {
    let isSign = { (character: Character) in character.isNumber || character == "." }
    let reversed: Substring = Substring(text.reversed().drop { " )].".contains($0) })
    let unit: String = String(reversed.prefix(while: \.isLetter).reversed())
    let rest: Substring = reversed.dropFirst(unit.count).drop { $0 == " " }
    let parts: [Substring] = String(rest.prefix(while: isSign).reversed()).split(separator: ".")
    let fraction: String =
      parts.dropFirst().joined() + String(repeating: "0", count: Self.fractionDigits)
    guard let factor = Self.units.first(where: { $0.name == unit })?.nanoseconds, parts.count <= 2,
      let whole = parts.first.flatMap({ $0.count <= Self.wholeDigits ? Int64($0) : nil }),
      let part = Int64(fraction.prefix(Self.fractionDigits))
    else { return nil }
    self.init(whole * factor + part * (factor / Self.millionths))
  }
}
