import Determinism

/// A violation that one seed shows, with the signature that groups alike ones.
public struct Finding: Codable, Hashable, Sendable {
  /// The property that was violated.
  public let property: String
  /// How it was violated, in one sentence with roles instead of names.
  public let kind: String
  /// How it was violated this time.
  public let detail: String
  /// The fault that went beyond what the system promises to survive, if one did.
  public let breach: String?
  /// The seed that shows it.
  public let seed: UInt64
  /// `F-` and eight hexadecimal digits; equal for findings with the same likely cause.
  ///
  /// A hash of scenario, property, kind and whether the contract was kept; never of seeds, times, values or hosts.
  public let signature: String
  /// That of a failed test without its error, which is how releases up to 0.4.0 knew it.
  package let formerSignature: String?

  /// Why the seed does not repeat the run; nil if it does, or if that was not tried.
  public internal(set) var replayObstacle: ReplayObstacle?

  /// True if its run has another finding first, which stories and shrinking are about.
  ///
  /// False if it has been put first in place of that one, and nil if it was judged first.
  package internal(set) var isFurther: Bool?

  /// The last setting in the name of a scenario whose runs end at the first impossible answer.
  public static let earlyStop = "check.early_stop=true"

  /// With a signature after it, the last setting in the name of a scenario that puts that finding first.
  package static let focus: String = "check.focus="

  /// In the kind of a failed test, what parts its name from its error.
  package static let testError: String = " with the error "

  /// Creates a finding of a scenario.
  public init(
    scenario: String, property: String, kind: String, detail: String, seed: UInt64,
    breach: String? = nil
  ) {
    self.breach = breach
    self.property = property
    self.kind = kind
    self.detail = detail
    self.seed = seed
    var digest = Digest()
    let scenario: String = Self.withoutFocus(scenario)
    // When a run is stopped says nothing about what is wrong with it.
    let stop = Self.earlyStop
    digest.absorb(scenario.hasSuffix(stop) ? String(scenario.dropLast(stop.count + 1)) : scenario)
    digest.absorb(property)
    let sign = { (kind: String) -> String in
      var digest: Digest = digest
      digest.absorb(kind)
      if breach != nil { digest.absorb("outside") }
      return "F-\(digest.description.prefix(8))"
    }
    signature = sign(kind)
    let error: Range<String.Index>? =
      property == "test-passes" ? kind.firstRange(of: Self.testError) : nil
    formerSignature = error.map { sign(String(kind[..<$0.lowerBound])) }
  }

  /// A scenario's name or reference without that setting, which changes neither a run nor a signature.
  package static func withoutFocus(_ name: String) -> String {
    guard let last = name.lastIndex(where: { $0 == "?" || $0 == "&" }),
      name[last...].dropFirst().hasPrefix(focus)
    else { return name }
    return String(name[..<last])
  }

  /// The property that real servers violate if they cannot be started.
  package static let startProperty: String = "cluster-starts"

  /// Whether it is an error in the set-up of real servers, about which a rerun would tell nothing.
  package var isFailedStart: Bool { property == Self.startProperty }

  /// Whether it is the violation of a property in a certain way, whatever the names and values are.
  ///
  /// The kind of a failed test that names no error stands for any failure of that test.
  public func shows(_ property: String, by kind: String) -> Bool {
    self.property == property
      && (self.kind == kind || formerSignature != nil && self.kind.hasPrefix(kind + Self.testError))
  }

  /// Whether one of some signatures, which an earlier release may have stored, stands for it.
  package func isAmong(_ signatures: [String]) -> Bool {
    signatures.contains { $0 == signature || $0 == formerSignature }
  }
}
