import Determinism
package import Supervisor

/// The short name of a changed run of a seed, with the failure that it shows, as in `F-71fcc25b-v1-t3fa9c0-t08d1be`.
///
/// It refers to no stored file, so it means the same in every checkout. After the failure's signature come these parts:
///
/// * `v` and a hexadecimal mask of the variations; the run then has only the stalls that follow.
/// * `s`, the key of a stall, `_` and its length.
/// * `t` and the `code` of a selected test.
/// * `f` and the `code` of the only test that gets a fault, or `f` alone for no fault.
/// * `l` and the number of the only lap, or those of the first and the last with `_` between them.
package struct RunName: Hashable, Sendable {
  /// A name lists at most so many stalls, and so many tests, which keeps it within a line.
  static let mostListed: Int = 4
  /// The hexadecimal digits of a test's code; a collision, in one suite of 1,600 with 10,000 tests, selects one more.
  private static let codeLength: Int = 6
  /// So many other seeds are tried; a failure in one run of three is then missed less than once in a hundred times.
  package static let neighbours: Int = 12
  /// Those seeds are among the next so many.
  private static let neighbourhood: UInt64 = 512

  package let signature: String
  /// Nil if the run has the variations and stalls that its seed draws.
  package internal(set) var varied: [Variation]?
  package internal(set) var stalls: [FixedStall] = []
  /// The codes of the selected tests; empty if the name leaves the selection as it is.
  package internal(set) var tests: [String] = []
  /// The codes of the tests that may get faults; nil for all.
  package internal(set) var faultedTests: [String]?
  package internal(set) var laps: ClosedRange<Int>?

  /// The name of the unchanged run.
  package init(showing signature: String) { self.signature = signature }

  /// What stands for a test's name or selector, which may be longer than a line.
  package static func code(of test: String) -> String {
    String(Digest(of: Array(test.utf8)).description.prefix(codeLength))
  }

  package var text: String {
    let mask: [String] = [varied].compactMap(\.self).map { varied in
      let bits: [Int] = Variation.allCases.indices.filter {
        varied.contains(Variation.allCases[$0])
      }
      return "v" + String(bits.reduce(0) { $0 | 1 << $1 }, radix: 16)
    }
    let held: [String] = stalls.map { "s" + String($0.text.map { $0 == ":" ? "_" : $0 }) }
    let faults: [String] = faultedTests.map { ["f" + $0.joined()] } ?? []
    let rest: [String] = tests.map { "t" + $0 } + faults + (laps.map { ["l" + $0.lapsText] } ?? [])
    return ([signature] + mask + held + rest).joined(separator: "-")
  }

  /// Reads what `text` has written; nil for anything else.
  package init?(_ text: String) {
    let parts: [Substring] = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count >= 2, parts[0] == "F", Self.isHexadecimal(parts[1], count: 8) else {
      return nil
    }
    signature = "F-" + parts[1]
    for part in parts.dropFirst(2) { guard read(part) else { return nil } }
    guard varied != nil || stalls.isEmpty else { return nil }
  }

  private mutating func read(_ part: Substring) -> Bool {
    let value: Substring = part.dropFirst()
    let isCode: Bool = Self.isHexadecimal(value, count: Self.codeLength)
    switch part.first {
    case "v" where varied == nil:
      guard let mask = UInt64(value, radix: 16), mask >> Variation.allCases.count == 0 else {
        return false
      }
      varied = Variation.allCases.enumerated().filter { mask >> $0.offset & 1 == 1 }.map(\.element)
    case "s":
      guard let stall = FixedStall(String(value.map { $0 == "_" ? ":" : $0 })) else { return false }
      stalls.append(stall)
    case "t" where isCode: tests.append(String(value))
    case "f" where faultedTests == nil && (isCode || value.isEmpty):
      faultedTests = isCode ? [String(value)] : []
    case "l" where laps == nil:
      laps = ClosedRange(laps: String(value))
      return laps != nil
    default: return false
    }
    return true
  }

  private static func isHexadecimal(_ text: Substring, count: Int) -> Bool {
    text.count == count && text.allSatisfy("0123456789abcdef".contains)
  }

  /// A seed near one that has not shown the failure, with the same kinds of variation, that does; nil if none is found.
  ///
  /// `draws` are those of the scenario that has this name's change.
  package func neighbour(of seed: UInt64, drawnBy draws: MachineDraws, by reruns: Reruns) -> UInt64?
  {
    let choice: VariationChoice = draws.variations.choice
    let drawn = { (seed: UInt64) in draws.machine(of: seed, by: choice).drawn.map(\.variation) }
    let isAlike = { (other: UInt64) -> Bool in
      varied == nil
        ? draws.round(of: other).isOverloaded == draws.round(of: seed).isOverloaded
        : drawn(other) == drawn(seed)
    }
    var runs: [ChangedRun] = []
    for step in 1...Self.neighbourhood where runs.count < Self.neighbours && isAlike(seed &+ step) {
      runs.append(ChangedRun(seed: seed &+ step, choice: choice))
    }
    return reruns.first(of: runs) { $0.signatures.contains(signature) }?.seed
  }
}
