package import Determinism
package import Text

extension StrictValue {
  /// A number from 0 to 1.
  package func share() throws(ScenarioError) -> Ratio {
    let (numerator, denominator) = try probability()
    return Ratio(numerator, in: denominator)
  }
}
