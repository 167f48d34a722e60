import Determinism
import Histories
import OrreryDrivers
import ProtocolKit

/// The assertions that programs make with Antithesis's SDKs, from the lines of their local output.
struct Assertions: Sendable {
  private static let most: Int = 10_000

  /// By their messages.
  private var known: SortedMap<String, Caveats.Claim.Kind> = SortedMap()
  private var hasOverflowed: Bool = false

  var claims: [Caveats.Claim] {
    let excess: Caveats.Claim = Caveats.Claim(
      "assertions", kind: .undecided("more than \(Self.most) have different messages"))
    return known.map { Caveats.Claim($0, kind: $1) } + (hasOverflowed ? [excess] : [])
  }

  /// Takes in a line; returns the mark that it reaches, if it is an assertion that does.
  mutating func add(_ line: String, of node: NodeID) throws(InvariantViolation) -> String? {
    guard let assertion = (try? JSON(parsing: line))?["antithesis_assert"],
      let name = (assertion["message"] ?? assertion["id"])?.string?.clipped(to: 200)
    else { return nil }
    let isTrue = { (key: String) -> Bool in assertion[key]?.line == "true" }
    let type: String? = assertion["assert_type"]?.string
    // A line without a hit comes from the catalog, which lists what may never run.
    guard type != "sometimes", type != "reachability" || !isTrue("must_hit") else {
      record(.goal, as: name)
      return isTrue("hit") && (type == "reachability" || isTrue("condition")) ? name : nil
    }
    guard !isTrue("hit") || type == "always" && isTrue("condition") else {
      throw Self.violation(of: assertion, named: name, by: node)
    }
    let count: Int = if case .held(let count) = known[name] { count } else { 0 }
    record(.held(count + (isTrue("hit") || type == "reachability" ? 1 : 0)), as: name)
    return nil
  }

  private mutating func record(_ kind: Caveats.Claim.Kind, as name: String) {
    guard known.count < Self.most || known.contains(key: name) else { return hasOverflowed = true }
    known[name] = kind
  }

  private static func violation(of assertion: JSON, named name: String, by node: NodeID)
    -> InvariantViolation
  {
    let file: String? = assertion["location"]?["file"]?.string
    let line: String = assertion["location"]?["begin_line"]?.integer.map { ":\($0)" } ?? ""
    let place: String = file.map { " in \($0.clipped(to: 200))\(line)" } ?? ""
    let details: JSON? =
      assertion["details"]?.members?.isEmpty == false ? assertion["details"] : nil
    let isAlways: Bool = assertion["assert_type"]?.string == "always"
    return InvariantViolation(
      property: name, kind: isAlways ? "an assertion is false" : "unreachable code is reached",
      detail: "at \(node)\(place)\(details.map { ", with \($0.line.clipped(to: 500))" } ?? "")")
  }
}
