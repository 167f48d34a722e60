public import Determinism

/// The names of some rules: an enum with a case for each, in the order in which reports list them.
///
/// The raw values are those that the compiler gives, from zero on.
public protocol RuleName: CaseIterable, RawRepresentable<Int>, Sendable {
  /// The rule of this name.
  var rule: Rule { get }
}

extension RuleName {
  /// The finding that it was broken: how in one sentence with roles instead of names, and how this time.
  public func broken(_ kind: String, detail: Sentence) -> InvariantViolation {
    rule.broken(kind, detail: detail)
  }
}

/// How often each rule had something to decide: a rule that never had proves nothing.
public struct RuleCounts<Name: RuleName>: Sendable {
  private var decisions: [Int]
  /// The raw values of the waived rules.
  private var waived: [Int] = []

  /// Creates the counts of rules that have decided nothing yet.
  public init() {
    precondition(
      Name.allCases.enumerated().allSatisfy { $0 == $1.rawValue },
      "the cases of a RuleName take no numbers of their own")
    decisions = Array(repeating: 0, count: Name.allCases.count)
  }

  /// The same for a system with known bugs, which may waive some of the rules.
  public init(waivedBy defects: some DefectSet) {
    self.init()
    waived = defects.waived(among: Name.self).map(\.rawValue)
  }

  /// The counts in the order of the rules; a waived rule has decided nothing.
  public var values: [Int] {
    waived.reduce(into: decisions) { $0[$1] = 0 }
  }

  /// The count of one rule.
  public subscript(name: Name) -> Int {
    get { decisions[name.rawValue] }
    set { decisions[name.rawValue] = newValue }
  }

  /// Whether a known bug waives a rule.
  @inline(__always)
  public func waives(_ name: Name) -> Bool { !waived.isEmpty && waived.contains(name.rawValue) }

  /// The waivers of known bugs, which the `caveats` of the rules must include.
  public var caveats: Caveats {
    var caveats: Caveats = Caveats()
    caveats.waive(waived.compactMap { Name(rawValue: $0) }, by: "system.defects")
    return caveats
  }
}

/// Ghost state that counts its rules by name, and so has the `rules` and `exercised` of `Invariants`.
public protocol RuleKeeper {
  /// The names of its rules.
  associatedtype Name: RuleName

  /// How often each of them had something to decide.
  var counts: RuleCounts<Name> { get set }
}

extension RuleKeeper {
  /// The rules, in the order of their names.
  public static var rules: [Rule] { Name.allCases.map { $0.rule } }

  /// How often each rule had something to decide, in their order.
  public var exercised: [Int] { counts.values }

  /// Counts a decision of a rule, and throws unless it holds or is waived; the sentences are made only then.
  @inline(__always)
  public mutating func require(
    _ name: Name, that holds: Bool, otherwise kind: @autoclosure () -> String,
    detail: @autoclosure () -> Sentence
  ) throws(InvariantViolation) {
    counts[name] += 1
    guard holds || counts.waives(name) else { throw name.broken(kind(), detail: detail()) }
  }

  /// The same for a rule of which a known bug excuses one clause only; that clause asks `counts.waives` itself.
  @inlinable @inline(__always)
  package mutating func enforce(
    _ name: Name, counting hasSubject: Bool = true, that holds: Bool,
    otherwise kind: @autoclosure () -> String, detail: @autoclosure () -> Sentence
  ) throws(InvariantViolation) {
    if hasSubject { counts[name] += 1 }
    guard holds else { throw name.broken(kind(), detail: detail()) }
  }

  /// The same as `require` for a decision that may be vacuous, such as the recovery of an empty journal.
  ///
  /// It is enforced either way, and exercises the rule only if there was something to judge.
  @inline(__always)
  public mutating func require(
    _ name: Name, counting hasSubject: Bool, that holds: Bool,
    otherwise kind: @autoclosure () -> String, detail: @autoclosure () -> Sentence
  ) throws(InvariantViolation) {
    if hasSubject { counts[name] += 1 }
    guard holds || counts.waives(name) else { throw name.broken(kind(), detail: detail()) }
  }
}
