import Determinism
import Text

extension Nanoseconds {
  private static let units: [(name: String, nanoseconds: Double)] = [
    ("ms", 1e6), ("s", 1e9), ("sec", 1e9), ("seconds", 1e9),
  ]
  /// A greater number is no duration of a test, and could overflow.
  private static let longestPrinted: Double = 1e18

  /// Reads the duration with which a runner ends a line, as in `(0.25s)`, `[12 ms]` or `after 0.001 seconds`.
  init?(endOf text: String) {
    let isSign = { (character: Character) in character.isNumber || character == "." }
    let reversed: Substring = Substring(text.reversed().drop { " )].".contains($0) })
    let unit: String = String(reversed.prefix(while: \.isLetter).reversed())
    let rest: Substring = reversed.dropFirst(unit.count).drop { $0 == " " }
    guard let factor = Self.units.first(where: { $0.name == unit })?.nanoseconds,
      let number = Double(String(rest.prefix(while: isSign).reversed())),
      number * factor < Self.longestPrinted
    else { return nil }
    self.init(Int64((number * factor).rounded()))
  }
}
